/* SPDX-License-Identifier: Apache-2.0 */
/* The checks for air traffic services: what a new edition of the address tables breaks when it
 * takes effect, which records a centre must retain, and whether mail can reach its gateways. */
#include "conf/directory/index/aftn.h"

#include "base/units.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/served.h"
#include "conf/directory/index/swim.h"
#include "conf/schema/dn.h"
#include "management/impact/routes/route_diff.h"

/* The tables at one time, before and after the change. */
struct takeover {
    struct impact *h;
    const struct conf_object *edition;
    const struct amhs_tables *before, *after;
    int64_t at_ms;
};

static void report_conflict(void *ctx, enum amhs_table table, const char *row, const char *other)
{
    const struct takeover *t = ctx;

    arena_reset(&t->h->arena);
    /* The old tables are checked first, with t->edition NULL. Their conflicts are only recorded, so
     * that just the new conflicts are reported. */
    if (impact_is_first(t->h, IMPACT_AFTN_UNREACHABLE, slice_str(row)) && t->edition)
        impact_report(t->h, IMPACT_AFTN_UNREACHABLE, t->edition,
                      "the %s %s and %s contradict each other, so neither is used",
                      amhs_table_name(table), row, other);
}

static void check_kept_address(const struct takeover *t, const struct conf_object *holder,
                               const char *attribute, const char *text)
{
    struct impact *h = t->h;
    struct impact_address kept, moved;
    struct amhs_mapped was, is;
    const char *now = "no address";

    arena_reset(&h->arena);
    if (!strchr(text, '=') || !impact_read_address(h, text, &kept))
        return;
    if (amhs_to_letters(t->before, &kept.address, &was) || was.is_asymmetric)
        return;
    if (amhs_to_or(t->after, slice_str(was.letters), &h->arena, &is) == X4_OK)
        now = impact_show_address(h, &is.name.address);
    if (impact_read_address(h, now, &moved)) {
        const bool is_unchanged = strcmp(moved.key, kept.key) == 0;

        if (is_unchanged || directory_find_address(h->after->directory, moved.key))
            return;
    }
    impact_report(h, IMPACT_AFTN_MOVED, holder,
                  "%s still contains the old O/R address of %s, which will map to %s", attribute,
                  was.letters, now);
}

/* Recipients are stored as O/R addresses, even if they were entered as AFTN addresses. */
static void check_recipients(const struct takeover *t)
{
    static const char *const attributes[] = {"addresses",   "members",    "target",
                                             "deputy",      "owner",      "accept-from",
                                             "reject-from", "away-deputy"};
    const struct directory *d = t->h->after->directory;
    const struct conf_object *site = directory_above(d, t->h->after->server, CONF_SITE);

    for (enum conf_class_id id = CONF_MAILBOX; id <= CONF_CONTACT; id++) {
        for (const struct conf_object *o = NULL; (o = directory_next_within(d, site, id, o));) {
            for (size_t i = 0; i < sizeof(attributes) / sizeof(attributes[0]); i++) {
                const json_t *value = json_object_get(o->json, attributes[i]);

                for (size_t n = 0; value && conf_party_item(value, n); n++)
                    check_kept_address(t, o, attributes[i], conf_party_item(value, n));
            }
        }
    }
}

/* Returns true if a manually configured route overrides a row of the routing table, and sends its
 * mail to a different centre. An address space that is as specific as the AFTN prefix is the second
 * match, in the same group. */
static bool is_hidden(const struct mta_settings *s, const struct mta_matches *m,
                      struct slice centre)
{
    const struct route_match *best = m->all.items;
    const struct conf_object *connector;

    if (m->all.count > 1 && best[1].group == best->group && best[1].rows->cost < best->rows->cost)
        best++;
    if (best->rows->row >= MTA_ROWS_IMPORTED)
        return false;
    connector = s->next_hops[best->rows->target].by_letters;
    return !connector || !slice_eq_nocase(slice_str(conf_str(connector, "aftn-centre")), centre);
}

