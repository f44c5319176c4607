/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the best of the connectors whose address spaces match a recipient. It rules out those
 * that cannot take the message (restrictions, size limit, no 1984 form, the way back), and ranks
 * the others. A message may have thousands of recipients and an address space hundreds of
 * connectors, so the ranking is remembered for the further recipients of the same object. */
#include "mta/routing/candidates.h"

#include "base/compare.h"
#include "mta/config/letter_routes.h"
#include "mta/config/restrictions.h"
#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/routing/name_owner.h"
#include "mta/routing/visited_hops.h"
#include "mts/label.h"
#include "p1/p1_out.h"

#include <stdlib.h>

/* The choice is remembered for an address space that has at least so many connectors. */
enum { MANY_CONNECTORS = 4 };

bool mta_candidate_works(const struct mta_hop_candidate *c)
{
    return c->queue && c->activation == MTA_ACTIVE && !c->queue->open_retry;
}

bool mta_candidate_is_on_probation(const struct mta_hop_candidate *c)
{
    return c->queue && c->activation == MTA_ACTIVE &&
           mta_queue_link_state(c->queue) == MTA_LINK_ON_PROBATION;
}

/* Compares candidates with equally specific address spaces, as Exchange does: by activation, then
 * by the state of the link, then by cost, then AFTN routes before address
 * spaces, then 1988 before 1984 (R9.4). Above all, an object avoids a next hop that it has already
 * visited, even if it must then wait. That hop would detect a loop, and bounce a message or drop a
 * report (R4.8d). */
int mta_compare_candidates(const struct mta_hop_candidate *a, const struct mta_hop_candidate *b)
{
    if (a->passed != b->passed)
        return COMPARE(a->passed, b->passed);
    if (a->activation != b->activation)
        return COMPARE(a->activation, b->activation);
    if (mta_queue_link_state(a->queue) != mta_queue_link_state(b->queue))
        return COMPARE(mta_queue_link_state(a->queue), mta_queue_link_state(b->queue));
    if (a->row->cost != b->row->cost)
        return COMPARE(a->row->cost, b->row->cost);
    if (mta_is_by_letters(a->row) != mta_is_by_letters(b->row))
        return COMPARE(mta_is_by_letters(b->row), mta_is_by_letters(a->row));
    if (a->hop->to_1984 != b->hop->to_1984)
        return COMPARE(a->hop->to_1984, b->hop->to_1984);
    if (a->hop->keeps_order && b->hop->keeps_order) /* Load sharing would reorder the mail. */
        return COMPARE(a->row->row, b->row->row);
    return 0;
}

/* Of two candidates that are equally good, the one with the shorter queue is better. */
static bool better(const struct mta_hop_candidate *a, const struct mta_hop_candidate *b)
{
    const int order = mta_compare_candidates(a, b);

    if (order)
        return order < 0;
    if (mta_queue_length(a->queue) != mta_queue_length(b->queue))
        return mta_queue_length(a->queue) < mta_queue_length(b->queue);
    return a->row->row < b->row->row;
}

/* Before the connector has started, only the configuration is known. */
enum mta_activation mta_candidate_activation(const struct mta_queue *q,
                                             const struct mta_next_hop *t)
{
    if (t->closed)
        return MTA_NEVER;
    return mta_queue_activation(q);
}

/* The recipient of the query if it has been redirected and restrictions apply, or NULL. The
 * envelope of a question may have no recipient. */
static const struct mts_recipient *redirected(const struct mta_route_query *query)
{
    const struct mts_recipient *r =
        query->sent_as && query->recipient < query->sent_as->recipients.count
            ? BER_ITEM(query->sent_as->recipients, struct mts_recipient, query->recipient)
            : NULL;

    return r && mts_extension_find(&r->extensions, MTS_EXT_REDIRECTION_HISTORY) ? r : NULL;
}

static bool was_tried(struct mta *mta, const struct mta_next_hop *hop,
                      const struct mta_tried *tried)
{
    const struct mta_queue *q = mta_find_queue(mta, hop->dn);

    if (tried->mta_name.len && slice_eq(tried->mta_name, slice_str(hop->mta_name)))
        return true;
    return q && q->alternate.stuck_ms >= tried->since_ms;
}

/* redirect is the recipient whose redirection history is checked against the connector's
 * restrictions, or NULL. */
