/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the default quota (quota.h). A limit that is meant for people's mailboxes must not bounce
 * air traffic messages or the site's own error notices, so every mailbox that they reach is exempt.
 * If memory runs out, a mailbox counts as exempt. */
#include "conf/directory/index/quota.h"

#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/index.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/served.h"
#include "conf/schema/values.h"

#include <stdlib.h>

static bool is_control_position(const struct directory *directory,
                                const struct conf_object *recipient)
{
    const struct conf_object *gateway = NULL;
    bool found = false;

    while (!found && (gateway = directory_next_of(directory, CONF_AIR_GATEWAY_CLASSES, gateway))) {
        char *key = conf_oraddr_key(conf_str(gateway, "control-position"));

        found = !key || directory_find_address(directory, key) == recipient;
        free(key);
    }
    return found;
}

static bool is_aftn_station(const struct directory *directory, const char *text,
                            struct arena *arena)
{
    struct or_address address;
    struct amhs_mapped mapped;
    int error = or_address_parse(slice_str(text), arena, &address, NULL);

    if (!error)
        error = amhs_to_letters(conf_aftn_tables_now(directory), &address, &mapped);
    if (error)
        return error == X4_ENOMEM;
    if (mapped.rule != AMHS_BY_CAAS || !mapped.is_asymmetric)
        return true;
    /* Any common name of eight letters, such as "Accounts", has the form of a CAAS address. */
    return slice_eq_nocase(address.standard.administration_domain_name.value, SLICE_LIT("ICAO"));
}

/* This runs for each member of a list, so an address is parsed only if its stored key leaves a
 * doubt. */
static bool has_aftn_address(const struct directory *directory, const struct conf_object *recipient)
{
    const struct key_list *addresses = conf_entry_of(recipient)->addresses;
    char key[2 * LIMIT_ORADDR_TEXT + 1];
    struct arena arena;
    bool found = false;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t i = 0; !found && addresses && i < addresses->count; i++) {
        conf_plain_key(addresses->keys[i].text, key, sizeof(key));
        found = amhs_may_map_key(conf_aftn_tables_now(directory), slice_str(key)) &&
                is_aftn_station(directory, conf_item(recipient, "addresses", i), &arena);
    }
    arena_free(&arena);
    return found;
}

static bool is_exempt(const struct directory *directory, const struct conf_object *server,
                      const struct conf_object *mailbox)
{
    struct conf_sender sources = {.key = NULL};
    bool found;

    if (directory_follow(directory, server, "dead-letter-mailbox") == mailbox)
        return true;
    found = conf_find_sources(directory, mailbox, &sources) != X4_OK;
    for (size_t i = 0; !found && i < sources.count; i++)
        found = is_control_position(directory, sources.objects[i]) ||
                has_aftn_address(directory, sources.objects[i]);
    conf_sender_free(&sources);
    return found;
}

/* This runs for every delivery, so it reads the stored values without searching the schema. */
int64_t conf_default_size_quota(const struct directory *directory, const struct conf_object *server,
                                const struct conf_object *mailbox)
{
    const int64_t by_default =
        json_integer_value(json_object_get(server->json, "default-size-quota"));

    if (by_default == 0 || is_exempt(directory, server, mailbox))
        return 0;
    return by_default;
}

int64_t conf_size_quota(const struct directory *directory, const struct conf_object *server,
                        const struct conf_object *mailbox)
{
    const json_t *own = json_object_get(mailbox->json, "size-quota");

    return own ? json_integer_value(own) : conf_default_size_quota(directory, server, mailbox);
}
