/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the default quota (quota.h). A limit that is meant for people's mailboxes must not bounce
 * air traffic messages or the site's own error notices, so their mailboxes are exempt. If memory
 * runs out, a mailbox counts as exempt. */
#include "conf/directory/index/quota.h"

#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/served.h"
#include "conf/schema/values.h"

#include <stdlib.h>

/* A control position may also be a distribution list, with a mailbox for each operator. */
static bool is_position_of(const struct directory *directory, const struct conf_object *gateway,
                           const struct conf_object *mailbox)
{
    char *key = conf_oraddr_key(conf_str(gateway, "control-position"));
    struct conf_sender lists = {.key = NULL};
    const struct conf_object *position;
    bool is_member;

    if (!key)
        return true;
    position = directory_find_address(directory, key);
    free(key);
    if (!position || position->class_->id == CONF_MAILBOX)
        return position == mailbox;
    is_member = conf_find_lists(directory, mailbox, &lists) != X4_OK;
    for (size_t i = 0; !is_member && i < lists.count; i++)
        is_member = lists.objects[i] == position;
    conf_sender_free(&lists);
    return is_member;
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

static bool has_aftn_address(const struct directory *directory, const struct conf_object *mailbox)
{
    struct arena arena;
    const char *address;
    bool found = false;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t i = 0; !found && (address = conf_item(mailbox, "addresses", i)); i++)
        found = is_aftn_station(directory, address, &arena);
    arena_free(&arena);
    return found;
}

static bool is_exempt(const struct directory *directory, const struct conf_object *server,
                      const struct conf_object *mailbox)
{
    const struct conf_object *gateway = NULL;

    if (directory_follow(directory, server, "dead-letter-mailbox") == mailbox)
        return true;
    while ((gateway = directory_next_of(directory, CONF_AIR_GATEWAY_CLASSES, gateway))) {
        if (is_position_of(directory, gateway, mailbox))
            return true;
    }
    return has_aftn_address(directory, mailbox);
}

/* This runs for every delivery, so it reads the stored values without searching the schema. */
int64_t conf_size_quota(const struct directory *directory, const struct conf_object *server,
                        const struct conf_object *mailbox)
{
    const json_t *own = json_object_get(mailbox->json, "size-quota");
    const int64_t by_default =
        json_integer_value(json_object_get(server->json, "default-size-quota"));

    if (own)
        return json_integer_value(own);
    if (by_default == 0 || is_exempt(directory, server, mailbox))
        return 0;
    return by_default;
}