static enum mta_no_route obstacle(struct mta *mta, const struct mta_next_hop *hop,
                                  const struct mta_route_query *query,
                                  const struct mts_recipient *redirect)
{
    const struct mta_senders senders = {query->sent_as, query->borrowed};
    enum mta_permission permission =
        hop->restricted ? mta_permission(mta, hop->restricted, senders) : MTA_PERMITTED;
    int relay = X4_OK;

    if (query->sent_as && (query->borrowed & MTA_BORROWED_ORIGINATOR))
        relay = mta_check_spoofed_relay(mta, hop, query->to);
    if (relay)
        permission = relay == X4_ENOMEM ? MTA_PERMISSION_NOMEM : MTA_BORROWED;
    if (hop->restricted && permission == MTA_PERMITTED && redirect)
        permission = mta_permission_redirected(mta, hop->restricted, redirect);
    if (hop->restricted && permission == MTA_PERMITTED)
        permission = mta_permission_redirectors(mta, hop->restricted, query->redirectors);
    if (conf_dn_equal(hop->dn, query->exclude))
        return MTA_ROUTE_UNKNOWN;
    if (query->tried && was_tried(mta, hop, query->tried))
        return MTA_ROUTE_UNKNOWN;
    if (conf_dn_equal(hop->dn, query->from))
        return MTA_ROUTE_BACK;
    if (permission != MTA_PERMITTED)
        return permission == MTA_PERMISSION_NOMEM ? MTA_ROUTE_NOMEM : MTA_ROUTE_RESTRICTED;
    if (hop->size_limit && query->content_len > hop->size_limit)
        return MTA_ROUTE_TOO_LONG;
    if (query->envelope && (hop->to_1984 || hop->extensions == CONF_EXTENSIONS_CRITICAL)) {
        const struct mts_recipient *r =
            BER_ITEM(query->envelope->recipients, struct mts_recipient, query->recipient);
        struct mts_marking lost = {.rank = 0};

        mts_marking_add_envelope(&lost, &query->envelope->extensions, hop->to_1984);
        mts_marking_add_envelope(&lost, &r->extensions, hop->to_1984);
        if (!mts_may_drop(&lost, hop->label_limit))
            return MTA_ROUTE_LABEL;
    }
    if (!hop->to_1984 || !query->envelope)
        return MTA_ROUTE_FOUND;
    switch (p1_downgrade_check(query->envelope, query->recipient, NULL)) {
    case P1_DOWN_OK: return MTA_ROUTE_FOUND;
    case P1_DOWN_NOMEM: return MTA_ROUTE_NOMEM;
    default: return MTA_ROUTE_1984;
    }
}

enum mta_no_route mta_candidate_obstacle(struct mta *mta, const struct mta_next_hop *hop,
                                         const struct mta_route_query *query)
{
    return obstacle(mta, hop, query, hop->restricted ? redirected(query) : NULL);
}

static struct mta_queue *queue_for(struct mta *mta, const struct mta_next_hop *hop,
                                   const struct mta_route_query *query)
{
    struct mta_queue *q;

    if (!query->stand_in)
        return mta_queue_of(mta, hop->dn);
    q = mta->queues ? mta_find_queue(mta, hop->dn) : NULL; /* An offline router has none. */
    return q && (hop->closed || mta_candidate_activation(q, hop) != MTA_NEVER) ? q
                                                                               : query->stand_in;
}

/* ---- one address space ----------------------------------------------------------------------- */

/* The state of the route search for one recipient. */
struct search {
    struct mta *mta;
    const struct mta_route_query *query;
    const struct mts_recipient *redirect; /* see redirected() */
    struct mta_traces *traces; /* set if next hops that the object has passed are avoided */
    unsigned main_cost;        /* set with `traces`; routes that cost more are backup routes */
    /* the current address space is less specific, so all its routes are backup routes */
    bool is_less_specific;
};

/* Returns true if the object has already visited the candidate. A guessed visit counts only for
 * backup routes, never for the main route. `to` is as for mta_traces_suggest(). */
static bool has_passed(const struct search *s, const struct mta_hop_candidate *c,
                       const struct or_address *to)
{
    const bool is_alternate = s->is_less_specific || c->row->cost > s->main_cost;

    if (mta_traces_show(s->mta, s->traces, c->hop))
        return true;
    return is_alternate && mta_traces_suggest(s->mta, s->traces, c->row, to);
}