/* Returns true if the new tables have no address with this prefix. If the routing table is
 * unchanged, the old tables must also have had one. Not reliable once *steps is negative. */
static bool is_newly_unmapped(const struct takeover *t, struct slice prefix, bool is_new,
                              int *steps)
{
    if (amhs_maps_any(t->after, prefix, steps))
        return false;
    return is_new || !t->before || amhs_maps_any(t->before, prefix, steps);
}

/* Reports the rows of a routing table that are overridden or match no address. If the routing table
 * is unchanged, only rows that lose their last address are reported. */
static void report_unused_routes(const struct takeover *t, bool is_new)
{
    struct buf hidden = {.max = MIB};
    struct buf unmapped = {.max = MIB};
    struct impact *h = t->h;
    struct mta_matches m;
    int steps = 1000000; /* search budget; a typical row needs at most a few hundred steps */

    for (size_t i = 0; i < conf_count(t->edition, "routes"); i++) {
        const struct amhs_route r = amhs_route_read(slice_str(conf_item(t->edition, "routes", i)));

        arena_reset(&h->arena);
        if (is_newly_unmapped(t, r.letters, is_new, &steps) && steps >= 0)
            buf_printf(&unmapped, " %.*s", SLICE_ARG(r.letters));
        if (!is_new || mta_match_letters(h->after, t->at_ms, r.letters, &h->arena, &m) != X4_OK)
            continue;
        if (m.longest && is_hidden(h->after, &m, r.main))
            buf_printf(&hidden, " %s", m.letters);
    }
    if (hidden.len)
        impact_report(h, IMPACT_AFTN_HIDDEN, t->edition,
                      "manually configured routes override its routing table rows for%.*s",
                      SLICE_ARG(buf_view(&hidden)));
    if (unmapped.len)
        impact_report(h, IMPACT_AFTN_UNMAPPED, t->edition,
                      "its address tables have no address that matches the routes for%.*s",
                      SLICE_ARG(buf_view(&unmapped)));
    buf_free(&hidden);
    buf_free(&unmapped);
}

void impact_check_aftn_tables(struct impact *h, const struct conf_object *before,
                              const struct conf_object *after)
{
    struct takeover t = {h};
    struct conf_aftn_edition old, next;
    int64_t at_ms;
    bool takes_effect;

    if (!conf_time(after ? after : before, "from", false, &at_ms) || at_ms < h->now_ms)
        at_ms = h->now_ms;
    old = conf_aftn_edition(h->before->directory, at_ms);
    next = conf_aftn_edition(h->after->directory, at_ms);
    /* Changing a superseded edition of the tables, or removing a future one, has no effect. */
    if (after)
        takes_effect = next.object == after;
    else
        takes_effect = old.object == before && at_ms <= h->now_ms;
    if (!takes_effect)
        return;
    if (old.tables)
        amhs_tables_conflicts(old.tables, report_conflict, &t);
    t = (struct takeover){h, after ? after : before, old.tables, next.tables, at_ms};
    if (next.tables)
        amhs_tables_conflicts(next.tables, report_conflict, &t);
    if (after && next.tables)
        report_unused_routes(
            &t, !before || !json_equal(conf_value(before, "routes"), conf_value(after, "routes")));
    letter_sample_edition(h->route_diff, t.edition, at_ms);
    if (old.object)
        check_recipients(&t);
}

static bool is_reached(struct impact *h, const struct mta_settings *settings,
                       const struct conf_object *gateway)
{
    struct impact_address at;

    if (!impact_read_address(h, conf_str(gateway, "control-position"), &at))
        return false;
    if (directory_find_address(settings->directory, at.key))
        return true;
    return !directory_find_unit(h->before->directory, at.key) &&
           impact_route(h, settings, &at.address);
}

