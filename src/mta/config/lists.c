/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the members, owner and report policy of distribution lists from the directory, and decides
 * whether a list accepts a message, and whether it reaches anybody. It also finds the mailbox or
 * list that an address stands for, and adds a list to the expansion history of an envelope. */
#include "mta/config/lists.h"

#include "base/units.h"
#include "conf/directory/index/parties.h"
#include "mta/config/restrictions.h"
#include "mts/amend.h"

int mta_party_of(const struct directory *directory, const struct or_name *name, struct arena *arena,
                 struct mta_party *out)
{
    struct buf key;
    int error;

    *out = (struct mta_party){.name = *name, .key = ""}; /* stays empty if the key is too long */
    buf_init(&key, 2 * LIMIT_ORADDR_TEXT);
    error = or_address_key(&name->address, &key);
    if (!error && buf_cstr(&key)) {
        const struct conf_object *object = directory_find_address(directory, buf_cstr(&key));
        const char *kept = object ? object->dn : arena_str(arena, buf_view(&key));

        out->object = object;
        if (kept)
            out->key = kept;
        else
            error = X4_ENOMEM;
    }
    error = error == X4_ENOMEM || key.error == X4_ENOMEM ? X4_ENOMEM : X4_OK;
    buf_free(&key);
    return error;
}

int mta_party_read(const struct directory *directory, const struct conf_object *list,
                   const char *item, struct arena *arena, struct mta_party *out)
{
    struct or_name name;
    const int error =
        or_name_parse(slice_str(conf_party_address(directory, list, item)), arena, &name, NULL);

    return error ? error : mta_party_of(directory, &name, arena, out);
}

bool mta_party_is_list(const struct mta_party *party)
{
    return party->object && party->object->class_->id == CONF_LIST;
}

bool mta_party_forwards(const struct mta_party *party, struct mta_verdict *verdict)
{
    if (!party->object || party->object->class_->id != CONF_CONTACT)
        return false;
    *verdict = (struct mta_verdict){.reason = MTS_UNABLE_TO_TRANSFER,
                                    .diagnostic = MTS_RECIPIENT_UNAVAILABLE,
                                    .text = "the recipient receives mail at a different address",
                                    .deputy = conf_recipient_address(party->object)};
    return true;
}

/* The lists that a search has found, in the order in which their members are read. */
struct nested_lists {
    struct buf queue; /* const struct conf_object * */
    json_t *seen;     /* by DN */
};

static int add_nested(struct nested_lists *lists, const struct conf_object *list)
{
    if (json_object_get(lists->seen, list->dn))
        return X4_OK;
    buf_append(&lists->queue, &list, sizeof(const struct conf_object *));
    if (lists->queue.error || json_object_set_new_nocheck(lists->seen, list->dn, json_true()))
        return X4_ENOMEM;
    return X4_OK;
}

/* Returns 1 if the list has a member that is not a list, 0 if not, or X4_ENOMEM. */
static int has_own_member(const struct directory *directory, const struct conf_object *list,
                          struct mta_member_filter filter, struct nested_lists *lists)
{
    int result = 0;

    for (size_t n = 0; result == 0 && n < conf_count(list, "members"); n++) {
        struct mta_party member;
        struct arena arena;

        arena_init(&arena, LIMIT_ENVELOPE_ARENA);
        if (mta_party_read(directory, list, conf_item(list, "members", n), &arena, &member))
            result = X4_ENOMEM;
        else if (!filter.is_left_out || !filter.is_left_out(filter.ctx, &member))
            result = mta_party_is_list(&member) ? add_nested(lists, member.object) : 1;
        arena_free(&arena);
    }
    return result;
}

int mta_list_reaches_nobody_with(const struct directory *directory, const struct conf_object *list,
                                 struct mta_member_filter filter)
{
    const size_t size = sizeof(const struct conf_object *);
    struct nested_lists lists = {.seen = json_object()};
    int found;

    buf_init(&lists.queue, SIZE_MAX);
    found = add_nested(&lists, list);
    for (size_t at = 0; found == 0 && at < lists.queue.len; at += size) {
        memcpy(&list, lists.queue.p + at, size);
        found = has_own_member(directory, list, filter, &lists);
    }
    buf_free(&lists.queue);
    json_decref(lists.seen);
    return found < 0 ? found : !found;
}

