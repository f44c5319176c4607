/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses among matching routes (R2.11). */
#include "mta/restrict.h"
#include "mta/work.h"

#include "base/error.h"
#include "base/limits.h"
#include "mta/cluster.h"
#include "p1/p1_out.h"

enum {
    LOOKUP_ARENA = 4 * 1024 * 1024,
    CROWD = 4, /* connectors of one address space, from which on a choice is worth remembering */
};

/* A matching route with the properties that decide. */
struct candidate {
    struct mta_queue *queue; /* NULL: there is none, */
    enum mta_no_route why;   /* for this reason */
    const struct route_candidate *row;
    unsigned group; /* of equally specific address spaces */
    const struct mta_next_hop *hop;
    enum mta_activation activation;
    bool passed; /* the report has been there */
};

static bool works_at_present(const struct candidate *c)
{
    return c->queue && c->activation == MTA_ACTIVE && !c->queue->open_retry;
}

/* Compares candidates with equally specific address spaces, as Exchange does: first by activation,
 * then whether the last open failed, then by cost, then 1988 before 1984 (R9.4), then by length of
 * the queue. But a report rather waits than goes round, where it would be dropped and nobody told
 * (R4.8d). */
static bool better(const struct candidate *a, const struct candidate *b)
{
    if (a->passed != b->passed)
        return b->passed;
    if (a->activation != b->activation)
        return a->activation < b->activation;
    if (a->queue->open_retry != b->queue->open_retry)
        return b->queue->open_retry;
    if (a->row->cost != b->row->cost)
        return a->row->cost < b->row->cost;
    if (a->hop->to_1984 != b->hop->to_1984)
        return !a->hop->to_1984;
    if (mta_queue_length(a->queue) != mta_queue_length(b->queue))
        return mta_queue_length(a->queue) < mta_queue_length(b->queue);
    return a->row->row < b->row->row;
}

/* Before the connector has started, only the configuration is known. */
static enum mta_activation activation_of(const struct mta_queue *q, const struct mta_next_hop *t)
{
    if (t->closed)
        return MTA_NEVER;
    return mta_queue_activation(q);
}

/* Why this next hop cannot take it; MTA_ROUTE_FOUND: it can. */
static enum mta_no_route obstacle(struct mta *mta, const struct mta_next_hop *hop,
                                  const struct mta_route_query *query)
{
    enum mta_permission permission =
        hop->restricted && query->sent_as
            ? mta_permission_to_leave(mta, hop->restricted, query->sent_as, query->recipient)
            : MTA_PERMITTED;

    if (hop->restricted && permission == MTA_PERMITTED)
        permission = mta_permission_handed_on(mta, hop->restricted, query->handed_on);
    if (conf_dn_equal(hop->dn, query->exclude))
        return MTA_ROUTE_UNKNOWN;
    if (conf_dn_equal(hop->dn, query->from))
        return MTA_ROUTE_BACK;
    if (permission != MTA_PERMITTED)
        return permission == MTA_PERMISSION_NOMEM ? MTA_ROUTE_NOMEM : MTA_ROUTE_RESTRICTED;
    if (hop->size_limit && query->content_len > hop->size_limit)
        return MTA_ROUTE_TOO_LONG;
    if (!hop->to_1984 || !query->envelope)
        return MTA_ROUTE_FOUND;
    switch (p1_downgrade_check(query->envelope, query->recipient, NULL)) {
    case P1_DOWN_OK: return MTA_ROUTE_FOUND;
    case P1_DOWN_NOMEM: return MTA_ROUTE_NOMEM;
    default: return MTA_ROUTE_1984;
    }
}

static struct mta_queue *queue_for(struct mta *mta, const struct mta_next_hop *hop,
                                   const struct mta_route_query *query)
{
    struct mta_queue *q;

    if (!query->stand_in)
        return mta_queue_of(mta, hop->dn);
    q = mta_find_queue(mta, hop->dn);
    return q && (hop->closed || activation_of(q, hop) != MTA_NEVER) ? q : query->stand_in;
}

