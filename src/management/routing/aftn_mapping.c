/* SPDX-License-Identifier: Apache-2.0 */
/* Handles the API requests about AFTN addresses: how an address is mapped, which editions of the
 * tables exist, and where their domains and AFTN prefixes are routed. The gateway need not be
 * running. */
#include "api/spec/rights.h"
#include "aviation/amhs/address/rows.h"
#include "base/limits.h"
#include "base/quantity.h"
#include "conf/directory/index/aftn.h"
#include "management/common/handlers.h"
#include "management/routing/routing.h"
#include "mta/routing/candidates.h"
#include "mta/routing/stations.h"

bool control_read_edition_time(struct control *c, const struct admin_query *query,
                               struct admin_reply *reply, int64_t *at_ms)
{
    const char *at = admin_query_text(query, "at");
    const struct instant when =
        instant_read(at ? at : "now", mta_wall(control_mta(c)), INSTANT_AHEAD);

    *at_ms = when.ms;
    if (when.is_valid && when.ms >= 0)
        return true;
    admin_reply_error(reply, X4_ESYNTAX,
                      "at: expected a date or time such as 2030-01-17 or 2030-01-17 11:00");
    return false;
}

/* ---- one address ----------------------------------------------------------------------------- */

static json_t *step_json(struct arena *arena, const struct amhs_mapped *m, bool to_amhs)
{
    static const char *const rules[] = {"none", "user", "xf", "caas"};
    json_t *rows = json_array(), *address = NULL;

    for (enum amhs_table table = 0; table < AMHS_TABLE_COUNT; table++) {
        if (m->rows[table])
            json_array_append_new(rows, json_pack("{s:s, s:s}", "table", amhs_table_name(table),
                                                  "row", m->rows[table]));
    }
    if (m->rule != AMHS_UNMAPPED)
        address =
            json_string(to_amhs ? or_address_text(&m->name.address, OR_TEXT_A, arena) : m->letters);
    return json_pack("{s:o*, s:s, s:s, s:o}", "address", address, "rule", rules[m->rule], "why",
                     m->why, "rows", rows);
}

/* Maps the O/R address, or the letters if that is NULL, and the result back. */
static json_t *round_trip(struct conf_aftn_edition edition, const char *letters,
                          const struct or_address *address, struct arena *arena)
{
    struct amhs_mapped there, back = {AMHS_UNMAPPED};
    int error = address ? amhs_to_letters(edition.tables, address, &there)
                        : amhs_to_or(edition.tables, slice_str(letters), arena, &there);
    const bool is_mapped = !error;

    if (is_mapped)
        error = address ? amhs_to_or(edition.tables, slice_str(there.letters), arena, &back)
                        : amhs_to_letters(edition.tables, &there.name.address, &back);
    if (error == X4_ENOMEM)
        return NULL;
    return json_pack("{s:s, s:s*, s:o, s:o*, s:b}", "direction", address ? "to-aftn" : "to-amhs",
                     "tables", edition.object ? edition.object->dn : NULL, "there",
                     step_json(arena, &there, !address), "back",
                     is_mapped ? step_json(arena, &back, address != NULL) : NULL, "symmetric",
                     !error && !there.is_asymmetric && strcmp(there.letters, back.letters) == 0);
}

void control_aftn_map(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct directory *directory = mta_directory(control_mta(ctx));
    const char *text = admin_query_text(query, "address");
    const bool is_aftn_address = amhs_is_aftn_address(slice_str(text));
    int64_t at_ms;
    struct or_name name;
    struct task *t;

    if (!is_aftn_address && admin_reply_rights(reply) == API_DROP) {
        admin_reply_error(reply, X4_EDENIED, "permission denied: x400drop may not look up names");
        return;
    }
    if (!control_read_edition_time(ctx, query, reply, &at_ms))
        return;
    t = task_new(ctx, reply, sizeof(*t), NULL);
    if (!t)
        return;
    if (!is_aftn_address &&
        !control_read_name(t, "", (struct conf_typed){text, ADDRESS_HEADING}, &name))
        return;
    task_answer(t, round_trip(conf_aftn_edition(directory, at_ms), text,
                              is_aftn_address ? NULL : &name.address, &t->arena));
}

/* ---- editions and domains -------------------------------------------------------------------- */

/* Collects the management domains that appear in the AFTN tables. */
struct domain_list {
    const struct mta_settings *settings;
    json_t *domains;
    /* detects duplicates: has a key for each domain, and for each pair of pattern and domain */
    json_t *seen;
    struct arena arena;
};

/* A connector that serves only some organisations of the domain is not shown as the domain's
 * route. */
