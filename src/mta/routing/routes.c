/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the route of a recipient (R2.11), and explains it. */
#include "mta/routing/candidates.h"
#include "mta/routing/former_holder.h"
#include "mta/routing/question.h"
#include "mta/routing/synced_aliases.h"
#include "mta/routing/visited_hops.h"
#include "mta/work/work.h"

#include "base/units.h"
#include "mta/config/blank_admd.h"
#include "mta/routing/routes.h"
#include "mta/routing/send_back.h"
#include "mta/routing/stations.h"

enum {
    LOOKUP_ARENA = 4 * 1024 * 1024,
    DETOUR_MS = 10 * MINUTE_MS, /* Diverted mail may still come back this long after an outage. */
};

/* Finds a local recipient with the same domain, organization and units, or sets *near to NULL. */
static int find_near(const struct mta *mta, const struct or_address *to,
                     const struct conf_object **near)
{
    struct or_address filled;
    int result = mta->local.find_near(mta->local.ctx, to, near);

    if (result != X4_OK || *near)
        return result;
    result = mta_fill_blank_admd(mta->settings, to, &filled);
    return result > 0 ? mta->local.find_near(mta->local.ctx, &filled, near) : result;
}

int mta_is_unassigned(struct mta *mta, const struct or_address *to, bool *unassigned)
{
    const struct conf_object *near = NULL;
    const int error =
        conf_bool(mta->settings->server, "share-address-space") ? X4_OK : find_near(mta, to, &near);

    *unassigned = near != NULL;
    return error;
}

bool mta_is_in_domain(const struct or_address *address, const struct mts_gdi *domain)
{
    const struct or_standard_attributes *s = &address->standard;

    return or_domain_name_equal(&s->country_name, &domain->country) &&
           or_domain_name_equal(&s->private_domain_name, &domain->prmd) &&
           (domain->prmd.which ||
            or_domain_name_equal(&s->administration_domain_name, &domain->admd));
}

/* Is the address in our own domain, and in no part of it that a connector has been given? Then
 * nobody wonders why it is not routed. */
static bool is_plainly_ours(const struct mta *mta, const struct or_address *to, struct arena *arena)
{
    const struct or_standard_attributes *s = &to->standard;
    const struct or_address domain = {
        .standard = {.country_name = s->country_name,
                     .administration_domain_name = s->administration_domain_name,
                     .private_domain_name = s->private_domain_name}};
    struct route_matches of_address, of_domain;

    return mta_is_in_domain(to, &mta->settings->identity.gdi) &&
           route_match(mta->settings->routes, to, arena, &of_address) == X4_OK &&
           route_match(mta->settings->routes, &domain, arena, &of_domain) == X4_OK &&
           of_address.count <= of_domain.count;
}

#define UNKNOWN_RECIPIENT "no local recipient has this address"

const char *mta_explain_unassigned(struct mta *mta, const struct or_address *to,
                                   struct arena *arena)
{
    const struct conf_object *near = NULL;
    const char *text = NULL;
    struct arena scratch;

    arena_init(&scratch, LOOKUP_ARENA);
    if (!is_plainly_ours(mta, to, &scratch) && find_near(mta, to, &near) == X4_OK && near)
        text = arena_printf(
            arena,
            UNKNOWN_RECIPIENT
            ", and its address space is local because the %s %s "
            "has an address in it; to relay such mail, set share-address-space on the server",
            near->class_->name, conf_dn_leaf(near->dn));
    arena_free(&scratch);
    return text ? text : UNKNOWN_RECIPIENT "; check the spelling";
}

/* Finds the routes that fit the recipient. An address that has one no longer counts as unassigned,
 * and a route to a gateway may allow the message to go back. */
static int match(struct mta *mta, struct mta_route_query *query, bool *unassigned,
                 struct arena *arena, struct mta_matches *out)
{
    const int error = *unassigned ? mta_match_unassigned(mta, query->at_ms, query->to, arena, out)
                                  : mta_match_recipient(mta, query->at_ms, query->to, arena, out);
    int may_go_back;