/* Do the traces of a report show this next hop? One in our domain is known by its name, another one
 * by the domain that the operator has given. If the internal trace cannot be read, it shows nobody.
 */
static bool has_passed(const struct mta *mta, const struct mts_report *report,
                       const struct mta_next_hop *hop, struct arena *arena)
{
    const bool elsewhere = hop->trace == MTA_TRACE_EXTERNAL;
    struct mts_identity next = {.gdi = elsewhere ? hop->domain : mta->settings->identity.gdi};
    struct mts_loop_limits limits = mts_loop_defaults;
    struct ber_list internal = {.count = 0};
    enum mts_loop loop;
    int error = X4_OK;

    if (elsewhere ? !hop->has_domain : !hop->mta_name)
        return false;
    if (!elsewhere) {
        next.mta_name = slice_str(hop->mta_name);
        internal = mts_internal_trace(&report->envelope.extensions, arena, &error);
    }
    limits.reroutes = 0; /* other MTAs need not allow for them */
    loop = mts_loop_check(&next, &report->envelope.trace, error ? NULL : &internal, elsewhere,
                          &limits);
    return loop == MTS_LOOP_EXTERNAL || loop == MTS_LOOP_INTERNAL;
}

/* The search for one recipient. */
struct search {
    struct mta *mta;
    const struct mta_route_query *query;
    struct arena *arena;
    bool has_alternatives; /* more than one connector matches; only set for a report */
};

/* Keeps the better route, or else the weightier reason. False: out of memory, which ends the
 * search. */
static bool prefer(struct candidate *best, const struct candidate *c)
{
    if (c->why == MTA_ROUTE_NOMEM || (c->queue && (!best->queue || better(c, best))))
        *best = *c;
    else if (!best->queue && c->why > best->why)
        best->why = c->why;
    return c->why != MTA_ROUTE_NOMEM;
}

static struct candidate best_in_space(const struct search *s, const struct route_match *space)
{
    const struct mta_route_query *query = s->query;
    struct candidate best = {.why = MTA_ROUTE_UNKNOWN};

    for (size_t i = 0; i < space->count; i++) {
        const struct mta_next_hop *hop = &s->mta->settings->next_hops[space->rows[i].target];
        struct candidate c = {.row = &space->rows[i], .hop = hop};

        c.why = obstacle(s->mta, hop, query);
        if (c.why == MTA_ROUTE_FOUND) {
            c.queue = queue_for(s->mta, hop, query);
            c.why = c.queue ? MTA_ROUTE_FOUND : MTA_ROUTE_NOMEM;
        }
        if (c.queue) {
            c.activation = activation_of(c.queue, hop);
            c.passed = s->has_alternatives && has_passed(s->mta, query->report, hop, s->arena);
            if (query->must_work && !works_at_present(&c))
                c.queue->wanted = true;
        }
        if (!prefer(&best, &c))
            break;
    }
    return best;
}

/* What has come of one address space. obstacle() asks only two things about a recipient: whether it
 * has a 1984 form, and who has redirected it. */
struct mta_choice {
    struct mta_choice *next;
    const struct route_candidate *rows;
    const char *exclude;
    bool must_work;
    bool asks_for_1984, asks_for_redirections; /* one of its connectors does */
    struct candidate best[2];                  /* by whether the recipient lacks a 1984 form */
    bool is_known[2];
};

/* NULL: out of memory, and then it is only slower. */
static struct mta_choice *choice_for(const struct search *s, const struct route_match *space)
{
    const struct mta_route_query *query = s->query;
    struct mta_choice **bucket = &query->choices->buckets[space->rows->row % MTA_CHOICE_BUCKETS];
    struct mta_choice *c;

    for (c = *bucket; c; c = c->next) {
        if (c->rows == space->rows && c->exclude == query->exclude &&
            c->must_work == query->must_work)
            return c;
    }
    c = arena_alloc(query->choices->arena, sizeof(*c));
    if (!c)
        return NULL;
    *c = (struct mta_choice){.next = *bucket,
                             .rows = space->rows,
                             .exclude = query->exclude,
                             .must_work = query->must_work};
    for (size_t i = 0; i < space->count; i++) {
        const struct mta_next_hop *hop = &s->mta->settings->next_hops[space->rows[i].target];

        c->asks_for_1984 |= hop->to_1984 && query->envelope;
        c->asks_for_redirections |= hop->restricted && conf_count(hop->restricted, "reject-from");
    }
    return *bucket = c;
}

