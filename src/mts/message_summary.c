/* SPDX-License-Identifier: Apache-2.0 */
/* Follows each recipient to the copies that it has led to, and adds them up (message_summary.h). */
#include "mts/message_summary.h"

#include "base/error.h"

enum { DEPTH_MAX = 128 }; /* more than the lists and redirections that one copy can pass */

enum {
    PENDING = MTS_STATE_BIT(MTS_STATE_PENDING),
    SENT = MTS_STATE_BIT(MTS_STATE_SENT),
    DELIVERED = MTS_STATE_BIT(MTS_STATE_DELIVERED),
    MEMBER_FAILED = MTS_STATE_BIT(MTS_STATE_MEMBER_FAILED),
    NOT_DELIVERED = MTS_STATE_BIT(MTS_STATE_NOT_DELIVERED),
};

struct copies {
    unsigned states;
    size_t example[MTS_STATE_NOT_DELIVERED + 1]; /* for each state in the set, a recipient */
};

struct node {
    const struct mts_expansion *expansion; /* NULL unless this MTA has expanded the recipient */
    bool is_visited, is_complete;
    struct copies copies;
};

struct walk {
    const struct mts_message_evidence *message;
    struct node *nodes;
    /* Shared members are not recorded by name, so they count as any other copy of the message. */
    struct copies of_shared_members;
};

const char *mts_state_name(enum mts_state state)
{
    static const char *const names[] = {[MTS_STATE_PENDING] = "pending",
                                        [MTS_STATE_SENT] = "sent",
                                        [MTS_STATE_DELIVERED] = "delivered",
                                        [MTS_STATE_MEMBER_FAILED] = "member-failed",
                                        [MTS_STATE_NOT_DELIVERED] = "not-delivered"};

    return names[state];
}

enum mts_state mts_state_of_result(enum mts_result result)
{
    switch (result) {
    case MTS_RESULT_PENDING: return MTS_STATE_PENDING;
    case MTS_RESULT_RELAYED: return MTS_STATE_SENT;
    case MTS_RESULT_STOPPED:
    case MTS_RESULT_FAILED:
    case MTS_RESULT_ABANDONED: return MTS_STATE_NOT_DELIVERED;
    default: return MTS_STATE_DELIVERED;
    }
}

/* Without any part, as for an empty list, the message has reached nobody. */
enum mts_state mts_state_of_all(unsigned states)
{
    const bool may_have_arrived = states & (SENT | DELIVERED);

    if ((states & MEMBER_FAILED) || ((states & NOT_DELIVERED) && may_have_arrived))
        return MTS_STATE_MEMBER_FAILED;
    if (states & PENDING)
        return MTS_STATE_PENDING;
    if (states & SENT)
        return MTS_STATE_SENT;
    return states & DELIVERED ? MTS_STATE_DELIVERED : MTS_STATE_NOT_DELIVERED;
}

static void add_copy(struct copies *copies, enum mts_state state, size_t recipient)
{
    copies->states |= MTS_STATE_BIT(state);
    copies->example[state] = recipient;
}

static void add_copies(struct copies *copies, const struct copies *more)
{
    for (enum mts_state state = 0; state <= MTS_STATE_NOT_DELIVERED; state++) {
        if (more->states & MTS_STATE_BIT(state))
            add_copy(copies, state, more->example[state]);
    }
}

static bool has_own_copy(const struct walk *w, size_t recipient)
{
    return !w->nodes[recipient].expansion &&
           w->message->recipients[recipient].redirected_to == MTS_NO_RECIPIENT;
}

/* A member that leads back to its own list gets no second copy, like a shared member. */
static const struct copies *copies_of(struct walk *w, size_t recipient, int depth)
{
    const struct mts_recipient_outcome *r = &w->message->recipients[recipient];
    struct node *node = &w->nodes[recipient];
    const struct mts_expansion *list = node->expansion;
    struct copies found = {.states = 0};

    if (node->is_complete)
        return &node->copies;
    if (node->is_visited || depth > DEPTH_MAX)
        return &w->of_shared_members;
    node->is_visited = true;
    if (has_own_copy(w, recipient))
        add_copy(&found, mts_state_of_result(r->result), recipient);
    if (r->has_failed_member)
        add_copy(&found, MTS_STATE_NOT_DELIVERED, recipient);
    if (r->redirected_to != MTS_NO_RECIPIENT)
        add_copies(&found, copies_of(w, r->redirected_to, depth + 1));
    if (list && list->has_shared_members)
        add_copies(&found, &w->of_shared_members);
    for (size_t i = 0; list && i < list->member_count; i++)
        add_copies(&found, copies_of(w, list->members[i], depth + 1));
    if (list && list->is_confirmed && (found.states & SENT)) {
        found.states &= ~(unsigned)SENT;
        add_copy(&found, MTS_STATE_DELIVERED, found.example[MTS_STATE_SENT]);
    }
    node->copies = found;
    node->is_complete = true;
    return &node->copies;
}

