/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the route of a recipient (R2.11). */
#include "mta/routing/candidates.h"
#include "mta/routing/former_holder.h"
#include "mta/routing/route_search.h"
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
            MTA_UNKNOWN_RECIPIENT
            ", and its address space is local because the %s %s "
            "has an address in it; to relay such mail, set share-address-space on the server",
            near->class_->name, conf_dn_leaf(near->dn));
    arena_free(&scratch);
    return text ? text : MTA_UNKNOWN_RECIPIENT "; check the spelling";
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

int mta_search_routes(struct mta *mta, struct mta_route_search *s, struct arena *arena)
{
    const int error = match(mta, &s->query, &s->is_unassigned, arena, &s->matches);

    if (error)
        return error;
    s->best = (struct mta_hop_candidate){.why = MTA_ROUTE_NOT_SHARED};
    if (!s->is_unassigned)
        s->best = mta_best_candidate(mta, &s->matches.all, &s->query, arena);
    if (s->best.why == MTA_ROUTE_BACK)
        s->best.why = reason_for_back(mta, s->query.to);
    return X4_OK;
}

bool mta_has_route_over(const struct mta *mta, const struct route_matches *all, const char *dn)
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
    struct mta_route_search s = {.query = query, .best.why = MTA_ROUTE_UNKNOWN};
    struct arena arena;
    int error = mta_is_unassigned(mta, query.to, &s.is_unassigned);

    arena_init(&arena, LOOKUP_ARENA);
    if (!error)
        error = mta_search_routes(mta, &s, &arena);
    if (error == X4_ENOMEM && !arena.full)
        s.best.why = MTA_ROUTE_NOMEM;
    /* An alias serves addresses that have no route. It is not a backup for a failed route. */
    if (!s.best.queue && (error || !mta_has_route_over(mta, &s.matches.all, query.exclude))) {
        arena_reset(&arena);
        mta_route_by_synced_alias(mta, &s.query, &arena, &s.best);
    }
    arena_free(&arena);
    return s.best;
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

static void adapt_to_dry_run(const struct mta_work *w, struct mta_route_query *query)
{
    if (w->dry_run) {
        query->at_ms = w->dry_run->at_ms;
        query->stand_in = w->dry_run->stand_in;
    }
}

/* No restrictions apply, and only the recipient's name can prevent a downgrade to 1984 P1. */
static void ignore_originator(struct mta_work *w, struct mta_route_query *query)
{
    struct mts_envelope *envelope = mta_work_array(w, 1, sizeof(*envelope));

    if (envelope) {
        *envelope = *query->envelope;
        envelope->originator = mta_work_fields(w, query->recipient)->name;
    }
    query->envelope = envelope;
    query->sent_as = NULL;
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
    adapt_to_dry_run(w, &query);
    if (mta_dry_run_is_anonymous(w))
        ignore_originator(w, &query);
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
    struct mta_route_query query = {
        .to = to, .from = "", .exclude = "", .choices = &w->routing.choices};

    adapt_to_dry_run(w, &query);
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
