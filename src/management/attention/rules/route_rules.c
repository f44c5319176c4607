/* SPDX-License-Identifier: Apache-2.0 */
/* Alerts about backup routes. On a server without backup-routes, a less specific route takes
 * over in an outage, although the operator may never have meant it as a backup. A routing table can
 * be large, so it is searched once for each configuration, in batches. */
#include "aviation/amhs/address/rows.h"
#include "base/limits.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "mta/routing/fallback.h"
#include "mta/routing/routing.h"
#include "mta/routing/stations.h"
#include "route/samples.h"

enum {
    BATCH_ROUTES = 1000,
    /* Finding address spaces that overlap only in part takes quadratic time. */
    MAX_ROWS_FOR_PARTIAL_OVERLAPS = 100,
};

struct batch {
    struct mta *mta;
    const struct mta_settings *settings;
    struct overlap_search *search;
    struct arena arena;
    size_t routes; /* examined so far */
};

/* Ends the search if one of these routes is a fallback. */
static void examine_matches(struct batch *b, const struct route_matches *all)
{
    const struct mta_next_hop *hops = b->settings->next_hops;

    for (size_t i = 1; i < all->count && !b->search->is_done; i++) {
        for (size_t k = 0; k < all->items[i].count && !b->search->is_done; k++) {
            const struct route_candidate *own = all->items[0].rows;
            const struct mta_next_hop *other = &hops[all->items[i].rows[k].target];

            if (mta_route_role(b->settings, all, other) != MTA_ROLE_FALLBACK)
                continue;
            b->search->is_done = true;
            x4_json_replace(&b->search->example,
                            json_sprintf("If %s fails, mail for %.*s can be diverted to %s",
                                         partner_name(conf_dn_leaf(hops[own->target].dn)),
                                         SLICE_ARG(own->space),
                                         partner_name(conf_dn_leaf(other->dn))));
        }
    }
}

static void examine_example(void *batch, const char *space)
{
    struct batch *b = batch;
    struct mta_matches matches;
    struct or_address address;
    const char *example;

    b->routes++;
    if (route_space_example(slice_str(space), &b->arena, &example) != X4_OK)
        return;
    if (or_address_parse(slice_str(example), &b->arena, &address, NULL) != X4_OK)
        return;
    if (mta_match_recipient(b->mta, MTA_CURRENT_EDITION, &address, &b->arena, &matches) == X4_OK)
        examine_matches(b, &matches.all);
}

/* A space that has only DDAs shares addresses with every domain, but these rarely occur. */
static bool is_foreign(struct batch *b, struct slice space)
{
    struct route_space_traits traits;

    return route_space_traits(space, &b->arena, &traits) == X4_OK && traits.is_foreign;
}

static bool wants_overlap(void *batch, const struct route_overlap *overlap)
{
    return overlap->is_more_specific && !is_foreign(batch, overlap->other.rows->space);
}

static void examine_space(struct batch *b, const char *space)
{
    const struct route_overlap_visitor visitor = {wants_overlap, examine_example, b};

    examine_example(b, space);
    if (route_table_rows(b->settings->routes) <= MAX_ROWS_FOR_PARTIAL_OVERLAPS)
        route_each_overlap(b->settings->routes, slice_str(space), &b->arena, &visitor);
}

static void examine_prefix(struct batch *b, struct slice prefix)
{
    struct mta_matches matches;

    b->routes++;
    if (mta_match_prefix(b->mta, mta_wall(b->mta), prefix, &b->arena, &matches) == X4_OK)
        examine_matches(b, &matches.all);
}

static void examine_next_space(struct batch *b)
{
    struct overlap_search *search = b->search;
    const struct conf_object *connector =
        directory_find(b->settings->directory, b->settings->next_hops[search->hop].dn);

    if (search->space < conf_count(connector, "address-spaces")) {
        examine_space(b, conf_item(connector, "address-spaces", search->space++));
        return;
    }
    search->hop++;
    search->space = 0;
}

/* A domain's address space may lie within a shorter prefix. Its example address has no AFTN form,
 * so the prefixes of the register are examined too. */
