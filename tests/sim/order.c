/* SPDX-License-Identifier: Apache-2.0 */
/* The invariant "in-order": two letters of one priority cross a link with keep-order in the order
 * in which they came, and two letters of a drop folder leave their node in that order by any route.
 * It is judged from the journal alone, and not from the queues. Its excuses are the exceptions that
 * docs/reference/peers.md names. */
#include "cause.h"

enum { ANY_PEER = -1 };

/* The first notes of each kind about a letter at one end of a link. */
struct crossing {
    const struct sim_note *accepted; /* by the MTA at which it was submitted */
    const struct sim_note *arrived, *begun, *sent;
    bool was_rerouted, was_held, could_not_ask, was_offered_elsewhere;
};

static struct crossing crossing_of(const struct sim_world *w, const struct sim_letter *l, int node,
                                   int peer)
{
    const uint64_t id = sim_id(slice_str(l->mts_id));
    struct crossing c = {.accepted = NULL};

    SIM_NOTES(n, w)
    {
        const bool is_to_peer = peer == ANY_PEER || n->peer == peer;

        if (n->id == id && n->seen == SIM_ARRIVED && !c.accepted)
            c.accepted = n;
        if (n->id != id || n->node != node || c.sent)
            continue;
        if (n->seen == SIM_ARRIVED && !c.arrived)
            c.arrived = n;
        if (n->seen == SIM_BEGUN && is_to_peer && !c.begun)
            c.begun = n;
        if (n->seen == SIM_SENT && is_to_peer)
            c.sent = n;
        c.was_rerouted |= n->seen == SIM_REROUTED;
        c.was_held |= n->seen == SIM_HELD_BY_RULE;
        c.could_not_ask |= n->seen == SIM_CANNOT_ASK;
        c.was_offered_elsewhere |= n->seen == SIM_BEGUN && !c.begun;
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

static bool is_of_folder(const struct sim_plan *plan, const struct sim_letter *l)
{
    return sim_site_has_folder(plan, (int)sim_get(l->entry, "node"),
                               (int)sim_get(l->entry, "from"));
}

static bool has_crossed(const struct crossing *c)
{
    return c->arrived && c->begun && c->sent;
}

static bool was_steered(const struct sim_world *w, const struct crossing *c,
                        const struct sim_note *before)
{
    SIM_NOTES(n, w)
    {
        if (n < before && n->seen == SIM_STEERED && n->node == c->begun->node &&
            n->object == c->begun->object)
            return true;
    }
    return false;
}

static bool is_ordered_link(const struct sim_entry *e)
{
    return !e->off && e->kind == sim_kind_find("link") && sim_get(e, "ordered");
}

static bool has_ordered_link(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (is_ordered_link(&plan->entry[i]))
            return true;
    }
    return false;
}

/* One node keeps the order of a folder on all routes, except on links that have their own order. */
static bool took_two_routes(const struct sim_world *w, int peer, const struct crossing *first,
                            const struct crossing *second)
{
    const bool is_cluster = sim_site_members(w->plan, second->begun->node) > 1;

    if (second->arrived->peer != first->arrived->peer) /* They parted at an earlier node. */
        return true;
    if (peer != ANY_PEER)
        return first->was_offered_elsewhere || second->was_offered_elsewhere ||
               (first->was_rerouted && is_cluster);
    if (!is_cluster && !has_ordered_link(w->plan))
        return false;
    return first->was_rerouted || first->sent->peer != second->begun->peer;
}

static bool excuse_overtaking(struct sim_world *w, unsigned serial, int peer,
                              const struct crossing *first, const struct crossing *second)
{
    const struct sim_note *passing = second->begun;

    if (first->was_held || was_steered(w, first, passing) || was_steered(w, second, passing))
        return sim_excuse(w, SIM_X_SET_ASIDE, serial);
    if (first->could_not_ask)
        return sim_excuse(w, SIM_X_CANNOT_ASK, serial);
    if (took_two_routes(w, peer, first, second))
        return sim_excuse(w, SIM_X_TWO_ROUTES, serial);
    if (first->arrived->process != second->arrived->process && passing->misses_items)
        return sim_excuse(w, SIM_X_OTHER_NODE, serial);
    if (second->arrived->wall_ms < first->arrived->wall_ms &&
        sim_site_members(w->plan, passing->node) > 1)
        return sim_excuse(w, SIM_X_CLOCK_SET_BACK, serial);
    return sim_excuse_disk_between(w, passing->node, first->arrived->at, passing->at);
}

static bool has_overtaken(const struct crossing *second, const struct crossing *first)
{
    if (!has_crossed(second))
        return false;
    return second->arrived > first->arrived && second->begun < first->sent;
}

static void judge_letter(struct sim_world *w, size_t index, int node, int peer)
{
    const struct sim_letter *l = w->ledger.letter[index];
    const struct crossing first = crossing_of(w, l, node, peer);

    if (!has_crossed(&first))
        return;
    for (size_t i = index + 1; i < w->ledger.count; i++) {
        const struct sim_letter *later = w->ledger.letter[i];
        struct crossing second;

        if (!are_of_a_series(l, later) || later->entry->at <= first.accepted->at)
            continue;
        if (peer == ANY_PEER && !is_of_folder(w->plan, later))
            continue;
        second = crossing_of(w, later, node, peer);
        if (has_overtaken(&second, &first) &&
            !excuse_overtaking(w, l->serial, peer, &first, &second))
            sim_violated(w, "in-order", l->serial, "N%d offers %s to N%d before that has taken %s",
                         node, later->mts_id, second.begun->peer, l->mts_id);
    }
}

void sim_ledger_judge_order(struct sim_world *w)
{
    for (size_t i = 0; i < w->ledger.count; i++) {
        const struct sim_letter *l = w->ledger.letter[i];

        if (is_plain(l) && is_of_folder(w->plan, l))
            judge_letter(w, i, (int)sim_get(l->entry, "node"), ANY_PEER);
    }
    for (const struct sim_entry *e = w->plan->entry; e < w->plan->entry + w->plan->count; e++) {
        if (!is_ordered_link(e))
            continue;
        for (size_t i = 0; i < w->ledger.count; i++) {
            if (!is_plain(w->ledger.letter[i]))
                continue;
            judge_letter(w, i, (int)sim_get(e, "a"), (int)sim_get(e, "b"));
            judge_letter(w, i, (int)sim_get(e, "b"), (int)sim_get(e, "a"));
        }
    }
}
