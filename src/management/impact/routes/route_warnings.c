/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which routing differences need a warning (route_diff.h). There are five cases: mail that
 * a connector relayed now bounces or stays queued, mail moves to another partner or to a higher
 * cost, mail loses its last backup route, mail that a connector rejects is sent by another route,
 * or encrypted mail gets a route without TLS. Operators normally intend all other differences. */
#include "management/impact/routes/route_diff.h"

#include "base/words.h"
#include "conf/schema/dn.h"
#include "route/samples.h"

enum { STATE_LETTERS = 2 }; /* An AFTN prefix shorter than this covers a whole region. */

/* ---- routes and partners --------------------------------------------------------------------- */

static struct route_space_traits traits_of(struct route_diff *d, const struct route_candidate *row)
{
    struct route_space_traits traits = {.names_domain = row->space.len >= STATE_LETTERS};

    if (!mta_is_by_letters(row))
        route_diff_is_ok(d, route_space_traits(row->space, &d->arena, &traits));
    return traits;
}

/* Returns true if the mail had a route specific to a partner, as opposed to a default route.
 * Default routes are "*", a whole country, or our own domain, which sends all non-local addresses
 * to a hub. */
static bool had_specific_route(struct route_diff *d, const struct route_outcome *o)
{
    const struct route_candidate *row = o->before.chosen.items->row;
    const struct route_space_traits traits = traits_of(d, row);

    if (traits.names_part)
        return true;
    if (traits.is_foreign && o->sample->scope == SCOPE_ADDRESS) /* routed through a synced alias */
        return true;
    if (!traits.names_domain)
        return false;
    return mta_is_by_letters(row) || impact_domain_distance(d->impact, o->to) != 0;
}

/* MTAs of different domains may have the same name, so the domain or the hosts must agree too. The
 * first hop belongs to the settings `of_a`, and the second to those after the change. */
static bool is_same_partner(struct route_diff *d, const struct mta_settings *of_a,
                            const struct mta_next_hop *a, const struct mta_next_hop *b)
{
    const struct mta_peer_address x = mta_peer_of(d->mta, directory_find(of_a->directory, a->dn));
    const struct mta_peer_address y =
        mta_peer_of(d->mta, directory_find(d->impact->after->directory, b->dn));

    if (!x.mta_name || !slice_eq_nocase(slice_str(x.mta_name), slice_str(y.mta_name)))
        return false;
    if (a->has_domain && b->has_domain)
        return mts_gdi_equal(&a->domain, &b->domain);
    return json_equal(x.hosts, y.hosts);
}

/* ---- mail that bounces ----------------------------------------------------------------------- */

/* A mailbox in a new organizational unit makes the unit's other addresses bounce. Returns true if
 * those addresses may belong to real users. In our own domains, addresses that only had a default
 * route are unused, unless the address space was shared with another MTA. */
static bool claims_deliverable_mail(struct route_diff *d, const struct route_outcome *o)
{
    struct impact *h = d->impact;
    const bool may_have_users =
        amhs_is_aftn_address(slice_str(o->sample->example)) || impact_space_is_shared(h->before);

    if (had_specific_route(d, o))
        return true;
    if (may_have_users && traits_of(d, o->before.chosen.items->row).names_domain)
        return true;
    /* A domain that resembles ours gets the warning foreign-domain instead. */
    if (impact_domain_distance(h, o->to) != WORDS_FAR)
        return false;
    return impact_space_is_shared(h->before) || !impact_had_domain(h, o->to);
}

/* Returns true if the mail bounces because its organizational unit has become local. */
static bool is_claimed_locally(const struct route_outcome *o)
{
    const enum conf_class_id cause = o->sample->cause->class_->id;

    if (o->after.why != MTA_ROUTE_NOT_SHARED || o->sample->scope == SCOPE_ADDRESS)
        return false;
    return cause != CONF_CONNECTOR && cause != CONF_AFTN_TABLES;
}

static enum impact_kind warn_of_bounce(struct route_diff *d, const struct route_outcome *o)
{
    struct impact *h = d->impact;
    const struct conf_object *cause = o->sample->cause;