static void examine_domain(struct batch *b, const char *row)
{
    struct slice fields[AMHS_FIELDS];

    amhs_row_split(AMHS_DOMAINS, slice_str(row), fields);
    examine_prefix(b, slice_trim(fields[DOMAIN_PATTERN], "*"));
}

static void search_batch(struct mta *mta, const struct conf_object *edition,
                         struct overlap_search *search)
{
    struct batch b = {mta, mta_settings_in_force(mta), search, .routes = 0};
    const struct mta_letter_table *prefixes = mta_letter_table(b.settings, mta_wall(mta));
    const size_t domains = edition && prefixes->count ? conf_count(edition, "domains") : 0;

    arena_init(&b.arena, LIMIT_ENVELOPE_ARENA);
    while (!search->is_done && b.routes < BATCH_ROUTES) {
        arena_reset(&b.arena);
        if (search->hop < b.settings->next_hop_count) {
            examine_next_space(&b);
        } else if (search->prefix < prefixes->count) {
            examine_prefix(&b, prefixes->rows[search->prefix++].space);
        } else if (search->domain < domains) {
            examine_domain(&b, conf_item(edition, "domains", search->domain++));
        } else {
            search->is_done = true;
            x4_json_replace(&search->example, NULL);
        }
    }
    arena_free(&b.arena);
}

/* The previous result stands until a new search has ended, so that the notice does not flap. */
static const char *find_overlap(struct mta *mta, struct overlap_search *search)
{
    const int64_t revision = directory_revision(mta_directory(mta));
    const struct conf_aftn_edition edition = conf_aftn_edition(mta_directory(mta), mta_wall(mta));

    if (search->revision != revision || search->edition_ms != edition.from_ms)
        *search = (struct overlap_search){revision, edition.from_ms, .example = search->example};
    if (!search->is_done)
        search_batch(mta, edition.object, search);
    return json_string_value(search->example);
}

bool routes_overlap(const struct subject *s, struct finding *f)
{
    const struct conf_object *server = mta_server(s->c->p.mta);
    const char *example;

    if (conf_is_set(server, "backup-routes"))
        return false;
    example = find_overlap(s->c->p.mta, &s->c->overlaps);
    if (!example)
        return false;
    f->headline = "An outage can divert mail to a less specific route";
    f->text = TEXT("%s, where it may bounce. Set backup-routes=equally-specific on the server to "
                   "keep such mail queued, or backup-routes=all-matching if this is intended",
                   example);
    offer(f, "command", TEXT("x400ctl set '%s' backup-routes=equally-specific", server->dn));
    return true;
}

/* Asks the router about an example address of the connector's first address space. A connector may
 * have only AFTN routes, but then it keeps order, and records that a message has been overtaken. */
static bool is_bypassed(const struct subject *s)
{
    const struct conf_object *connector = directory_find(mta_directory(s->c->p.mta), s->queue->dn);
    const struct mta_item *first = mta_queue_first(s->queue, MTA_RANK_NON_URGENT);
    struct or_address address;
    const struct mta_route_query query = {.to = &address,
                                          .from = "",
                                          .exclude = s->queue->dn,
                                          .forbids_fallback = s->queue->on_probation};
    const char *example;

    /* Only a message whose transfer was not confirmed stays behind when it has a backup route. */
    if (!s->queue->open_retry || (first && !first->in_doubt && first->no_route))
        return false;
    if (first && first->is_overtaken)
        return true;
    if (!connector || !conf_count(connector, "address-spaces"))
        return false;
    if (route_space_example(slice_str(conf_item(connector, "address-spaces", 0)), s->arena,
                            &example) != X4_OK)
        return false;
    if (or_address_parse(slice_str(example), s->arena, &address, NULL) != X4_OK)
        return false;
    return mta_find_working_route(s->c->p.mta, &query).queue != NULL;
}

const char *outage_headline(const struct subject *s)
{
    if (is_bypassed(s))
        return TEXT("The link to %s is down, and new mail takes a backup route",
                    partner_name(s->name));
    return mail_headline(s, "Mail", "is stopped");
}