static json_t *domain_json(struct domain_list *list, struct amhs_domain d)
{
    const struct mta_settings *settings = list->settings;
    const struct mts_gdi *own = &settings->identity.gdi;
    const struct slice name = d.prmd.len ? d.prmd : d.admd;
    const struct slice own_name = own->prmd.which ? own->prmd.value : own->admd.value;
    const char *connector = NULL;
    struct route_matches matches = {.count = 0};
    struct or_address address;
    char space[AMHS_KEY_SIZE];

    arena_reset(&list->arena);
    snprintf(space, sizeof(space), "C=%.*s; A=%.*s%s%.*s", SLICE_ARG(d.country), SLICE_ARG(d.admd),
             d.prmd.len ? "; P=" : "", SLICE_ARG(d.prmd));
    if (or_address_parse(slice_str(space), &list->arena, &address, NULL) == X4_OK &&
        route_match(settings->routes, &address, &list->arena, &matches))
        return NULL;
    if (matches.count)
        connector = settings->next_hops[matches.items[0].rows[0].target].dn;
    return json_pack("{s:s%, s:s, s:[], s:b, s:s*}", "name", name.p, name.len, "space", space,
                     "letters", "own", slice_eq_nocase(own_name, name), "connector", connector);
}

/* Finds or adds the entry for a domain. Returns NULL if out of memory. */
static json_t *entry_of(struct domain_list *list, struct amhs_domain d)
{
    const struct slice parts[] = {d.country, d.admd, d.prmd};
    char key[AMHS_KEY_SIZE];
    json_t *domain;

    amhs_key_join(parts, sizeof(parts) / sizeof(parts[0]), key);
    domain = json_object_get(list->seen, key);
    if (domain)
        return domain;
    domain = domain_json(list, d);
    if (json_object_set_new(list->seen, key, domain) || json_array_append(list->domains, domain))
        return NULL;
    return domain;
}

/* Skips an address that has a country but no ADMD or PRMD, because it names no routable domain. */
static int add_user_domain(void *list, struct amhs_domain d)
{
    if (d.prmd.len == 0 && slice_trim(d.admd, " ").len == 0)
        return X4_OK;
    return entry_of(list, d) ? X4_OK : X4_ENOMEM;
}

static bool add_registered_domains(struct domain_list *list, const struct conf_object *edition)
{
    for (size_t i = 0; i < conf_count(edition, "domains"); i++) {
        char key[AMHS_KEY_SIZE];
        struct slice f[AMHS_FIELDS];
        json_t *domain;

        amhs_row_split(AMHS_DOMAINS, slice_str(conf_item(edition, "domains", i)), f);
        f[DOMAIN_PATTERN] = slice_trim(f[DOMAIN_PATTERN], "*");
        domain = entry_of(list, (struct amhs_domain){f[DOMAIN_C], f[DOMAIN_A], f[DOMAIN_P]});
        if (!domain)
            return false;
        amhs_key_join(f, DOMAIN_SCHEME, key);
        if (json_object_get(list->seen, key))
            continue;
        if (json_object_set(list->seen, key, json_true()) ||
            json_array_append_new(json_object_get(domain, "letters"),
                                  json_stringn(key, f[DOMAIN_PATTERN].len)))
            return false;
    }
    return true;
}

static bool add_domains(struct domain_list *list, struct conf_aftn_edition edition)
{
    if (edition.object && !add_registered_domains(list, edition.object))
        return false;
    return !edition.tables || amhs_each_user_domain(edition.tables, add_user_domain, list) == X4_OK;
}

/* A domain needs no address space if all its AFTN address patterns have routes. The route of the
 * first pattern is shown. */
static void add_aftn_route(const struct mta_settings *settings, int64_t now_ms, json_t *domain)
{
    const json_t *patterns = json_object_get(domain, "letters");
    size_t left = json_array_size(patterns);
    struct mta_matches m;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    while (left--) {
        const char *pattern = json_string_value(json_array_get(patterns, left));
        bool is_only_best_match;

        arena_reset(&arena);
        if (mta_match_letters(settings, now_ms, slice_str(pattern), &arena, &m) || !m.longest)
            break;
        if (left > 0)
            continue;
        is_only_best_match = m.all.count == 1 || m.all.items[1].group != m.longest->group;
        if (!json_object_get(domain, "connector") || is_only_best_match)
            json_object_set_new(domain, "connector",
                                json_string(settings->next_hops[m.all.items->rows->target].dn));
    }
    arena_free(&arena);
}

static const char *edition_state(struct conf_aftn_edition e, int64_t now_ms)
{
    if (e.from_ms > now_ms)
        return "coming";
    return e.until_ms > now_ms ? "in-force" : "past";
}

static json_t *edition_json(struct conf_aftn_edition e, int64_t now_ms)
{
    json_t *from = e.from_ms == INT64_MIN ? NULL : json_integer(e.from_ms);
    json_t *until = e.until_ms == INT64_MAX ? NULL : json_integer(e.until_ms);

    return json_pack(
        "{s:s, s:s, s:o*, s:o*, s:i, s:i, s:i, s:i}", "object", e.object->dn, "state",
        edition_state(e, now_ms), "from", from, "until", until, "domains",
        (int)conf_count(e.object, "domains"), "locations", (int)conf_count(e.object, "locations"),
        "users", (int)conf_count(e.object, "users"), "routes", (int)conf_count(e.object, "routes"));
}