    if (error || out->all.count == 0)
        return error;
    *unassigned = false;
    may_go_back = mta_may_send_back(mta, out, query);
    if (may_go_back < 0)
        return may_go_back;
    if (may_go_back) {
        query->from = "";
        query->choices = NULL;
    }
    return X4_OK;
}

/* If an address of our own has come over its only route, neither side has such a recipient. */
static enum mta_no_route reason_for_back(const struct mta *mta, const struct or_address *to)
{
    const struct conf_object *near = NULL;

    if (mta_is_in_domain(to, &mta->settings->identity.gdi))
        return MTA_ROUTE_NOT_HERE;
    if (find_near(mta, to, &near))
        return MTA_ROUTE_NOMEM;
    return near ? MTA_ROUTE_NOT_HERE : MTA_ROUTE_BACK;
}

static struct mta_hop_candidate choose(struct mta *mta, const struct mta_route_query *query,
                                       bool unassigned, const struct mta_matches *matches,
                                       struct arena *arena)
{
    struct mta_hop_candidate best = {.why = MTA_ROUTE_NOT_SHARED};

    if (!unassigned)
        best = mta_best_candidate(mta, &matches->all, query, arena);
    if (best.why == MTA_ROUTE_BACK)
        best.why = reason_for_back(mta, query->to);
    return best;
}

static bool has_route_over(const struct mta *mta, const struct route_matches *all, const char *dn)
{
    for (size_t i = 0; i < all->count; i++) {
        for (size_t k = 0; k < all->items[i].count; k++) {
            if (conf_dn_equal(mta->settings->next_hops[all->items[i].rows[k].target].dn, dn))
                return true;
        }
    }
    return false;
}

static struct mta_hop_candidate best_route(struct mta *mta, struct mta_route_query query)
{
    struct mta_hop_candidate best = {.why = MTA_ROUTE_UNKNOWN};
    struct mta_matches matches = {.longest = NULL};
    struct arena arena;
    bool unassigned;
    int error = mta_is_unassigned(mta, query.to, &unassigned);

    arena_init(&arena, LOOKUP_ARENA);
    if (!error)
        error = match(mta, &query, &unassigned, &arena, &matches);
    if (error == X4_ENOMEM && !arena.full)
        best.why = MTA_ROUTE_NOMEM;
    else if (!error)
        best = choose(mta, &query, unassigned, &matches, &arena);
    /* An alias serves addresses that have no route. It is not a backup for a failed route. */
    if (!best.queue && (error || !has_route_over(mta, &matches.all, query.exclude))) {
        arena_reset(&arena);
        mta_route_by_synced_alias(mta, &query, &arena, &best);
    }
    arena_free(&arena);
    return best;
}

static struct mta_route route_of(const struct mta_hop_candidate *c)
{
    return (struct mta_route){.queue = c->queue,
                              .why = c->why,
                              .to_1984 = c->queue && c->hop->to_1984,
                              .trace = c->queue ? c->hop->trace : MTA_TRACE_EXTERNAL};
}

struct mta_route mta_find_route(struct mta *mta, const struct mta_route_query *query)
{
    const struct mta_hop_candidate best = best_route(mta, *query);

    return route_of(&best);
}

/* An object that has no other way than to where it has been, such as a second site of a domain, may
 * use any connector that leads there. */
static bool waits_to_go_back(const struct mta *mta, const struct mta_route_query *query)
{
    struct mta_trace_memo memo = {.is_decoded = false};
    struct mta_traces traces;
    struct mta_next_hop hop;
    struct arena arena;
    bool back;

    arena_init(&arena, LOOKUP_ARENA);
    traces = mta_traces_of(query, &memo, &arena);
    back = mta_describe_next_hop(mta, query->exclude, &hop) && mta_traces_show(mta, &traces, &hop);
    arena_free(&arena);
    return back;
}