static bool was_redirected(const struct mta_route_query *query)
{
    return query->sent_as && mts_extension_find(&BER_ITEM(query->sent_as->recipients,
                                                          struct mts_recipient, query->recipient)
                                                     ->extensions,
                                                MTS_EXT_REDIRECTION_HISTORY);
}

/* The same as best_in_space(), which it calls only for the first recipient of a kind. */
static struct candidate recall_best(const struct search *s, const struct route_match *space)
{
    const struct mta_route_query *query = s->query;
    struct mta_choice *c = query->choices && space->count >= CROWD ? choice_for(s, space) : NULL;
    enum p1_downgrade down = P1_DOWN_OK;
    bool lacks_1984;

    if (c && c->asks_for_1984)
        down = p1_downgrade_check(query->envelope, query->recipient, NULL);
    if (!c || down == P1_DOWN_NOMEM || (c->asks_for_redirections && was_redirected(query)))
        return best_in_space(s, space);
    lacks_1984 = down != P1_DOWN_OK;
    if (!c->is_known[lacks_1984])
        c->best[lacks_1984] = best_in_space(s, space);
    c->is_known[lacks_1984] = c->best[lacks_1984].why != MTA_ROUTE_NOMEM;
    return c->best[lacks_1984];
}

static bool has_several_targets(const struct route_matches *all)
{
    for (size_t i = 0; i < all->count; i++) {
        for (size_t k = 0; k < all->items[i].count; k++) {
            if (all->items[i].rows[k].target != all->items[0].rows[0].target)
                return true;
        }
    }
    return false;
}

static struct candidate best_of(struct mta *mta, const struct route_matches *all,
                                const struct mta_route_query *query, struct arena *arena)
{
    const struct search s = {mta, query, arena, query->report && has_several_targets(all)};
    struct candidate best = {.why = MTA_ROUTE_UNKNOWN};

    for (size_t i = 0; i < all->count; i++) {
        struct candidate c;

        if (best.queue && all->items[i].group != best.group)
            break; /* less specific */
        c = recall_best(&s, &all->items[i]);
        c.group = all->items[i].group;
        if (!prefer(&best, &c))
            break;
    }
    return best;
}

/* Does an address belong to our own mailboxes' address space without being a mailbox? Unless that
 * space is shared with other systems (share-address-space), no connector may take it: one with a
 * wide address space would cause a loop. */
static int is_unassigned(struct mta *mta, const struct or_address *to, bool *unassigned)
{
    *unassigned = false;
    if (conf_bool(mta->settings->server, "share-address-space"))
        return X4_OK;
    return mta->local.is_near(mta->local.ctx, to, unassigned);
}

static struct candidate best_route(struct mta *mta, const struct mta_route_query *query)
{
    struct candidate best = {.why = MTA_ROUTE_UNKNOWN};
    struct route_matches all = {.count = 0};
    struct arena arena;
    bool unassigned;
    int error = is_unassigned(mta, query->to, &unassigned);

    arena_init(&arena, LOOKUP_ARENA);
    if (!error && !unassigned)
        error = route_match(mta->settings->routes, query->to, &arena, &all);
    if (error == X4_ENOMEM && !arena.full)
        best.why = MTA_ROUTE_NOMEM;
    else if (!error)
        best = unassigned ? (struct candidate){.why = MTA_ROUTE_NOT_SHARED}
                          : best_of(mta, &all, query, &arena);
    arena_free(&arena);
    return best;
}

static struct mta_route route_of(const struct candidate *c)
{
    return (struct mta_route){.queue = c->queue,
                              .why = c->why,
                              .to_1984 = c->queue && c->hop->to_1984,
                              .trace = c->queue ? c->hop->trace : MTA_TRACE_EXTERNAL};
}

struct mta_route mta_find_route(struct mta *mta, const struct mta_route_query *query)
{
    const struct candidate best = best_route(mta, query);

