/* SPDX-License-Identifier: Apache-2.0 */
/* Maps the Internet addresses that a search comes across; see internet.h. */
#include "management/search/internet.h"

#include "base/scan.h"
#include "conf/directory/index/gateway.h"
#include "management/search/search.h"

enum { WORK_OF_MAPPING = 4 };

bool search_map_internet(const struct directory *directory, struct slice internet,
                         struct arena *arena, struct address_result *out)
{
    const struct conf_object *gateway = NULL;
    bool is_mapped = false;

    while ((gateway = directory_next(directory, CONF_GATEWAY, gateway))) {
        const struct address_mapper mapper = {conf_gateway_map(directory, gateway), NULL};
        struct address_result result;

        if (!mapper.map || address_to_x400(&mapper, internet, ADDRESS_HEADING, arena, &result) ||
            result.refusal)
            continue;
        if (result.rule != ADDRESS_BY_DDA) {
            *out = result;
            return true;
        }
        if (!is_mapped)
            *out = result;
        is_mapped = true;
    }
    return is_mapped;
}

const char *search_mapped_address(struct search *s, struct slice text)
{
    struct address_result mapped;

    /* An O/R address in slash form, which is the usual case, is recognized by its last octet. */
    if (text.len == 0 || text.p[text.len - 1] == '/' || !scan_has_any(text, "@"))
        return NULL;
    s->work += WORK_OF_MAPPING;
    arena_reset(&s->mapping);
    if (!search_map_internet(s->directory, text, &s->mapping, &mapped))
        return NULL;
    return or_address_text(&mapped.x400.address, OR_TEXT_B, &s->mapping);
}
