/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the router's choice, and each address space that it has considered (explain.h). */
#include "mta/forecast/explain.h"

#include "base/units.h"
#include "mta/config/blank_admd.h"
#include "mta/routing/route_search.h"
#include "mta/routing/synced_aliases.h"
#include "mta/work/work.h"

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
        return MTA_UNKNOWN_RECIPIENT ", and relaying it requires share-address-space";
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
    struct mta_route_search found;
    struct route_matches eligible;   /* see mta_eligible_routes() */
    struct mta_hop_candidate backup; /* would replace `best` in an outage */
};

/* Returns NULL if the mail may use the connector. */
static const char *explain_ineligible(const struct explaining *e, const struct mta_next_hop *hop)
{
    if (mta_has_route_over(e->mta, &e->eligible, hop->dn))
        return NULL;
    return "less specific, so it is not a backup route";
}

static bool is_backup(const struct explaining *e, const struct mta_hop_candidate *c)
{
    if (!e->backup.queue || c->hop == e->found.best.hop || c->hop->closed)
        return false;
    return c->row->group == e->backup.group;
}

static const char *explain_no_route(const struct explaining *e, enum mta_no_route why)
{
    return why == MTA_ROUTE_NOT_SHARED ? mta_explain_unassigned(e->mta, e->found.query.to, e->arena)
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
    c.why = e->found.is_unassigned ? MTA_ROUTE_NOT_SHARED
                                   : mta_candidate_obstacle(e->mta, c.hop, &e->found.query);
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
    if (shown->usable && forbidden && !e->found.best.queue) {
        shown->usable = false;
        shown->why = forbidden;
    }
    if (!shown->usable || !c.queue || !e->found.best.queue)
        return;
    c.activation = mta_candidate_activation(c.queue, c.hop);
    shown->why =
        arena_printf(e->arena, "%s%s", r->text, explain_state(&c, mta_wall(e->mta), e->arena));
    if (c.queue == e->found.best.queue)
        out->is_sending = mta_candidate_works(&c);
    if (out->mailbox)
        shown->passed_over = "the address belongs to a local mailbox";
    else if (c.queue == e->found.best.queue)
        out->chosen = (int)out->count - 1;
    else
        shown->passed_over = forbidden ? forbidden : explain_loss(&c, &e->found.best);
    shown->is_backup = !forbidden && is_backup(e, &c);
}

/* Of more rows than there is room for, the chosen one takes the last place. */
static int explain_rows(const struct explaining *e, struct mta_route_explained *out)
{
    struct route_explanation all;
    const int error = route_explain(e->mta->settings->routes, e->found.query.to, e->arena, &all);

    for (size_t i = 0; !error && i < all.count; i++) {
        if (out->count == MTA_CANDIDATES && e->found.best.queue && !out->mailbox &&
            all.items[i].row.row == e->found.best.row->row)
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
    const int64_t at_ms = e->found.query.at_ms ? e->found.query.at_ms : mta_wall(e->mta);
    const struct conf_object *edition = mta_letter_table(s, at_ms)->edition;

    for (size_t i = 0; i < routes->count; i++) {
        const struct route_candidate *row = &routes->rows[i];
        const struct mta_next_hop *hop = &s->next_hops[row->target];
        const bool is_imported = edition && row->row >= MTA_ROWS_IMPORTED;
        struct route_reason r = {ROUTE_CANDIDATE, *row,
                                 .text = "the O/R address is in this address space",
                                 .attribute = ""};

        if (hop == e->found.best.hop ? row != e->found.best.row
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
        .connector = e->found.best.hop->dn,
        .space = arena_str(e->arena, e->found.best.row->space),
        .cost = (int)e->found.best.row->cost,
        .matched = true,
        .usable = true,
        .attribute = "",
        .why = "an alias from the LDAP sync gives this person an Internet address"};
    return out->candidate[0].space ? X4_OK : X4_ENOMEM;
}

static void explain_outage(struct explaining *e, struct mta_route_explained *out)
{
    e->backup = mta_best_backup(e->mta, &e->eligible, &e->found.query, &e->found.best);
    out->has_backups_marked = true;
    if (mta_candidate_works(&e->backup))
        out->working_backup = e->backup.hop->dn;
}

int mta_route_explain(struct mta *mta, const struct mta_route_query *q, bool is_brief,
                      struct arena *arena, struct mta_route_explained *out)
{
    struct explaining e = {.mta = mta, .arena = arena, .found.query = *q};
    const struct conf_object *mailbox;
    int error = mta_find_mailbox(mta, q->to, &mailbox);

    *out = (struct mta_route_explained){.chosen = -1};
    if (!error && !mailbox)
        error = mta_is_unassigned(mta, q->to, &e.found.is_unassigned);
    if (!error)
        error = mta_search_routes(mta, &e.found, arena);
    if (error)
        return error;
    if (mailbox)
        out->mailbox = mailbox->dn;
    else if (mta_route_by_synced_alias(mta, &e.found.query, arena, &e.found.best) &&
             e.found.best.queue)
        return explain_synced_alias(&e, out);
    else if (!e.found.best.queue)
        out->no_route = explain_no_route(&e, e.found.best.why);
    out->is_unknown = out->no_route && e.found.best.why <= MTA_ROUTE_BACK;
    out->needs_1988 = out->no_route && e.found.best.why == MTA_ROUTE_1984;
    if (e.found.best.why == MTA_ROUTE_NOMEM)
        return X4_ENOMEM;
    e.eligible = mta_eligible_routes(mta->settings, &e.found.matches.all, e.found.query.from);
    if (!is_brief && e.found.best.queue && !mailbox)
        explain_outage(&e, out);
    if (!is_brief &&
        (e.found.is_unassigned || (!e.found.matches.longest && !e.found.matches.is_narrowed)))
        return explain_rows(&e, out);
    for (size_t i = 0; !is_brief && i < e.found.matches.all.count; i++)
        explain_with_letters(&e, &e.found.matches, &e.found.matches.all.items[i], out);
    if (is_brief && e.found.best.queue && !mailbox) {
        out->chosen = (int)out->count++;
        out->candidate[0] = (struct mta_candidate){.connector = e.found.best.hop->dn,
                                                   .cost = (int)e.found.best.row->cost,
                                                   .matched = true,
                                                   .usable = true};
    }
    return X4_OK;
}