struct mta_route mta_find_working_route(struct mta *mta, const struct mta_route_query *query)
{
    struct mta_route_query working = *query;
    struct mta_hop_candidate best;
    struct mta_route route;
    bool is_usable;

    working.must_work = true;
    best = best_route(mta, working);
    route = route_of(&best);
    is_usable = mta_candidate_works(&best) ||
                (query->accepts_probation && mta_candidate_is_on_probation(&best));
    if (!is_usable || (best.passed && !waits_to_go_back(mta, query)))
        route.queue = NULL;
    return route;
}

static bool has_had_outage(const struct mta *mta, const struct mta_queue *q)
{
    const int64_t diverted_at = q->rerouting.began_at;

    if (q->open_retry || mta_queue_activation(q) != MTA_ACTIVE)
        return true;
    if (diverted_at && mta_now(mta) < diverted_at + DETOUR_MS)
        return true;
    return mta_wall(mta) < q->alternate.stuck_ms + DETOUR_MS;
}

static bool any_has_had_outage(struct mta *mta, const struct route_matches *all)
{
    for (size_t i = 0; i < all->count && all->items[i].group == all->items[0].group; i++) {
        for (size_t k = 0; k < all->items[i].count; k++) {
            const uint32_t target = all->items[i].rows[k].target;
            const struct mta_queue *q = mta_find_queue(mta, mta->settings->next_hops[target].dn);

            if (q && has_had_outage(mta, q))
                return true;
        }
    }
    return false;
}

bool mta_may_have_diverted(struct mta *mta, const struct or_address *to)
{
    struct mta_matches matches;
    struct arena arena;
    bool may_have;

    arena_init(&arena, LOOKUP_ARENA);
    may_have = mta_match_recipient(mta, MTA_CURRENT_EDITION, to, &arena, &matches) == X4_OK &&
               mta_has_several_routes(&matches.all) && any_has_had_outage(mta, &matches.all);
    arena_free(&arena);
    return may_have;
}

const char *mta_suppose_route(struct mta *mta, const struct mta_route_query *query)
{
    static struct mta_queue idle; /* it is only read, and outlasts the choices that name it */
    struct mta_route_query supposed = *query;
    struct mta_hop_candidate best;

    supposed.stand_in = &idle;
    best = best_route(mta, supposed);
    return best.queue ? best.hop->dn : NULL;
}

struct mta_route_query mta_route_query_for(struct mta_work *w, uint32_t recipient,
                                           const char *exclude)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu) ? mta_work_abridged(w) : NULL;
    struct mta_route_query query = {
        .from = mta_current_source(w), .exclude = exclude, .envelope = env};

    if (!env) {
        query.to = &w->apdu.report.envelope.destination.address;
        query.report = &w->apdu.report;
        return query;
    }
    query.to = &BER_ITEM(env->recipients, struct mts_recipient, recipient)->name.address;
    query.content_len = mta_work_length(w);
    query.recipient = recipient;
    query.sent_as = env;
    query.borrowed = (unsigned)w->next_history.borrowed;
    query.redirectors = w->routing.redirectors;
    query.choices = &w->routing.choices;
    w->routing.choices.arena = w->arena;
    return query;
}

struct mta_route mta_route_recipient(struct mta_work *w, uint32_t recipient, const char *exclude)
{
    const struct mta_route_query query = mta_route_query_for(w, recipient, exclude);
    const struct mta_route choice = mta_find_route(w->mta, &query);

    if (!choice.queue && choice.why == MTA_ROUTE_NOMEM)
        w->error = X4_ENOMEM;
    return choice;
}

struct mta_route mta_route_address(struct mta_work *w, const struct or_address *to)
{
    const struct mta_route_query query = {
        .to = to, .from = "", .exclude = "", .choices = &w->routing.choices};