int mta_list_reaches_nobody(const struct directory *directory, const struct conf_object *list)
{
    return mta_list_reaches_nobody_with(directory, list, (struct mta_member_filter){.ctx = NULL});
}

int mta_list_outermost(const struct directory *directory, struct ber_list history,
                       const struct conf_object **list)
{
    const struct mts_dl_expansion *passed = history.items;
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t n = history.count; n > 0 && history.count - n < MTA_LIST_DEPTH; n--) {
        struct mta_party party;

        error = mta_party_of(directory, &passed[n - 1].name, &arena, &party);
        if (error || !mta_party_is_list(&party))
            break;
        *list = party.object;
    }
    arena_free(&arena);
    return error;
}

int mta_list_record(const struct conf_object *list, int64_t now_ms, struct ber_list history,
                    struct mts_envelope *copy, struct arena *arena)
{
    struct mts_dl_expansion *own = mts_list_append(&history, sizeof(*own), arena);
    char now[MTS_UTCTIME_LEN + 1];
    int error;

    if (!own)
        return X4_ENOMEM;
    own->time = mts_utctime_print(now_ms, now);
    error = or_name_parse(slice_str(conf_item(list, "addresses", 0)), arena, &own->name, NULL);
    if (error)
        return error;
    return mts_extension_set(&copy->extensions, MTS_EXT_DL_EXPANSION_HISTORY, &history, arena);
}

static bool includes(const struct conf_object *list, const char *attribute, const char *value)
{
    const char *chosen = conf_enum_name(list, attribute);

    return strcmp(chosen, value) == 0 || strcmp(chosen, "both") == 0;
}

struct mta_list_policy mta_list_policy(const struct conf_object *list)
{
    return (struct mta_list_policy){
        .own_delivery = includes(list, "report-delivery-of", "list"),
        .deliveries = includes(list, "report-delivery-of", "members"),
        .failures = includes(list, "report-failures-to", "originator"),
        .owner_failures = includes(list, "report-failures-to", "owner") && conf_str(list, "owner"),
    };
}

struct mta_reporting_list mta_reporting_list_of(const struct directory *directory,
                                                const struct conf_object *list)
{
    const char *owner = conf_str(list, "owner");

    return (struct mta_reporting_list){
        .dn = list->dn,
        .owner = owner ? conf_party_address(directory, list, owner) : NULL,
        .policy = mta_list_policy(list),
    };
}

struct mta_list_refusal mta_list_refusal(struct mta *mta, const struct conf_object *list,
                                         struct mta_senders senders, uint64_t length, size_t depth)
{
    const struct mts_envelope *env = senders.envelope;
    const enum mta_permission permission = mta_permission(mta, list, senders);
    const uint64_t limit = (uint64_t)conf_int(list, "message-size-limit") * KIB;

    if (permission == MTA_PERMISSION_NOMEM)
        return (struct mta_list_refusal){.error = X4_ENOMEM};
    if (!conf_bool(list, "enabled"))
        return (struct mta_list_refusal){MTS_RECIPIENT_UNAVAILABLE, "the list is disabled"};
    if (env && mts_extension_enum(&env->extensions, MTS_EXT_DL_EXPANSION_PROHIBITED))
        return (struct mta_list_refusal){MTS_DL_EXPANSION_NOT_ALLOWED,
                                         "the originator has prohibited the expansion of lists"};
    if (permission != MTA_PERMITTED)
        return (struct mta_list_refusal){MTS_NO_DL_SUBMIT_PERMISSION,
                                         mta_permission_text(permission)};
    if (limit && length > limit)
        return (struct mta_list_refusal){MTS_CONTENT_TOO_LONG,
                                         "the content exceeds the size limit of the list"};
    if (depth >= MTA_LIST_DEPTH)
        return (struct mta_list_refusal){MTS_DL_EXPANSION_FAILURE,
                                         "the message has passed through too many lists"};
    return (struct mta_list_refusal){.why = NULL};
}