    return route_of(&best);
}

/* A report that has no other way than to where it has been, such as a second site of a domain, may
 * use any connector that leads there. */
static bool waits_to_go_back(const struct mta *mta, const struct mta_route_query *query)
{
    struct mta_next_hop hop;
    struct arena arena;
    bool back;

    arena_init(&arena, LOOKUP_ARENA);
    back = mta_describe_next_hop(mta, query->exclude, &hop) &&
           has_passed(mta, query->report, &hop, &arena);
    arena_free(&arena);
    return back;
}

struct mta_route mta_find_working_route(struct mta *mta, const struct mta_route_query *query)
{
    struct mta_route_query working = *query;
    struct candidate best;
    struct mta_route route;

    working.must_work = true;
    best = best_route(mta, &working);
    route = route_of(&best);
    if (!works_at_present(&best) || (best.passed && !waits_to_go_back(mta, query)))
        route.queue = NULL;
    return route;
}

const char *mta_suppose_route(struct mta *mta, const struct mta_route_query *query)
{
    static struct mta_queue idle; /* it is only read, and outlasts the choices that name it */
    struct mta_route_query supposed = *query;
    struct candidate best;

    supposed.stand_in = &idle;
    best = best_route(mta, &supposed);
    return best.queue ? best.hop->dn : NULL;
}

struct mta_route_query mta_work_route_query(struct mta_work *w, uint32_t recipient,
                                            const char *exclude)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu) ? mta_work_abridged(w) : NULL;
    struct mta_route_query query = {.from = w->source, .exclude = exclude, .envelope = env};

    if (!env) {
        query.to = &w->apdu.report.envelope.destination.address;
        query.report = &w->apdu.report;
        return query;
    }
    query.to = &BER_ITEM(env->recipients, struct mts_recipient, recipient)->name.address;
    query.content_len = mta_work_length(w);
    query.recipient = recipient;
    query.sent_as = env;
    query.handed_on = w->handed_on;
    query.choices = &w->choices;
    w->choices.arena = w->arena;
    return query;
}

struct mta_route mta_work_find_route(struct mta_work *w, uint32_t recipient, const char *exclude)
{
    const struct mta_route_query query = mta_work_route_query(w, recipient, exclude);
    const struct mta_route choice = mta_find_route(w->mta, &query);

    if (!choice.queue && choice.why == MTA_ROUTE_NOMEM)
        w->error = X4_ENOMEM;
    return choice;
}

struct mta_route mta_work_route_over(struct mta_work *w, uint32_t recipient, const char *dn)
{
    const struct mta_route_query query = mta_work_route_query(w, recipient, "");
    struct mta_next_hop hop;
    struct candidate c = {.hop = &hop, .why = MTA_ROUTE_UNKNOWN};

    if (mta_describe_next_hop(w->mta, dn, &hop))
        c.why = obstacle(w->mta, &hop, &query);
    if (c.why == MTA_ROUTE_FOUND)
        c.queue = mta_find_queue(w->mta, dn);
    return route_of(&c);
}

const void *mta_work_mailbox(struct mta_work *w, const struct or_address *address)
{
    const void *mailbox;
    int error = w->mta->local.find(w->mta->local.ctx, address, &mailbox);

    if (error)
        w->error = error;
    return mailbox;
}

/* The state of a connector as text. */
static const char *explain_state(const struct mta_queue *q, const struct mta_next_hop *t)
{
    static const char *const states[] = {[MTA_ACTIVE] = "",
                                         [MTA_PAUSED] = "; paused",
                                         [MTA_LATER] = "; closed at this time of the week",
                                         [MTA_WHEN_CALLED] = "; waits until the peer calls",
                                         [MTA_NEVER] = "; closed by an operator"};
    const enum mta_activation activation = activation_of(q, t);

    return activation == MTA_ACTIVE && q->open_retry ? "; waits after a failed open"
                                                     : states[activation];
}

