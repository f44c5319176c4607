/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the lists that this MTA has expanded for a tracked message, passes them to
 * mts_summarize(), and shows the result as the outcome of the message and of each recipient. */
#include "management/tracking/recipient_state.h"

#include "base/error.h"
#include "base/json.h"
#include "base/words.h"

/* ---- lists ----------------------------------------------------------------------------------- */

static json_t *list_named(struct tracked_message *m, const char *dn)
{
    if (!m->lists)
        m->lists = json_object();
    if (!json_object_get(m->lists, dn) &&
        json_object_set_new(m->lists, dn, json_pack("{s:[], s:[]}", "addresses", "served")))
        buf_fail(&m->states, X4_ENOMEM);
    return json_object_get(m->lists, dn);
}

/* A list that the message reaches under several addresses is expanded only for the first. */
void summary_note_list(struct tracked_message *m, struct slice action, json_t *detail)
{
    const char *dn = x4_json_text(detail, "list");
    json_t *list = NULL;

    if (slice_eq(action, SLICE_LIT("already-served"))) {
        list = json_object_get(m->lists, x4_json_text_or(detail, "object", ""));
    } else if (dn && slice_eq(action, SLICE_LIT("expanded"))) {
        list = list_named(m, dn);
        json_object_set(list, "expansion", detail);
    } else if (dn && slice_eq(action, SLICE_LIT("distributed"))) {
        json_array_extend(json_object_get(list_named(m, dn), "served"),
                          json_object_get(detail, "recipients"));
    }
    json_array_append(json_object_get(list, "addresses"), json_object_get(detail, "address"));
}

static bool read_expansion(const struct tracked_message *m, const json_t *list, struct arena *arena,
                           struct mts_expansion *out)
{
    const json_t *expansion = json_object_get(list, "expansion");
    const json_t *served = json_object_get(list, "served");
    size_t *members = arena_array(arena, json_array_size(served), sizeof(*members));

    *out = (struct mts_expansion){
        .list = recipient_index_of(m, x4_json_text(expansion, "address")),
        .members = members,
        .has_shared_members = x4_json_int(expansion, "members") > (int64_t)json_array_size(served),
        .is_confirmed = !x4_json_flag(expansion, "unconfirmed"),
    };
    if (!members || out->list == MTS_NO_RECIPIENT)
        return false;
    JSON_FOR(address, served) {
        members[out->member_count] = recipient_index_of(m, json_string_value(address));
        if (members[out->member_count] != MTS_NO_RECIPIENT)
            out->member_count++;
    }
    return true;
}

/* The other addresses of a list count as redirected to the address that was expanded. */
static size_t read_expansions(const struct tracked_message *m, struct mts_message_evidence *e,
                              struct arena *arena, struct mts_expansion *all)
{
    size_t count = 0;

    JSON_FOR_MEMBER(dn, list, m->lists) {
        if (!read_expansion(m, list, arena, &all[count]))
            continue;
        JSON_FOR(address, json_object_get(list, "addresses")) {
            const size_t other = recipient_index_of(m, json_string_value(address));

            if (other != MTS_NO_RECIPIENT && other != all[count].list)
                e->recipients[other].redirected_to = all[count].list;
        }
        /* The list itself fails for the members to whom it cannot send a copy. */
        if (x4_json_text_is(recipient_state_at(m, all[count].list)->json, "step", "not-delivered"))
            e->recipients[all[count].list].has_failed_member = true;
        count++;
    }
    return count;
}

/* ---- the result ------------------------------------------------------------------------------ */

static void show_recipient(struct recipient_state *r, const struct mts_recipient_summary *summary)
{
    json_object_set_new(r->json, "outcome", json_string(mts_state_name(summary->state)));
    if (words_index(MTS_STATE_NAMES, x4_json_text_or(r->json, "step", "")) >= 0)
        json_object_del(r->json, "step");
    if (r->role != MTS_ROLE_SPECIFIED)
        json_object_set_new(r->json, "added", json_true());
    if (summary->has_failure && summary->state != MTS_STATE_NOT_DELIVERED)
        json_object_set_new(r->json, "member-failed", json_true());
}

int summary_show(struct tracked_message *m, struct mts_message_evidence *e, struct arena *arena)
{
    struct mts_expansion *lists = arena_array(arena, json_object_size(m->lists), sizeof(*lists));
    const size_t list_count = lists ? read_expansions(m, e, arena, lists) : 0;
    struct mts_message_summary summary;
    json_int_t specified_count = 0;

    /* A mailbox that keeps a message and forwards a copy has it, whatever becomes of the copy. */
    for (size_t i = 0; i < recipient_state_count(m); i++) {
        if (recipient_state_at(m, i)->is_in_local_mailbox)
            e->recipients[i].has_failed_member = false;
    }
    if (!lists || arena->full || mts_summarize(e, lists, list_count, arena, &summary))
        return X4_ENOMEM;
    m->state = summary.state;
    json_object_set_new(m->json, "outcome", json_string(mts_state_name(summary.state)));
    if (summary.failure_count)
        json_object_set_new(m->json, "failures", json_integer((json_int_t)summary.failure_count));
    for (size_t i = 0; i < e->recipient_count; i++) {
        const size_t shown = recipient_index_of(m, e->recipients[i].address);
        const size_t decisive = summary.recipients[i].decisive;
        struct recipient_state *r;

        if (shown == MTS_NO_RECIPIENT) /* the target of an alias */
            continue;
        r = recipient_state_at(m, shown);
        r->decisive = tracked_message_recipient(m, e->recipients[decisive].address);
        show_recipient(r, &summary.recipients[i]);
        if (r->role == MTS_ROLE_SPECIFIED)
            specified_count++;
    }
    json_object_set_new(m->json, "recipient-count", json_integer(specified_count));
    return X4_OK;
}

const json_t *tracked_message_decisive(const struct tracked_message *m, const char *address)
{
    const size_t index = recipient_index_of(m, address);

    return index == MTS_NO_RECIPIENT ? NULL : recipient_state_at(m, index)->decisive;
}
