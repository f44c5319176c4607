/* SPDX-License-Identifier: Apache-2.0 */
/* The invariant "in-order": two letters of one priority cross a link with keep-order in the order
 * in which they came. It is judged from the journal alone, and not from the queues. */
#include "base/words.h"
#include "world.h"

enum { FAILURES_IN_PLACE = 5 };

/* The first notes of each kind about a letter at one end of a link. */
struct crossing {
    const struct sim_note *accepted; /* by the MTA at which it was submitted */
    const struct sim_note *arrived, *begun, *sent;
    unsigned failures;
    bool was_rerouted, was_converted;
};

static struct crossing crossing_of(const struct sim_world *w, const struct sim_letter *l, int node,
                                   int peer)
{
    const uint64_t id = sim_id(slice_str(l->mts_id));
    struct crossing c = {.failures = 0};

    SIM_NOTES(n, w)
    {
        if (n->id == id && n->seen == SIM_ARRIVED && !c.accepted)
            c.accepted = n;
        if (n->id != id || n->node != node || c.sent)
            continue;
        if (n->seen == SIM_ARRIVED && !c.arrived)
            c.arrived = n;
        if (n->seen == SIM_BEGUN && !c.begun)
            c.begun = n;
        if (n->seen == SIM_SENT && n->peer == peer)
            c.sent = n;
        c.was_rerouted |= n->seen == SIM_REROUTED;
        c.was_converted |= n->seen == SIM_CONVERTED;
        c.failures += n->seen == SIM_TRANSFER_FAILED;
    }
    return c;
}

/* Such a letter is one item, whose rank is its priority. */
static bool is_plain(const struct sim_letter *l)
{
    return l->state == SIM_ACCEPTED && l->entry->to_count == 1 &&
           l->entry->to[0] % 100 < SIM_USERS && sim_get(l->entry, "node") < SIM_ROBOT_NODE &&
           !sim_get(l->entry, "probe") && !sim_get(l->entry, "defer");
}

static bool are_of_a_series(const struct sim_letter *a, const struct sim_letter *b)
{
    return is_plain(b) && a->entry->to[0] == b->entry->to[0] &&
           sim_get(a->entry, "node") == sim_get(b->entry, "node") &&
           sim_get(a->entry, "priority") == sim_get(b->entry, "priority");
}

/* Operators may hold items or change their rank, an item that cannot be read or written is put off,
 * a queue is sorted by the clock, and its home learns of items by notifications. */
static bool was_disturbed(const struct sim_world *w, int node, int64_t until)
{
    for (const struct sim_entry *e = w->plan->entry; e < w->plan->entry + w->plan->count; e++) {
        if (!e->off && e->at <= until &&
            words_index("steer|damage|fails|chances|full|room|clock|deaf|late-news",
                        e->kind->name) >= 0 &&
            sim_get(e, "node") == node)
            return true;
    }
    return false;
}

/* A letter that was first offered to another peer has not taken this route alone. */
static bool has_crossed(const struct crossing *c)
{
    return c->arrived && c->begun && c->sent && c->begun->peer == c->sent->peer;
}

static void judge_letter(struct sim_world *w, size_t index, int node, int peer)
{
    const struct sim_letter *l = w->ledger.letter[index];
    const struct crossing first = crossing_of(w, l, node, peer);

    if (first.was_converted) /* Other letters pass while its content is being converted. */
        return;
    /* In a cluster the two queues of a diversion may have different homes. */
    if (!has_crossed(&first) || first.failures > FAILURES_IN_PLACE ||
        (first.was_rerouted && sim_site_members(w->plan, node) > 1))
        return;
    for (size_t i = index + 1; i < w->ledger.count; i++) {
        const struct sim_letter *later = w->ledger.letter[i];
        struct crossing second;

        if (!are_of_a_series(l, later) || later->entry->at <= first.accepted->at)
            continue;
        second = crossing_of(w, later, node, peer);
        if (has_crossed(&second) && second.arrived > first.arrived &&
            second.arrived->peer == first.arrived->peer && second.begun < first.sent &&
            !was_disturbed(w, node, second.begun->at))
            sim_violated(w, "in-order", l->serial, "N%d offers %s to N%d before that has taken %s",
                         node, later->mts_id, peer, l->mts_id);
    }
}

void sim_ledger_judge_order(struct sim_world *w)
{
    for (const struct sim_entry *e = w->plan->entry; e < w->plan->entry + w->plan->count; e++) {
        if (e->off || e->kind != sim_kind_find("link") || !sim_get(e, "ordered"))
            continue;
        for (size_t i = 0; i < w->ledger.count; i++) {
            if (!is_plain(w->ledger.letter[i]))
                continue;
            judge_letter(w, i, (int)sim_get(e, "a"), (int)sim_get(e, "b"));
            judge_letter(w, i, (int)sim_get(e, "b"), (int)sim_get(e, "a"));
        }
    }
}