/* Keeps the better of two routes or, while there is none, the more telling reason for that. Returns
 * false if memory is short, which ends the search. */
static bool prefer(struct mta_hop_candidate *best, const struct mta_hop_candidate *c)
{
    if (c->why == MTA_ROUTE_NOMEM || (c->queue && (!best->queue || better(c, best))))
        *best = *c;
    else if (!best->queue && c->why > best->why)
        best->why = c->why;
    return c->why != MTA_ROUTE_NOMEM;
}

static struct mta_hop_candidate candidate_of(const struct search *s,
                                             const struct route_candidate *row,
                                             const struct mts_recipient *redirect)
{
    const struct mta_next_hop *hop = &s->mta->settings->next_hops[row->target];
    struct mta_hop_candidate c = {
        .row = row, .hop = hop, .why = obstacle(s->mta, hop, s->query, redirect)};

    if (c.why == MTA_ROUTE_FOUND) {
        c.queue = queue_for(s->mta, hop, s->query);
        c.why = c.queue ? MTA_ROUTE_FOUND : MTA_ROUTE_NOMEM;
    }
    if (c.queue) {
        c.activation = mta_candidate_activation(c.queue, hop);
        if (s->query->must_work && !mta_candidate_works(&c))
            c.queue->wanted = true;
    }
    if (s->query->considered)
        buf_append(s->query->considered, &c, sizeof(c));
    return c;
}

static struct mta_hop_candidate best_in_space(const struct search *s,
                                              const struct route_match *space)
{
    struct mta_hop_candidate best = {.why = MTA_ROUTE_UNKNOWN};

    for (size_t i = 0; i < space->count; i++) {
        struct mta_hop_candidate c = candidate_of(s, &space->rows[i], s->redirect);

        /* The traces are not searched for a candidate that loses anyway. */
        if (s->traces && c.queue && (!best.queue || better(&c, &best)))
            c.passed = has_passed(s, &c, NULL);
        if (!prefer(&best, &c))
            break;
    }
    return best;
}

/* ---- what is remembered for further recipients ----------------------------------------------- */

/* All candidates of an address space for a recipient that nobody has redirected, in the order in
 * which prefer() would take them. */
struct ranking {
    struct mta_hop_candidate *candidates;
    size_t count;
    size_t checked; /* candidates that drop_alike() has dealt with */
};

/* The remembered result for one address space. obstacle() depends on only two properties of a
 * recipient: whether it has a 1984 form, and who has redirected it. */
struct mta_choice {
    struct mta_choice *next;
    const struct route_candidate *rows;
    const char *exclude;
    bool must_work, has_sender, is_less_specific;
    unsigned main_cost; /* as in struct search; 0 if the traces were not searched */
    /* whether any of the connectors needs these checks */
    bool asks_for_1984, asks_for_redirections;
    struct {
        struct mta_hop_candidate best; /* used if redirections are ignored */
        bool is_known;
        struct ranking ranking; /* used if redirections count */
    } by_1984[2];               /* indexed by whether the recipient lacks a 1984 form */
};

static bool was_made_for(const struct mta_choice *c, const struct search *s)
{
    const struct mta_route_query *query = s->query;

    if (c->exclude != query->exclude || c->must_work != query->must_work)
        return false;
    if (c->main_cost != s->main_cost || c->is_less_specific != s->is_less_specific)
        return false;
    return c->has_sender == (query->sent_as != NULL);
}

/* Finds or adds what is remembered of an address space. NULL means that memory is short, and then
 * routing is only slower. */
static struct mta_choice *choice_for(const struct search *s, const struct route_match *space)
{
    const struct mta_route_query *query = s->query;
    struct mta_choice **bucket = &query->choices->buckets[space->rows->row % MTA_CHOICE_BUCKETS];
    struct mta_choice *c;

    for (c = *bucket; c; c = c->next) {
        if (c->rows == space->rows && was_made_for(c, s))
            return c;
    }
    c = arena_alloc(query->choices->arena, sizeof(*c));
    if (!c)
        return NULL;
    *c = (struct mta_choice){.next = *bucket,
                             .rows = space->rows,
                             .exclude = query->exclude,
                             .must_work = query->must_work,
                             .main_cost = s->main_cost,
                             .is_less_specific = s->is_less_specific,
                             .has_sender = query->sent_as != NULL};
    for (size_t i = 0; i < space->count; i++) {
        const struct mta_next_hop *hop = &s->mta->settings->next_hops[space->rows[i].target];

        c->asks_for_1984 |= hop->to_1984 && query->envelope;
        c->asks_for_redirections |= hop->restricted && conf_count(hop->restricted, "reject-from");
    }
    return *bucket = c;
}