    if (o->remapped) {
        if (!o->domain || impact_is_first(h, IMPACT_AFTN_UNREACHABLE, slice_str(o->domain)))
            impact_report(h, IMPACT_AFTN_UNREACHABLE, cause, "mail for %s. %s",
                          route_diff_describe(d, o), o->remapped);
        return IMPACT_AFTN_UNREACHABLE;
    }
    if (!is_claimed_locally(o)) {
        impact_report(h, IMPACT_ROUTE_LOST, cause, "mail for %s, because it has no other route",
                      route_diff_describe(d, o));
        return IMPACT_ROUTE_LOST;
    }
    if (!claims_deliverable_mail(d, o))
        return IMPACT_KINDS;
    impact_report(h, IMPACT_ADDRESSES_CLAIMED, cause,
                  "mail for %s, because a local recipient has an address in that address space. "
                  "For a person at a partner, create a contact instead. If both MTAs have "
                  "recipients in that address space, set share-address-space on the server",
                  route_diff_describe(d, o));
    return IMPACT_ADDRESSES_CLAIMED;
}

/* ---- mail that goes to another partner, or at a higher cost ---------------------------------- */

/* Returns a connector that gets the mail now, and leads to a partner that did not get it before. */
static const struct mta_offline_candidate *find_new_partner(struct route_diff *d,
                                                            const struct route_outcome *o)
{
    const struct mta_offline_candidates *was = &o->before.chosen;
    const struct mta_offline_candidates *is = &o->after.chosen;
    bool *is_known = arena_array(&d->arena, is->count, sizeof(*is_known));

    if (!route_diff_is_ok(d, is_known ? X4_OK : X4_ENOMEM))
        return NULL;
    for (size_t i = 0; i < was->count; i++) {
        const struct mta_offline_candidate *kept =
            route_diff_find_chosen(d, &o->after, was->items[i].hop->dn);

        if (kept)
            is_known[kept - is->items] = true;
    }
    for (size_t n = 0; n < is->count; n++) {
        for (size_t i = 0; i < was->count && !is_known[n]; i++)
            is_known[n] =
                is_same_partner(d, d->impact->before, was->items[i].hop, is->items[n].hop);
        if (!is_known[n])
            return &is->items[n];
    }
    return NULL;
}

static const struct mta_offline_candidate *find_considered(const struct mta_offline_route *route,
                                                           const char *dn)
{
    for (size_t i = 0; i < route->considered.count; i++) {
        if (conf_dn_equal(route->considered.items[i].hop->dn, dn))
            return &route->considered.items[i];
    }
    return NULL;
}

/* Returns true if the mail moves to a backup route because the main connector is disabled, or moves
 * back because it is enabled again. Both are intended. */
static bool is_failover(const struct route_outcome *o, const struct mta_offline_candidate *newcomer)
{
    const struct mta_offline_candidate *old = o->before.chosen.items;
    const struct mta_offline_candidate *old_now = find_considered(&o->after, old->hop->dn);
    const struct mta_offline_candidate *new_then = find_considered(&o->before, newcomer->hop->dn);

    if (old_now && old_now->hop->closed)
        return true;
    return new_then && new_then->hop->closed && new_then->row->cost < old->row->cost;
}

/* Returns true if the new route is meant to take over part of a partner's addresses. This applies
 * to a gateway's route for non-X.400 addresses, and to a longer AFTN prefix for individual
 * stations. */
static bool is_carved_out(struct route_diff *d, const struct route_candidate *old,
                          const struct route_candidate *new)
{
    if (!mta_is_by_letters(new))
        return traits_of(d, new).is_foreign && !traits_of(d, old).is_foreign;
    return mta_is_by_letters(old) ? new->space.len > old->space.len : mta_names_location(new);
}

/* A default route is meant to lose mail to more specific routes. If it loses mail to a second route
 * for the same address space, the cost of a backup route has probably been forgotten. */
static bool has_same_space(const struct route_outcome *o,
                           const struct mta_offline_candidate *newcomer)
{
    const struct mta_offline_candidate *old =
        find_considered(&o->after, o->before.chosen.items->hop->dn);

    return old && slice_eq_nocase(old->row->space, newcomer->row->space);
}

/* Returns a connector that gets the mail now and did not get it before, or NULL. */
static const struct mta_offline_candidate *find_new_connector(const struct route_diff *d,
                                                              const struct route_outcome *o)
{
    for (size_t n = 0; n < o->after.chosen.count; n++) {
        const struct mta_offline_candidate *candidate = &o->after.chosen.items[n];
        bool is_known = false;

        for (size_t i = 0; i < o->before.chosen.count && !is_known; i++)
            is_known =
                route_diff_is_same_object(d, o->before.chosen.items[i].hop->dn, candidate->hop->dn);
        if (!is_known)
            return candidate;
    }
    return NULL;
}