/* Returns the distinct connectors of the routes, in order of increasing cost. */
static json_t *connectors_json(const struct mta_settings *settings,
                               const struct route_matches *routes)
{
    json_t *list = json_array();
    json_t *seen = json_object();

    for (unsigned cost = ROUTE_COST_MIN; cost <= ROUTE_COST_MAX; cost++) {
        for (const struct route_match *m = routes->items; m < routes->items + routes->count; m++) {
            for (size_t i = 0; i < m->count; i++) {
                const struct mta_next_hop *hop = &settings->next_hops[m->rows[i].target];

                if (m->rows[i].cost != cost || json_object_get(seen, hop->dn))
                    continue;
                if (json_object_set(seen, hop->dn, json_true()) == 0)
                    json_array_append_new(list, json_string(hop->dn));
            }
        }
    }
    json_decref(seen);
    return list;
}

/* The routes of an AFTN address prefix include any address spaces that are equally specific. */
static json_t *route_json(struct mta *mta, const struct mta_matches *m,
                          const struct conf_object *edition)
{
    const struct mta_settings *settings = mta_settings_in_force(mta);
    const struct mta_route_query anything = {.from = "", .exclude = ""};
    const size_t start = (size_t)(m->longest - m->all.items);
    const struct route_matches all = {m->all.items + start, m->all.count - start};
    const struct route_matches routes = mta_eligible_routes(settings, &all, anything.from);
    const struct mta_hop_candidate best = mta_best_candidate(mta, &routes, &anything, NULL);
    const struct mta_queue *used = mta_candidate_works(&best) ? best.queue : NULL;
    json_t *alternates = connectors_json(settings, &routes);
    json_t *first;

    first = json_incref(json_array_get(alternates, 0));
    json_array_remove(alternates, 0);
    return json_pack("{s:s, s:o, s:o, s:s*, s:I, s:s*}", "letters", m->letters, "main", first,
                     "alternates", alternates, "in-use", used ? used->dn : NULL, "worked-ms",
                     (json_int_t)(used ? used->flows[MTA_WAY_OUT].flow.succeeded_ms : 0), "edition",
                     m->longest->rows->row >= MTA_ROWS_IMPORTED ? edition->dn : NULL);
}

static json_t *routes_json(struct mta *mta, int64_t now_ms)
{
    const struct mta_settings *settings = mta_settings_in_force(mta);
    const struct mta_letter_table *table = mta_letter_table(settings, now_ms);
    json_t *routes = json_array();
    struct mta_matches m;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t i = 0; i < table->count; i += m.longest->count) {
        arena_reset(&arena);
        if (mta_match_prefix(mta, now_ms, table->rows[i].space, &arena, &m) ||
            json_array_append_new(routes, route_json(mta, &m, table->edition))) {
            x4_json_replace(&routes, NULL);
            break;
        }
    }
    arena_free(&arena);
    return routes;
}

/* with_later also lists the domains of later editions, so that they can get routes in advance. */
static json_t *tables_json(struct mta *mta, int64_t at_ms, bool with_later)
{
    const struct mta_settings *settings = mta_settings_in_force(mta);
    json_t *editions = json_array();
    json_t *domains = json_array();
    json_t *response = NULL;
    struct domain_list list = {settings, domains, .seen = json_object()};
    struct conf_aftn_edition e = {.until_ms = INT64_MIN};
    bool good = true;

    arena_init(&list.arena, LIMIT_ENVELOPE_ARENA);
    while (good && e.until_ms != INT64_MAX) {
        e = conf_aftn_edition(settings->directory, e.until_ms);
        if (e.object)
            good = !json_array_append_new(editions, edition_json(e, at_ms));
        if (good && e.until_ms > at_ms && (with_later || e.from_ms <= at_ms))
            good = add_domains(&list, e);
    }
    arena_free(&list.arena);
    json_decref(list.seen);
    for (size_t i = 0; settings->letter_tables && i < json_array_size(domains); i++)
        add_aftn_route(settings, at_ms, json_array_get(domains, i));
    if (good)
        response = json_pack("{s:s, s:I, s:O, s:O, s:o}", "site",
                             directory_above(settings->directory, settings->server, CONF_SITE)->dn,
                             "now", (json_int_t)mta_wall(mta), "editions", editions, "domains",
                             domains, "routes", routes_json(mta, at_ms));
    json_decref(editions);
    json_decref(domains);
    return response;
}

void control_aftn_tables(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    int64_t at_ms;

    if (control_read_edition_time(ctx, query, reply, &at_ms))
        admin_reply_json(reply,
                         tables_json(control_mta(ctx), at_ms, !admin_query_text(query, "at")));
}

/* ---- the rows, for a gateway ----------------------------------------------------------------- */

void control_aftn_editions(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    admin_reply_json(reply, conf_aftn_editions_json(mta_directory(control_mta(ctx))));
}

void control_aftn_rows(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    json_t *page;

    if (conf_aftn_rows_json(mta_directory(control_mta(ctx)), admin_query_text(query, "version"),
                            (size_t)admin_query_int(query, "offset", 0), &page) == X4_ENOTFOUND)
        admin_reply_error(reply, X4_ENOTFOUND, "this version of the AFTN tables is not available");
    else
        admin_reply_json(reply, page);
}