static int compare_candidates(const void *x, const void *y)
{
    const struct mta_hop_candidate *a = x, *b = y;

    if (a->queue && b->queue)
        return (int)better(b, a) - (int)better(a, b);
    if (a->queue || b->queue)
        return a->queue ? -1 : 1;
    return (int)b->why - (int)a->why;
}

/* False: out of memory. */
static bool rank(const struct search *s, const struct route_match *space, struct ranking *out)
{
    struct mta_hop_candidate *candidates =
        arena_array(s->query->choices->arena, space->count, sizeof(*candidates));

    if (!candidates)
        return false;
    for (size_t i = 0; i < space->count; i++) {
        candidates[i] = candidate_of(s, &space->rows[i], NULL);
        if (candidates[i].why == MTA_ROUTE_NOMEM)
            return false;
        if (s->traces && candidates[i].queue)
            candidates[i].passed = has_passed(s, &candidates[i], NULL);
    }
    qsort(candidates, space->count, sizeof(*candidates), compare_candidates);
    *out = (struct ranking){.candidates = candidates, .count = space->count};
    return true;
}

/* The candidate at this place has rejected a recipient. The candidates right behind it that have
 * the same reject-from can never do better, and are taken out of the ranking. That pays because a
 * site tends to give all its connectors the same reject-from. */
static void drop_alike(struct ranking *r, size_t at)
{
    const struct conf_object *rejecting = r->candidates[at].hop->restricted;
    size_t end = at + 1;

    if (at < r->checked)
        return;
    while (end < r->count && r->candidates[end].hop->restricted &&
           conf_same_parties(rejecting, r->candidates[end].hop->restricted, "reject-from"))
        end++;
    r->checked = at + 1;
    if (end == r->checked)
        return;
    memmove(r->candidates + r->checked, r->candidates + end,
            (r->count - end) * sizeof(*r->candidates));
    r->count -= end - r->checked;
}

/* Asks the connectors in their order, so that as a rule only the best is asked. */
static struct mta_hop_candidate first_to_permit(const struct search *s, struct ranking *r)
{
    for (size_t i = 0; i < r->count; i++) {
        const struct mta_hop_candidate *c = &r->candidates[i];
        enum mta_permission permission = MTA_PERMITTED;

        if (!c->queue && c->why <= MTA_ROUTE_RESTRICTED)
            return (struct mta_hop_candidate){.why = i ? MTA_ROUTE_RESTRICTED : c->why};
        if (c->hop->restricted)
            permission = mta_permission_redirected(s->mta, c->hop->restricted, s->redirect);
        if (permission == MTA_PERMITTED)
            return *c;
        if (permission == MTA_PERMISSION_NOMEM)
            return (struct mta_hop_candidate){.why = MTA_ROUTE_NOMEM};
        drop_alike(r, i);
    }
    return (struct mta_hop_candidate){.why = MTA_ROUTE_RESTRICTED};
}

/* Gives the same result as best_in_space(), but compares the candidates only for the first of the
 * recipients that are alike (see struct mta_choice). */
static struct mta_hop_candidate recall_best(const struct search *s, const struct route_match *space)
{
    const struct mta_route_query *query = s->query;
    const bool is_remembered = query->choices && space->count >= MANY_CONNECTORS && !query->tried;
    struct mta_choice *c = is_remembered ? choice_for(s, space) : NULL;
    enum p1_downgrade down = P1_DOWN_OK;
    bool kind;

    if (c && c->asks_for_1984)
        down = p1_downgrade_check(query->envelope, query->recipient, NULL);
    if (!c || down == P1_DOWN_NOMEM)
        return best_in_space(s, space);
    kind = down != P1_DOWN_OK;
    if (c->asks_for_redirections && s->redirect) {
        struct ranking *r = &c->by_1984[kind].ranking;

        return r->candidates || rank(s, space, r) ? first_to_permit(s, r) : best_in_space(s, space);
    }
    if (!c->by_1984[kind].is_known)
        c->by_1984[kind].best = best_in_space(s, space);
    c->by_1984[kind].is_known = c->by_1984[kind].best.why != MTA_ROUTE_NOMEM;
    return c->by_1984[kind].best;
}