    w->routing.choices.arena = w->arena;
    return mta_find_route(w->mta, &query);
}

struct mta_route mta_route_over(struct mta_work *w, uint32_t recipient, const char *dn)
{
    const struct mta_route_query query = mta_route_query_for(w, recipient, "");
    struct mta_next_hop hop;
    struct mta_hop_candidate c = {.hop = &hop, .why = MTA_ROUTE_UNKNOWN};

    if (mta_describe_next_hop(w->mta, dn, &hop))
        c.why = mta_candidate_obstacle(w->mta, &hop, &query);
    if (c.why == MTA_ROUTE_FOUND)
        c.queue = mta_find_queue(w->mta, dn);
    return route_of(&c);
}

/* The state of a connector as text. */
static const char *explain_state(const struct mta_hop_candidate *c, int64_t now_ms,
                                 struct arena *arena)
{
    static const char *const states[] = {[MTA_ACTIVE] = "",
                                         [MTA_PAUSED] = "; paused",
                                         [MTA_LATER] = "; outside its scheduled hours",
                                         [MTA_WHEN_CALLED] = "; waiting for the peer to connect",
                                         [MTA_NEVER] = "; closed by an operator"};
    const int64_t ms = c->queue->flows[MTA_WAY_OUT].flow.succeeded_ms;
    const char *age =
        arena_printf(arena, "; last success %d min ago", (int)((now_ms - ms) / MINUTE_MS));

    if (mta_candidate_works(c) && c->hop->keeps_order && age)
        return ms ? age : "; not tried yet";
    if (mta_candidate_is_on_probation(c) && c->queue->is_gateway_on_probation)
        return "; avoided, because its gateway reports a stalled or failing link";
    if (mta_candidate_is_on_probation(c))
        return "; on probation after repeated failures";
    return c->activation == MTA_ACTIVE && c->queue->open_retry
               ? "; waiting to retry after a connection failure"
               : states[c->activation];
}

static const char *explain_obstacle(enum mta_no_route why)
{
    switch (why) {
    case MTA_ROUTE_NOT_SHARED:
        return UNKNOWN_RECIPIENT ", and relaying it requires share-address-space";
    case MTA_ROUTE_NOT_HERE:
        return "no such local mailbox, and the route leads back to the sending MTA";
    case MTA_ROUTE_BACK: return "the route leads back to the sending MTA";
    case MTA_ROUTE_RESTRICTED: return "the sender is not in accept-from, or is in reject-from";
    case MTA_ROUTE_TOO_LONG: return "the message exceeds message-size-limit";
    case MTA_ROUTE_1984:
        return "the connector uses 1984 P1, which cannot carry one of the addresses";
    case MTA_ROUTE_LABEL: return "the connector would drop the security label";
    default: return "no address space matches";
    }
}

/* The criterion of mta_best_candidate() by which it lost. */
static const char *explain_loss(const struct mta_hop_candidate *c,
                                const struct mta_hop_candidate *best)
{
    if (c->row->group != best->group)
        return "less specific";
    if (c->activation != best->activation ||
        mta_queue_link_state(c->queue) != mta_queue_link_state(best->queue))
        return "not currently sending";
    if (c->row->cost != best->row->cost)
        return "higher cost";
    if (mta_is_by_letters(c->row) != mta_is_by_letters(best->row))
        return "AFTN routes take precedence over address spaces";
    if (c->hop->to_1984 != best->hop->to_1984)
        return "supports only 1984 P1";
    if (c->hop->keeps_order && best->hop->keeps_order)
        return "both connectors have keep-order set, so the first is used for all mail";
    return "equal preference: the shorter queue is chosen";
}

struct explaining {
    struct mta *mta;
    struct arena *arena;
    struct mta_route_query query;
    struct route_matches eligible; /* see mta_eligible_routes() */
    struct mta_hop_candidate best;
    struct mta_hop_candidate backup; /* would replace `best` in an outage */
    bool unassigned;
};