static struct copies copies_of_message(struct walk *w)
{
    struct copies all = {.states = 0};

    for (size_t i = 0; i < w->message->recipient_count; i++)
        w->nodes[i] = (struct node){w->nodes[i].expansion};
    for (size_t i = 0; i < w->message->recipient_count; i++) {
        if (w->message->recipients[i].role == MTS_ROLE_SPECIFIED)
            add_copies(&all, copies_of(w, i, 0));
    }
    return all;
}

/* A failure is not attributed to a list that may not have that member. */
static void find_shared_members(struct walk *w)
{
    struct copies others = copies_of_message(w);

    others.states &= ~(unsigned)NOT_DELIVERED;
    /* At a relay, their copies may have taken another route. */
    if (!w->message->has_all_recipients && !(others.states & (SENT | DELIVERED)))
        add_copy(&others, MTS_STATE_SENT, MTS_NO_RECIPIENT);
    w->of_shared_members = others;
}

/* Such a failure belongs to the message, although the report does not show to which recipient. */
static void add_unassigned_failures(const struct mts_message_evidence *message, struct copies *all)
{
    for (size_t i = 0; message->has_all_recipients && i < message->report_count; i++) {
        const struct mts_reported_result *report = &message->reports[i];
        const struct mts_recipient_outcome *named = &message->recipients[report->named];

        if (report->on_behalf != MTS_NO_RECIPIENT || named->role != MTS_ROLE_FOREIGN)
            continue;
        if (mts_result_is_failure(named->result))
            add_copy(all, MTS_STATE_NOT_DELIVERED, report->named);
    }
}

static struct mts_recipient_summary summarize_recipient(struct walk *w, size_t recipient)
{
    const struct copies *copies = copies_of(w, recipient, 0);
    const enum mts_state state = mts_state_of_all(copies->states);
    const enum mts_state shown = state == MTS_STATE_MEMBER_FAILED ? MTS_STATE_NOT_DELIVERED : state;
    const bool has_example =
        (copies->states & MTS_STATE_BIT(shown)) && copies->example[shown] != MTS_NO_RECIPIENT;

    return (struct mts_recipient_summary){state, copies->states & NOT_DELIVERED,
                                          has_example ? copies->example[shown] : recipient};
}

/* The target of an alias is not counted, because the alias itself has its result. */
static size_t count_failures(const struct walk *w)
{
    size_t count = 0;

    for (size_t i = 0; i < w->message->recipient_count; i++) {
        const struct mts_recipient_outcome *r = &w->message->recipients[i];

        if (has_own_copy(w, i) && !r->is_indirect &&
            mts_state_of_result(r->result) == MTS_STATE_NOT_DELIVERED)
            count++;
    }
    return count;
}

int mts_summarize(const struct mts_message_evidence *message, const struct mts_expansion *lists,
                  size_t list_count, struct arena *arena, struct mts_message_summary *out)
{
    struct walk w = {message, arena_array(arena, message->recipient_count, sizeof(*w.nodes))};
    struct copies all;

    out->recipients = arena_array(arena, message->recipient_count, sizeof(*out->recipients));
    if (!w.nodes || !out->recipients)
        return X4_ENOMEM;
    for (size_t i = 0; i < list_count; i++)
        w.nodes[lists[i].list].expansion = &lists[i];
    if (list_count > 0)
        find_shared_members(&w);
    all = copies_of_message(&w);
    add_unassigned_failures(message, &all);
    out->state = mts_state_of_all(all.states);
    out->failure_count = count_failures(&w);
    for (size_t i = 0; i < message->recipient_count; i++)
        out->recipients[i] = summarize_recipient(&w, i);
    return X4_OK;
}