/* ---- all matching spaces --------------------------------------------------------------------- */

bool mta_has_several_routes(const struct route_matches *all)
{
    for (size_t i = 0; i < all->count; i++) {
        for (size_t k = 0; k < all->items[i].count; k++) {
            if (all->items[i].rows[k].target != all->items[0].rows[0].target)
                return true;
        }
    }
    return false;
}

static bool leads_only_back(const struct mta_settings *s, const struct route_match *space,
                            const char *from)
{
    for (size_t i = 0; i < space->count; i++) {
        if (!conf_dn_equal(s->next_hops[space->rows[i].target].dn, from))
            return false;
    }
    return true;
}

struct route_matches mta_eligible_routes(const struct mta_settings *s,
                                         const struct route_matches *all, const char *from)
{
    struct route_matches eligible = {all->items, 0};
    bool leads_onward = false;

    for (const struct route_match *space = all->items; eligible.count < all->count; space++) {
        if (leads_onward && space->group != space[-1].group)
            break;
        leads_onward = leads_onward || !leads_only_back(s, space, from);
        eligible.count++;
    }
    return eligible;
}

static struct mta_hop_candidate best_of_all(const struct search *s, const struct route_matches *all)
{
    const struct route_matches eligible =
        mta_eligible_routes(s->mta->settings, all, s->query->from);
    struct mta_hop_candidate best = {.why = MTA_ROUTE_UNKNOWN};

    for (size_t i = 0; i < eligible.count; i++) {
        struct search in_space = *s;
        struct mta_hop_candidate c;

        in_space.is_less_specific = all->items[i].group != all->items[0].group;
        c = recall_best(&in_space, &all->items[i]);
        c.group = all->items[i].group;
        if (!prefer(&best, &c))
            break;
    }
    return best;
}

/* The lowest cost among the most specific routes. */
static unsigned main_cost_of(const struct route_matches *all)
{
    unsigned cost = ROUTE_COST_MAX;

    for (size_t i = 0; i < all->count && all->items[i].group == all->items[0].group; i++) {
        if (all->items[i].count && all->items[i].rows[0].cost < cost)
            cost = all->items[i].rows[0].cost;
    }
    return cost;
}

static bool is_main_route(const struct route_matches *all, const struct mta_hop_candidate *c)
{
    return c->group == all->items[0].group && c->row->cost <= main_cost_of(all);
}

/* Some second visits are intended. A message has to enter its recipient's domain, which may have
 * several sites. Within our domain, a gateway may get its own messages back on the main route. */
static bool may_revisit(const struct route_matches *all, const struct mta_route_query *query,
                        const struct mta_hop_candidate *c)
{
    if (query->report)
        return false;
    if (c->hop->trace == MTA_TRACE_EXTERNAL)
        return c->hop->has_domain && mta_is_in_domain(query->to, &c->hop->domain);
    return is_main_route(all, c);
}

/* The traces rarely change the choice, so at first only the best candidate is checked against
 * them. */
struct mta_hop_candidate mta_best_candidate(struct mta *mta, const struct route_matches *all,
                                            const struct mta_route_query *query,
                                            struct arena *arena)
{
    struct search s = {mta, query, redirected(query), .traces = NULL};
    const struct mta_hop_candidate best = best_of_all(&s, all);
    const bool has_traces = query->report || query->envelope;
    struct mta_trace_memo memo = {.is_decoded = false};
    struct mta_traces traces;

    if (!best.queue || !has_traces || !mta_has_several_routes(all))
        return best;
    if (may_revisit(all, query, &best))
        return best;
    traces = mta_traces_of(query, &memo, arena);
    s.traces = &traces;
    s.main_cost = main_cost_of(all);
    s.is_less_specific = best.group != all->items[0].group;
    if (!has_passed(&s, &best, query->report ? NULL : query->to))
        return best;
    return best_of_all(&s, all);
}

struct mta_hop_candidate mta_best_backup(struct mta *mta, const struct route_matches *all,
                                         const struct mta_route_query *query,
                                         const struct mta_hop_candidate *failed)
{
    struct mta_route_query diverted = *query;
    const struct search s = {mta, &diverted, redirected(query), .traces = NULL};

    if (!failed->queue)
        return *failed;
    diverted.exclude = failed->hop->dn;
    return best_of_all(&s, all);
}