bool route_costs_more(const struct route_diff *d, const struct route_outcome *o)
{
    const struct mta_offline_candidate *newcomer;
    const struct route_candidate *old;

    if (o->before.chosen.count == 0 || o->after.chosen.count == 0)
        return false;
    old = o->before.chosen.items->row;
    if (old->space.len == 0 || slice_eq(old->space, SLICE_LIT("*")))
        return false;
    if (o->after.chosen.items->row->cost <= old->cost)
        return false;
    newcomer = find_new_connector(d, o);
    return newcomer && !is_failover(o, newcomer);
}

/* Returns true if the old connector still has a route for the mail, but a less specific one than
 * the new connector. */
static bool is_outranked(struct route_diff *d, const struct route_outcome *o)
{
    const struct mta_settings *after = d->impact->after;
    const char *old = o->before.chosen.items->hop->dn;
    struct mta_matches matches;

    if (o->remapped || find_considered(&o->after, old))
        return false;
    if (!route_diff_is_ok(d, mta_match_address(after, d->at_ms, o->to, &d->arena, &matches)))
        return false;
    for (size_t i = 0; i < matches.all.count; i++) {
        const struct route_match *match = &matches.all.items[i];

        for (size_t n = 0; n < match->count; n++) {
            if (conf_dn_equal(after->next_hops[match->rows[n].target].dn, old))
                return true;
        }
    }
    return false;
}

static enum impact_kind warn_of_cost(struct route_diff *d, const struct route_outcome *o)
{
    static const char advice[] =
        ". The most specific route is used whatever its cost. For a backup route, give both "
        "connectors the same address space or prefix";

    impact_report(d->impact, IMPACT_ROUTE_MOVED, o->sample->cause,
                  "mail for %s, at cost %u instead of %u%s", route_diff_describe(d, o),
                  o->after.chosen.items->row->cost, o->before.chosen.items->row->cost,
                  is_outranked(d, o) ? advice : "");
    return IMPACT_ROUTE_MOVED;
}

static enum impact_kind warn_of_move(struct route_diff *d, const struct route_outcome *o)
{
    const struct mta_offline_candidate *old = o->before.chosen.items;
    const struct mta_offline_candidate *newcomer;
    bool is_still_routed;

    if (route_costs_more(d, o))
        return warn_of_cost(d, o);
    newcomer = find_new_partner(d, o);
    if (!newcomer || is_failover(o, newcomer) || is_carved_out(d, old->row, newcomer->row))
        return IMPACT_KINDS;
    if (!had_specific_route(d, o) && !has_same_space(o, newcomer))
        return IMPACT_KINDS;
    is_still_routed = find_considered(&o->after, old->hop->dn) != NULL;
    impact_report(d->impact, IMPACT_ROUTE_MOVED, o->sample->cause, "mail for %s%s",
                  route_diff_describe(d, o),
                  is_still_routed ? ". For a backup route, set a higher cost" : "");
    return IMPACT_ROUTE_MOVED;
}

/* A connector can take mail from a local recipient only if its address has a blank ADMD. */
static bool is_taken_from_recipient(const struct route_outcome *o)
{
    if (o->sample->scope != SCOPE_ADDRESS || o->sample->cause->class_->id != CONF_CONNECTOR)
        return false;
    return o->before.recipient && o->after.chosen.count;
}

enum impact_kind route_warn_of_change(struct route_diff *d, const struct route_outcome *o)
{
    if (is_taken_from_recipient(o)) {
        impact_report(d->impact, IMPACT_ROUTE_MOVED, o->sample->cause,
                      "mail for %s, because a blank ADMD now means another domain with our PRMD. "
                      "If the connector leads to a part of our own domain, specify our ADMD in its "
                      "address space",
                      route_diff_describe(d, o));
        return IMPACT_ROUTE_MOVED;
    }
    /* No warning is needed if the mail was not relayed before, or is affected only by a changed
     * alias. */
    if (o->before.chosen.count == 0 || o->sample->cause->class_->id == CONF_ALIAS)
        return IMPACT_KINDS;
    /* Not all recipients are sampled, so impact_check_stations() reports this warning. */
    if (o->after.recipient)
        return o->remapped ? IMPACT_KINDS
                           : impact_judge_station(d->impact, o->after.recipient, o->to);
    return o->after.chosen.count ? warn_of_move(d, o) : warn_of_bounce(d, o);
}

/* ---- mail that stays queued ------------------------------------------------------------------ */