/* Returns NULL if the mail may use the connector. */
static const char *explain_ineligible(const struct explaining *e, const struct mta_next_hop *hop)
{
    if (has_route_over(e->mta, &e->eligible, hop->dn))
        return NULL;
    return "less specific, so it is not a backup route";
}

static bool is_backup(const struct explaining *e, const struct mta_hop_candidate *c)
{
    if (!e->backup.queue || c->hop == e->best.hop || c->hop->closed)
        return false;
    return c->row->group == e->backup.group;
}

static const char *explain_no_route(const struct explaining *e, enum mta_no_route why)
{
    return why == MTA_ROUTE_NOT_SHARED ? mta_explain_unassigned(e->mta, e->query.to, e->arena)
                                       : explain_obstacle(why);
}

static void explain_row(const struct explaining *e, const struct route_reason *r,
                        struct mta_route_explained *out)
{
    struct mta_hop_candidate c = {.row = &r->row,
                                  .hop = &e->mta->settings->next_hops[r->row.target]};
    struct mta_candidate *shown = &out->candidate[out->count++];
    const char *forbidden = explain_ineligible(e, c.hop);

    c.queue = mta_find_queue(e->mta, c.hop->dn);
    c.why = e->unassigned ? MTA_ROUTE_NOT_SHARED : mta_candidate_obstacle(e->mta, c.hop, &e->query);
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
        shown->why = explain_no_route(e, c.why);
    if (shown->usable && forbidden && !e->best.queue) {
        shown->usable = false;
        shown->why = forbidden;
    }
    if (!shown->usable || !c.queue || !e->best.queue)
        return;
    c.activation = mta_candidate_activation(c.queue, c.hop);
    shown->why =
        arena_printf(e->arena, "%s%s", r->text, explain_state(&c, mta_wall(e->mta), e->arena));
    if (c.queue == e->best.queue)
        out->is_sending = mta_candidate_works(&c);
    if (out->mailbox)
        shown->passed_over = "the address belongs to a local mailbox";
    else if (c.queue == e->best.queue)
        out->chosen = (int)out->count - 1;
    else
        shown->passed_over = forbidden ? forbidden : explain_loss(&c, &e->best);
    shown->is_backup = !forbidden && is_backup(e, &c);
}

/* Of more rows than there is room for, the chosen one takes the last place. */
static int explain_rows(const struct explaining *e, struct mta_route_explained *out)
{
    struct route_explanation all;
    const int error = route_explain(e->mta->settings->routes, e->query.to, e->arena, &all);

    for (size_t i = 0; !error && i < all.count; i++) {
        if (out->count == MTA_CANDIDATES && e->best.queue && !out->mailbox &&
            all.items[i].row.row == e->best.row->row)
            out->count--;
        if (out->count < MTA_CANDIDATES)
            explain_row(e, &all.items[i], out);
    }
    return error;
}

static bool is_shown(const struct mta_route_explained *out, const char *connector)
{
    for (size_t i = 0; i < out->count; i++)
        if (out->candidate[i].connector == connector)
            return true;
    return false;
}