void impact_check_control_positions(struct impact *h)
{
    const struct directory *d = h->after->directory;
    const struct conf_object *site = directory_above(d, h->after->server, CONF_SITE), *g = NULL;

    while ((g = directory_next_of(d, CONF_AIR_GATEWAY_CLASSES, g))) {
        const struct conf_object *old = directory_find(h->before->directory, g->dn);

        if (directory_above(d, g, CONF_SITE) != site)
            continue;
        arena_reset(&h->arena);
        if (!is_reached(h, h->after, g) && (!old || is_reached(h, h->before, old)))
            impact_report(h, IMPACT_LEADS_NOWHERE, g,
                          "its control-position has no mailbox, so %s cannot be delivered by mail",
                          g->class_->id == CONF_AFTN_GATEWAY ? "cases" : "notices");
    }
}

static bool has_target_prefix(const struct conf_object *gateway, struct slice prefix)
{
    for (size_t i = 0; gateway && i < conf_count(gateway, "targets"); i++) {
        if (slice_eq(conf_swim_target_prefix(conf_item(gateway, "targets", i)), prefix))
            return true;
    }
    return false;
}

/* Returns true if the connector has an AFTN route for this prefix, or for a longer one. */
static bool has_route_within(const struct conf_object *connector, const char *prefix)
{
    JSON_FOR(route, json_object_get(connector->json, "aftn-routes")) {
        if (slice_has_prefix(slice_str(x4_json_text(route, "space")), prefix))
            return true;
    }
    return false;
}

/* Returns true if a shorter prefix, a routing table or an address space leads to the connector,
 * even if only as a backup route. */
static bool is_covered(struct impact *h, const struct conf_object *connector, struct slice prefix)
{
    struct mta_matches matches;

    if (mta_match_letters(h->after, h->now_ms, prefix, &h->arena, &matches) != X4_OK)
        return false;
    for (size_t i = 0; i < matches.all.count; i++) {
        const struct route_match *match = &matches.all.items[i];

        for (size_t row = 0; row < match->count; row++) {
            if (conf_dn_equal(h->after->next_hops[match->rows[row].target].dn, connector->dn))
                return true;
        }
    }
    return false;
}

void impact_check_swim_targets(struct impact *h, const struct conf_object *before,
                               const struct conf_object *after)
{
    const struct directory *d = h->after->directory;
    const struct conf_object *connector = after ? directory_follow(d, after, "connector") : NULL;

    if (!connector || conf_gateway_is_elsewhere(d, after, h->after->server))
        return;
    if (!conf_aftn_edition(d, h->now_ms).tables) /* No AFTN address can be routed yet. */
        return;
    for (size_t i = 0; i < conf_count(after, "targets"); i++) {
        const struct slice prefix = conf_swim_target_prefix(conf_item(after, "targets", i));
        char letters[AMHS_LETTERS + 1];

        snprintf(letters, sizeof(letters), "%.*s", SLICE_ARG(prefix));
        arena_reset(&h->arena);
        if (*letters == '*' || has_target_prefix(before, prefix))
            continue;
        if (has_route_within(connector, letters) || is_covered(h, connector, prefix))
            continue;
        impact_report(h, IMPACT_SWIM_UNROUTED, after,
                      "mail for its new target %s is not routed to the gateway; add the route "
                      "with: x400ctl aftn route '%s' %s",
                      letters, conf_dn_leaf(connector->dn), letters);
    }
}

void impact_check_aftn_duties(struct impact *h, const struct conf_object *before,
                              const struct conf_object *after)
{
    if (!before || after != h->after->server || !conf_aftn_is_centre(h->after->directory, after))
        return;
    if (conf_bool(before, "archive") && !conf_bool(after, "archive"))
        impact_report(
            h, IMPACT_AFTN_DUTY, after,
            "archiving will be disabled, but an AMHS centre must retain its users' messages");
    for (const struct conf_aftn_minimum *m = conf_aftn_minimums; m->attribute; m++) {
        if (conf_int(before, m->attribute) >= m->value && conf_int(after, m->attribute) < m->value)
            impact_report(h, IMPACT_AFTN_DUTY, after,
                          "%s will be below the %s required for air traffic services", m->attribute,
                          m->words);
    }
}