/* The router chooses a closed connector only if the mail has no open one. */
void route_warn_of_closure(struct route_diff *d, const struct route_outcome *o)
{
    const struct mta_offline_candidate *was = o->before.chosen.items;
    const struct mta_offline_candidate *is;

    if (o->before.chosen.count == 0 || was->hop->closed)
        return;
    if (o->after.chosen.count == 0 || !o->after.chosen.items->hop->closed)
        return;
    is = find_considered(&o->after, was->hop->dn);
    if (!is || !is->hop->closed)
        return;
    if (route_diff_is_new(d, arena_printf(&d->arena, "closed %s", is->hop->dn)))
        impact_report(d->impact, IMPACT_MAIL_STOPPED,
                      directory_find(d->impact->after->directory, is->hop->dn),
                      "mail for %s will stay queued until it expires, because it has no other "
                      "route. Inbound connections will be rejected too",
                      route_diff_describe_mail(d, o));
}

/* ---- mail that loses its last backup route --------------------------------------------------- */

/* Returns true if the mail now uses its backup route because its connector has been disabled. */
static bool has_failed_over(const struct route_outcome *o)
{
    for (size_t i = 0; i < o->after.considered.count; i++) {
        const struct mta_next_hop *hop = o->after.considered.items[i].hop;

        for (size_t n = 0; hop->closed && n < o->before.chosen.count; n++) {
            if (conf_dn_equal(o->before.chosen.items[n].hop->dn, hop->dn))
                return true;
        }
    }
    return false;
}

/* Returns true if a new partner or gateway takes its mail from a wider address space, whose backup
 * route was not chosen for that mail. */
static bool gets_first_own_route(struct route_diff *d, const struct route_outcome *o)
{
    const struct route_candidate *old = o->before.chosen.items->row;
    const struct route_candidate *new = o->after.chosen.items->row;

    if (mta_is_by_letters(old) || !is_outranked(d, o))
        return false;
    return !had_specific_route(d, o) || traits_of(d, new).is_foreign;
}

enum impact_kind route_warn_of_backup(struct route_diff *d, const struct route_outcome *o)
{
    const char *key;

    if (o->backup_after.chosen.count)
        return IMPACT_KINDS;
    if (has_failed_over(o) || gets_first_own_route(d, o))
        return IMPACT_KINDS;
    key = arena_printf(&d->arena, "backup %s %s", route_sample_key(o->sample), o->main->dn);
    if (route_diff_is_new(d, key))
        impact_report(d->impact, IMPACT_BACKUP_LOST, o->sample->cause,
                      "mail for %s loses its last backup route (%s), and will stay queued while "
                      "the connector %s is down",
                      route_diff_describe_mail(d, o),
                      route_diff_name_connectors(d, &o->backup_before.chosen),
                      conf_dn_leaf(o->main->dn));
    return IMPACT_BACKUP_LOST;
}

/* ---- restrictions that are bypassed ---------------------------------------------------------- */

/* Returns the connector that would get an unrestricted message, but refuses this one. */
static const struct mta_offline_candidate *find_refusal(const struct mta_offline_route *plain,
                                                        const struct mta_offline_route *restricted)
{
    for (size_t i = 0; i < restricted->considered.count; i++) {
        const struct mta_offline_candidate *candidate = &restricted->considered.items[i];

        for (size_t n = 0; candidate->why != MTA_ROUTE_FOUND && n < plain->chosen.count; n++) {
            if (plain->chosen.items[n].hop == candidate->hop)
                return candidate;
        }
    }
    return NULL;
}

/* Returns a connector that relays the rejected message to a different partner, or NULL. If a
 * gateway rejects a non-X.400 address in a partner's domain, relaying it to that partner is not a
 * detour. */
static const struct mta_next_hop *find_detour(struct route_diff *d, const struct route_outcome *o,
                                              const struct mta_offline_candidate *refusal)
{
    for (size_t i = 0; i < o->after.chosen.count; i++) {
        const struct mta_offline_candidate *taker = &o->after.chosen.items[i];
        const struct route_space_traits traits = traits_of(d, taker->row);
        const bool is_owner =
            traits_of(d, refusal->row).is_foreign && !traits.is_foreign && traits.names_domain;

        if (!is_owner && !is_same_partner(d, d->impact->after, refusal->hop, taker->hop))
            return taker->hop;
    }
    return NULL;
}