static const char *explain_obstacle(enum mta_no_route why)
{
    switch (why) {
    case MTA_ROUTE_NOT_SHARED: return "no such mailbox, and share-address-space is false";
    case MTA_ROUTE_BACK: return "the message would go back to where it came from";
    case MTA_ROUTE_RESTRICTED: return "the sender is not in accept-from, or is in reject-from";
    case MTA_ROUTE_TOO_LONG: return "the message is longer than message-size-limit";
    default: return "no address space matches";
    }
}

/* The criterion of best_of() and better() by which it lost. */
static const char *explain_loss(const struct candidate *c, const struct candidate *best)
{
    if (c->row->group != best->group)
        return "less specific";
    if (c->activation != best->activation || c->queue->open_retry != best->queue->open_retry)
        return "does not send at present";
    if (c->row->cost != best->row->cost)
        return "costs more";
    if (c->hop->to_1984 != best->hop->to_1984)
        return "speaks 1984 P1";
    return "as good: the shorter queue is chosen";
}

struct explaining {
    struct mta *mta;
    struct arena *arena;
    struct mta_route_query query;
    struct candidate best;
    bool unassigned;
};

static void explain_row(const struct explaining *e, const struct route_reason *r,
                        struct mta_route_explained *out)
{
    struct candidate c = {.row = &r->row, .hop = &e->mta->settings->next_hops[r->row.target]};
    struct mta_candidate *shown = &out->candidate[out->count++];

    c.queue = mta_find_queue(e->mta, c.hop->dn);
    c.why = e->unassigned ? MTA_ROUTE_NOT_SHARED : obstacle(e->mta, c.hop, &e->query);
    *shown = (struct mta_candidate){
        .connector = c.hop->dn,
        .space = arena_str(e->arena, r->row.space),
        .cost = (int)r->row.cost,
        .matched = r->verdict != ROUTE_REJECTED,
        .usable = r->verdict == ROUTE_CANDIDATE && c.why == MTA_ROUTE_FOUND,
        .attribute = r->attribute,
        .why = r->text,
    };
    if (shown->matched && c.why != MTA_ROUTE_FOUND)
        shown->why = explain_obstacle(c.why);
    if (!shown->usable || !c.queue || !e->best.queue)
        return;
    c.activation = activation_of(c.queue, c.hop);
    shown->why = arena_printf(e->arena, "%s%s", r->text, explain_state(c.queue, c.hop));
    if (out->mailbox)
        shown->passed_over = "a mailbox has the address";
    else if (c.queue == e->best.queue)
        out->chosen = (int)out->count - 1;
    else
        shown->passed_over = explain_loss(&c, &e->best);
}

int mta_route_explain(struct mta *mta, const struct mta_route_question *q, struct arena *arena,
                      struct mta_route_explained *out)
{
    struct explaining e = {
        .mta = mta,
        .arena = arena,
        .query = {.to = q->to,
                  .from = q->from ? q->from : "",
                  .exclude = "",
                  .sent_as = q->sent_as,
                  .content_len = q->content_len},
    };
    const void *mailbox;
    struct route_matches matching;
    struct route_explanation all;
    int error = mta->local.find(mta->local.ctx, q->to, &mailbox);

    *out = (struct mta_route_explained){.chosen = -1};
    if (!error && !mailbox)
        error = is_unassigned(mta, q->to, &e.unassigned);
    if (!error)
        error = route_match(mta->settings->routes, q->to, arena, &matching);
    if (!error)
        error = route_explain(mta->settings->routes, q->to, arena, &all);
    if (error)
        return error;
    e.best = e.unassigned ? (struct candidate){.why = MTA_ROUTE_NOT_SHARED}
                          : best_of(mta, &matching, &e.query, arena);
    if (mailbox)
        out->mailbox = mta->local.dn(mta->local.ctx, mailbox);
    else if (!e.best.queue)
        out->no_route = explain_obstacle(e.best.why);
    out->is_unknown = out->no_route && e.best.why <= MTA_ROUTE_BACK;
    for (size_t i = 0; i < all.count && out->count < MTA_CANDIDATES; i++)
        explain_row(&e, &all.items[i], out);
    return e.best.why == MTA_ROUTE_NOMEM ? X4_ENOMEM : X4_OK;
}