/* For an AFTN address, each connector that fits is shown once, with its best row. */
static void explain_with_letters(const struct explaining *e, const struct mta_matches *m,
                                 const struct route_match *routes, struct mta_route_explained *out)
{
    const struct mta_settings *s = e->mta->settings;
    const int64_t at_ms = e->query.at_ms ? e->query.at_ms : mta_wall(e->mta);
    const struct conf_object *edition = mta_letter_table(s, at_ms)->edition;

    for (size_t i = 0; i < routes->count; i++) {
        const struct route_candidate *row = &routes->rows[i];
        const struct mta_next_hop *hop = &s->next_hops[row->target];
        const bool is_imported = edition && row->row >= MTA_ROWS_IMPORTED;
        struct route_reason r = {ROUTE_CANDIDATE, *row,
                                 .text = "the O/R address is in this address space",
                                 .attribute = ""};

        if (hop == e->best.hop ? row != e->best.row
                               : is_shown(out, hop->dn) || out->count + 1 >= MTA_CANDIDATES)
            continue;
        r.row.group = routes->group;
        if (mta_is_by_letters(row))
            r.text =
                arena_printf(e->arena, "%s begins with %.*s%s%s", m->letters, SLICE_ARG(row->space),
                             is_imported ? ", a route from table edition " : "",
                             is_imported ? conf_dn_leaf(edition->dn) : "");
        explain_row(e, &r, out);
        if (mta_is_by_letters(row))
            out->candidate[out->count - 1].routed_by = is_imported ? edition->dn : hop->dn;
    }
}

static int explain_synced_alias(const struct explaining *e, struct mta_route_explained *out)
{
    out->chosen = (int)out->count++;
    out->candidate[0] = (struct mta_candidate){
        .connector = e->best.hop->dn,
        .space = arena_str(e->arena, e->best.row->space),
        .cost = (int)e->best.row->cost,
        .matched = true,
        .usable = true,
        .attribute = "",
        .why = "an alias from the LDAP sync gives this person an Internet address"};
    return out->candidate[0].space ? X4_OK : X4_ENOMEM;
}

static void explain_outage(struct explaining *e, struct mta_route_explained *out)
{
    e->backup = mta_best_backup(e->mta, &e->eligible, &e->query, &e->best);
    out->has_backups_marked = true;
    if (mta_candidate_works(&e->backup))
        out->working_backup = e->backup.hop->dn;
}

int mta_route_explain(struct mta *mta, const struct mta_route_question *q, struct arena *arena,
                      struct mta_route_explained *out)
{
    struct explaining e = {.mta = mta, .arena = arena};
    struct mta_question_mail mail;
    const struct conf_object *mailbox;
    struct mta_matches matching;
    int error = mta_find_mailbox(mta, q->to, &mailbox);

    mta_question_mail(q, &mail);
    e.query = mail.query;
    *out = (struct mta_route_explained){.chosen = -1};
    if (!error && !mailbox)
        error = mta_is_unassigned(mta, q->to, &e.unassigned);
    if (!error)
        error = match(mta, &e.query, &e.unassigned, arena, &matching);
    if (error)
        return error;
    e.best = choose(mta, &e.query, e.unassigned, &matching, arena);
    if (mailbox)
        out->mailbox = mailbox->dn;
    else if (mta_route_by_synced_alias(mta, &e.query, arena, &e.best) && e.best.queue)
        return explain_synced_alias(&e, out);
    else if (!e.best.queue)
        out->no_route = explain_no_route(&e, e.best.why);
    out->is_unknown = out->no_route && e.best.why <= MTA_ROUTE_BACK;
    out->needs_1988 = out->no_route && e.best.why == MTA_ROUTE_1984;
    if (e.best.why == MTA_ROUTE_NOMEM)
        return X4_ENOMEM;
    e.eligible = mta_eligible_routes(mta->settings, &matching.all, e.query.from);
    if (!q->is_brief && e.best.queue && !mailbox)
        explain_outage(&e, out);
    if (!q->is_brief && (e.unassigned || (!matching.longest && !matching.is_narrowed)))
        return explain_rows(&e, out);
    for (size_t i = 0; !q->is_brief && i < matching.all.count; i++)
        explain_with_letters(&e, &matching, &matching.all.items[i], out);
    if (q->is_brief && e.best.queue && !mailbox) {
        out->chosen = (int)out->count++;
        out->candidate[0] = (struct mta_candidate){.connector = e.best.hop->dn,
                                                   .cost = (int)e.best.row->cost,
                                                   .matched = true,
                                                   .usable = true};
    }
    return X4_OK;
}
