/* SPDX-License-Identifier: Apache-2.0 */
/* Texts and addresses, as the API shows them. */
#include "management/queue/queue.h"

#include "base/error.h"
#include "base/limits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

json_t *control_text(struct slice s)
{
    struct buf escaped;
    json_t *text;

    buf_init(&escaped, LIMIT_EVENT_TEXT);
    event_escape(&escaped, s);
    text = json_string(buf_cstr(&escaped) ? buf_cstr(&escaped) : "");
    buf_free(&escaped);
    return text;
}

json_t *control_id(int64_t id)
{
    return json_sprintf("%lld", (long long)id);
}

int64_t control_read_id(const json_t *text)
{
    const char *digits = json_string_value(text);

    return digits && !digits[strspn(digits, "0123456789")] ? strtoll(digits, NULL, 10) : 0;
}

json_t *control_address(const struct or_address *address)
{
    struct buf text;
    json_t *out;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_address_print(address, OR_TEXT_B, &text);
    out = json_string(buf_cstr(&text) ? buf_cstr(&text) : "?");
    buf_free(&text);
    return out;
}

const char *control_place_name(enum mta_place place)
{
    static const char *const states[] = {[MTA_PLACE_NONE] = "ready",
                                         [MTA_PLACE_READY] = "ready",
                                         [MTA_PLACE_WAITING] = "deferred",
                                         [MTA_PLACE_HELD] = "held",
                                         [MTA_PLACE_TAKEN] = "sending"};

    return states[place];
}

const char *control_rank_name(enum mta_rank rank)
{
    static const char *const names[] = {"urgent", "normal", "non-urgent"};

    return names[rank];
}