/* Returns true if the same mail already bypassed the restriction before the change. */
static bool was_bypassed(struct route_diff *d, const struct route_outcome *plain,
                         const struct route_outcome *o, const struct mta_next_hop *refusing)
{
    const struct mta_offline_candidate *old = find_refusal(&plain->before, &o->before);

    if (!route_diff_is_same_route(d, o))
        return false;
    /* A new address space may overlap that of another connector. Mail in the overlap that keeps its
     * route is not a new bypass. */
    if (o->sample->wider)
        return true;
    return old && route_diff_is_same_object(d, old->hop->dn, refusing->dn);
}

enum impact_kind route_warn_of_bypass(struct route_diff *d, const struct route_outcome *plain,
                                      const struct route_outcome *o)
{
    const struct mta_offline_candidate *refusal = find_refusal(&plain->after, &o->after);
    const struct mta_next_hop *detour = refusal ? find_detour(d, o, refusal) : NULL;
    const char *refusing, *taking, *pair;

    if (!detour || was_bypassed(d, plain, o, refusal->hop))
        return IMPACT_KINDS;
    refusing = conf_dn_leaf(refusal->hop->dn);
    taking = conf_dn_leaf(detour->dn);
    pair = arena_printf(&d->arena, "bypass %s %s %d", refusal->hop->dn, detour->dn, o->size > 0);
    if (route_diff_is_new(d, pair))
        impact_report(d->impact, IMPACT_RESTRICTION_BYPASSED, o->sample->cause,
                      "mail for %s is rejected by %s, but is sent via %s instead of bouncing. To "
                      "prevent this, configure %s with the same %s, or narrow its address spaces",
                      route_diff_describe_mail(d, o), refusing, taking, taking,
                      o->size ? "message-size-limit" : "restriction");
    return IMPACT_RESTRICTION_BYPASSED;
}

/* ---- routes without TLS ---------------------------------------------------------------------- */

/* Returns a connector that has at least this TLS policy, and is tried before `other` or together
 * with it. Returns NULL if there is none. */
static const struct mta_offline_candidate *find_encrypted(const struct mta_offline_route *route,
                                                          const struct mta_offline_candidate *other,
                                                          enum conf_tls least)
{
    for (size_t i = 0; i < route->considered.count; i++) {
        const struct mta_offline_candidate *candidate = &route->considered.items[i];

        if (candidate->hop->tls >= least && candidate->row->cost <= other->row->cost)
            return candidate;
    }
    return NULL;
}

/* Returns the connector with TLS whose mail `plain` gets, if that is new. Otherwise returns NULL.
 */
static const struct mta_offline_candidate *find_exposed(struct route_diff *d,
                                                        const struct route_outcome *o,
                                                        const struct mta_offline_candidate *plain)
{
    const struct mta_offline_candidate *old = find_considered(&o->before, plain->hop->dn);
    const struct mta_offline_candidate *was = o->before.chosen.items;
    const struct mta_offline_candidate *encrypted;

    if (old && old->hop->tls != CONF_TLS_OFF) /* settings.c reports the loss of its own TLS. */
        return NULL;
    /* Trying out TLS lowers nothing. But whoever requires it must know of a route without it. */
    if (old && !old->hop->closed)
        return find_encrypted(&o->before, old, CONF_TLS_REQUIRED)
                   ? NULL
                   : find_encrypted(&o->after, plain, CONF_TLS_REQUIRED);
    encrypted = find_encrypted(&o->after, plain, CONF_TLS_MIXED);
    if (encrypted || o->before.chosen.count == 0 || was->hop->tls == CONF_TLS_OFF)
        return encrypted;
    return had_specific_route(d, o) && !is_carved_out(d, was->row, plain->row) ? was : NULL;
}

void route_warn_of_plain_text(struct route_diff *d, const struct route_outcome *o)
{
    for (size_t i = 0; i < o->after.considered.count && !d->impact->renamed; i++) {
        const struct mta_offline_candidate *plain = &o->after.considered.items[i];
        const struct mta_offline_candidate *exposed;

        if (plain->hop->tls != CONF_TLS_OFF || plain->hop->closed)
            continue;
        exposed = find_exposed(d, o, plain);
        if (!exposed || !route_diff_is_new(d, arena_printf(&d->arena, "plain %s %s",
                                                           exposed->hop->dn, plain->hop->dn)))
            continue;
        impact_report(d->impact, IMPACT_SECURITY_LOWERED, o->sample->cause,
                      "mail for %s is encrypted on the connector %s, but may be sent without TLS "
                      "on the connector %s. To keep it encrypted, set tls on that connector too",
                      route_diff_describe_mail(d, o), conf_dn_leaf(exposed->hop->dn),
                      conf_dn_leaf(plain->hop->dn));
    }
}
