/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl aftn map" shows how an address is mapped, "aftn user" adds an exception, "aftn tables"
 * lists the editions of the tables with their domains and routes, and "aftn route" assigns AFTN
 * prefixes and domains to a connector. */
#include "prog/x400ctl/aviation/aviation.h"

#include "aviation/amhs/address/address.h"
#include "cli/output/answer.h"
#include "conf/schema/dn.h"
#include "prog/x400ctl/config/new_file.h"

#include <stdlib.h>
#include <strings.h>

/* ---- map ------------------------------------------------------------------------------------- */

static void show_step(const char *title, const json_t *step)
{
    print_line(stdout, "%-10s%s", title, x4_json_text_or(step, "address", "cannot be mapped"));
    print_line(stdout, "%-10s%s", "", x4_json_text_or(step, "why", ""));
    JSON_FOR(row, json_object_get(step, "rows")) {
        print_line(stdout, "%-10s%s: %s", "", x4_json_text_or(row, "table", ""),
                   x4_json_text_or(row, "row", ""));
    }
}

static void show_map(const json_t *json)
{
    const json_t *back = json_object_get(json, "back");
    const char *tables = x4_json_text(json, "tables");

    show_step(x4_json_text_is(json, "direction", "to-amhs") ? "to AMHS" : "to AFTN",
              json_object_get(json, "there"));
    if (back)
        show_step("and back", back);
    print_line(stdout, "%-10s%s", "tables",
               tables ? conf_dn_leaf(tables) : "none; see x400ctl aftn import");
    if (back && !x4_json_flag(json, "symmetric"))
        printf("Not symmetric: a reply would not reach this address.\n");
}

int cmd_aftn_map(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/aftn/map");

    r.too_long = "the address is too long";
    request_add(&r, "address", ctl->args.word[0]);
    request_add_option(&r, "at");
    if (request_print(&r, show_map) && !json_object_get(r.json, "back"))
        r.status = EXIT_REFUSED;
    return request_end(&r);
}

int cmd_aftn_user(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "POST", "/v1/objects");
    const char *address = resolve_address(ctl, ctl->args.word[1], false, &r.status);

    request_set_json(&r, json_pack("{s:s, s:s, s:{s:s?}}", "class", "aftn-user", "name",
                                   ctl->args.word[0], "attributes", "or-address", address));
    return send_change(&r);
}

/* ---- tables ---------------------------------------------------------------------------------- */

static bool lacks_route(const json_t *domain)
{
    return !x4_json_flag(domain, "own") && !x4_json_text(domain, "connector");
}

static void add_route(struct table *table, const json_t *domain, const char *name)
{
    if (x4_json_text(domain, name))
        table_add_leaf(table, domain, name);
    else
        table_add(table, lacks_route(domain) ? "(no route)" : "(ours)");
}

static void add_alternates(struct table *table, const json_t *route, const char *name)
{
    const json_t *all = json_object_get(route, name);
    struct buf text;

    buf_init(&text, CONF_DN_MAX);
    JSON_FOR_AT(i, item, all)
        buf_printf(&text, "%s%s", i ? ", " : "", conf_dn_leaf(json_string_value(item)));
    table_add(table, text.len && buf_cstr(&text) ? buf_cstr(&text) : "-");
    buf_free(&text);
}

static void add_use(struct table *table, const json_t *route, const char *name)
{
    const char *dn = x4_json_text(route, name);

    table_add_format(table, "%s%s", dn ? conf_dn_leaf(dn) : caption("(none: mail waits)"),
                     dn && !x4_json_int(route, "worked-ms") ? " (not tried yet)" : "");
}

static void show_tables(const json_t *json)
{
    static const struct column editions[] = {
        {"object", "=EDITION", table_add_leaf},
        {"state", "STATE", table_add_member},
        {"from", "=FROM", table_add_time},
        {"domains", ">DOMAINS", table_add_member},
        {"locations", ">LOCATIONS", table_add_member},
        {"users", ">USERS", table_add_member},
        {"routes", ">ROUTES", table_add_member},
        {NULL},
    };
    static const struct column domains[] = {
        {"name", "=DOMAIN", table_add_member},
        {"connector", "CONNECTOR", add_route},
        {"letters", "~LETTERS", table_add_member},
        {NULL},
    };
    static const struct column routes[] = {
        {"letters", "=LETTERS", table_add_member},
        {"main", "MAIN", table_add_leaf},
        {"alternates", "ALTERNATE", add_alternates},
        {"in-use", "CHOSEN", add_use},
        {"worked-ms", "LAST WORKED", table_add_time},
        {"edition", "EDITION", table_add_leaf},
        {NULL},
    };

    show_list(json_object_get(json, "editions"), editions, "no tables; see x400ctl aftn import");
    if (!json_array_size(json_object_get(json, "domains")))
        return;
    printf("\n");
    show_list(json_object_get(json, "domains"), domains, "");
    if (!json_array_size(json_object_get(json, "routes")))
        return;
    printf("\n");
    show_list(json_object_get(json, "routes"), routes, "");
}

int cmd_aftn_tables(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/aftn/tables");

    request_add_option(&r, "at");
    return request_show(&r, show_tables);
}

/* ---- route ----------------------------------------------------------------------------------- */

void offer_aftn_routes(struct ctl *ctl, const char *connector)
{
    json_t *domains = json_object_get(fetch(ctl, "/v1/aftn/tables", NULL, NULL), "domains");
    char why[64];
    size_t count = 0;

    JSON_FOR(domain, domains) {
        if (lacks_route(domain))
            count++;
    }
    snprintf(why, sizeof(why), "%zu domain%s no route", count, count == 1 ? " has" : "s have");
    if (!json_array_size(domains))
        suggest_command("import the AMC address tables", "aftn", "import", "FOLDER", NULL);
    if (count) {
        suggest_command(why, "aftn", "tables", NULL);
        suggest_command("add a route; --rest routes them all", "aftn", "route", connector, "DOMAIN",
                        NULL);
    }
}

/* Counts a domain's address prefixes that equal the argument, extend it, or are a prefix of it. */
struct prefix_matches {
    size_t same, longer, shorter;
};

/* A '*' in the pattern matches any character. */
static size_t matching_length(const char *pattern, const char *word)
{
    size_t n;

    for (n = 0; word[n]; n++) {
        if (pattern[n] != '*' && strncasecmp(pattern + n, word + n, 1) != 0)
            break;
    }
    return n;
}

static struct prefix_matches count_prefix_matches(const json_t *domain, const char *word)
{
    struct prefix_matches k = {0};

    JSON_FOR(row, json_object_get(domain, "letters")) {
        const char *pattern = json_string_value(row);
        const size_t n = matching_length(pattern, word);

        if (strcasecmp(pattern, word) == 0)
            k.same++;
        else if (!pattern[n])
            k.shorter++;
        else if (!word[n])
            k.longer++;
    }
    return k;
}

/* Adds the routes for one argument, which is a domain name or an AFTN address prefix.
 *
 * A prefix selects its whole domain if it covers all of the domain, or if it is one of several
 * States in a domain that has no route. It selects two domains if it is about to move from one to
 * the other. The prefix also gets a route of its own only where the domain's address space is not
 * enough: for an alternate route, for stations at our own location, and to change an existing route
 * for that prefix. */
static bool add_destination(struct ctl *ctl, const json_t *tables, const char *word, json_t *spaces,
                            json_t *letters)
{
    const bool may_be_prefix = amhs_is_beginning(slice_str(word));
    bool is_name = false;
    bool is_registered_prefix = false;
    bool is_known = false;
    bool needs_prefix_route = args_option(&ctl->args, "alternate") != NULL;
    const size_t before = json_array_size(spaces);

    JSON_FOR(route, json_object_get(tables, "routes")) {
        if (x4_json_text_is(route, "letters", word))
            needs_prefix_route = true;
    }
    JSON_FOR(domain, json_object_get(tables, "domains")) {
        const struct prefix_matches k = count_prefix_matches(domain, word);
        const bool name_matches = strcasecmp(x4_json_text_or(domain, "name", ""), word) == 0;
        const bool is_whole =
            k.same + k.longer == json_array_size(json_object_get(domain, "letters"));
        const bool is_state_prefix = strlen(word) <= 2 && !k.shorter;
        const bool is_first_route =
            is_state_prefix && lacks_route(domain) && !args_option(&ctl->args, "alternate");
        const bool covers_domain = is_whole || is_first_route || !may_be_prefix;
        const bool is_selected_by_prefix = k.same && covers_domain;

        if (name_matches || is_selected_by_prefix)
            json_array_append(spaces, json_object_get(domain, "space"));
        if (k.same && x4_json_flag(domain, "own") && strlen(word) > 2)
            needs_prefix_route = true;
        if (name_matches)
            is_name = true;
        if (k.same)
            is_registered_prefix = true;
        if (k.same || k.longer || k.shorter)
            is_known = true;
    }
    if (!may_be_prefix)
        return is_name || is_registered_prefix;
    if (is_name && !is_registered_prefix)
        return true;
    if (json_array_size(spaces) > before && !needs_prefix_route)
        return true;
    if (is_registered_prefix && json_array_size(spaces) == before)
        complain(0,
                 "%s is routed separately from its domain; to route the whole domain, specify the "
                 "domain name",
                 word);
    if (!is_known && strlen(word) == AMHS_LETTERS) { /* A full address may be in the user table. */
        struct request r = request_begin(ctl, "GET", "/v1/aftn/map");

        request_add(&r, "address", word);
        is_known = json_object_get(request_fetch(&r, NULL), "back") != NULL;
    }
    return is_known && !json_array_append_new(letters, json_string(word));
}

/* Adds routes to a list attribute, replacing existing entries for the same destination. */
static void put_routes(json_t *object, const char *attribute, const json_t *routes,
                       const char *cost)
{
    json_t *list = json_object_get(object, attribute);

    if (!list && json_array_size(routes))
        json_object_set_new(object, attribute, json_array());
    list = json_object_get(object, attribute);
    JSON_FOR(route, routes) {
        for (size_t n = json_array_size(list); n-- > 0;)
            if (json_equal(json_object_get(json_array_get(list, n), "space"), route))
                json_array_remove(list, n);
        json_array_append_new(list, cost ? json_pack("{s:O, s:s}", "space", route, "cost", cost)
                                         : json_incref(route));
    }
}

/* Uses a configuration document, so that both connectors change in one revision. */
static int route_with_alternate(struct ctl *ctl, const json_t *spaces, const json_t *letters)
{
    enum { USUAL_COST = 50 };
    const char *cost = args_option(&ctl->args, "cost") ? args_option(&ctl->args, "cost") : "1";
    const unsigned long above = strtoul(cost, NULL, 10) + 1;
    const char *names[] = {ctl->args.word[0], args_option(&ctl->args, "alternate")};
    const char *costs[] = {
        cost, arena_printf(&ctl->names, "%lu", above > USUAL_COST ? above : USUAL_COST)};
    json_t *objects = keep(ctl, json_object());
    int status = EXIT_DONE;
    char *text;

    for (size_t i = 0; i < 2; i++) {
        const char *dn = resolve(ctl, "connector", names[i], &status);
        json_t *object = json_object_get(fetch(ctl, "/v1/objects", dn, &status), "object");

        if (status != EXIT_DONE)
            return status;
        json_object_del(object, "defaults");
        put_routes(object, "address-spaces", spaces, costs[i]);
        put_routes(object, "aftn-routes", letters, costs[i]);
        json_object_set(objects, dn, object);
    }
    if (json_object_size(objects) < 2)
        return complain(EXIT_USAGE, "a connector cannot be its own alternate");
    text = yaml_of_new(json_pack("{s:O}", "objects", objects));
    if (!text)
        return complain(EXIT_TEMPORARY, "out of memory");
    status = apply_document(ctl, "aftn route", slice_str(text));
    free(text);
    return status;
}

int cmd_aftn_route(struct ctl *ctl)
{
    json_t *spaces = keep(ctl, json_array());
    json_t *letters = keep(ctl, json_array());
    json_t *tables, *patch;
    int status = EXIT_DONE;
    struct request r;

    if (ctl->args.word_count < 2 && !args_option(&ctl->args, "rest"))
        return complain(
            EXIT_USAGE,
            "specify AFTN address prefixes, domains (see x400ctl aftn tables), or --rest");
    tables = fetch(ctl, "/v1/aftn/tables", NULL, &status);
    for (size_t i = 1; status == EXIT_DONE && i < ctl->args.word_count; i++) {
        if (!add_destination(ctl, tables, ctl->args.word[i], spaces, letters))
            status = complain(EXIT_REFUSED,
                              "'%s' is not a known domain or upper-case AFTN address prefix; see "
                              "x400ctl aftn tables",
                              ctl->args.word[i]);
    }
    if (status != EXIT_DONE)
        return status;
    JSON_FOR(domain, json_object_get(tables, "domains")) {
        if (args_option(&ctl->args, "rest") && lacks_route(domain))
            json_array_append(spaces, json_object_get(domain, "space"));
    }
    if (args_option(&ctl->args, "alternate"))
        return route_with_alternate(ctl, spaces, letters);
    patch = json_pack("{s:[]}", "address-spaces+");
    put_routes(patch, "address-spaces+", spaces, args_option(&ctl->args, "cost"));
    put_routes(patch, "aftn-routes+", letters, args_option(&ctl->args, "cost"));
    r = request_begin(ctl, "PATCH", "/v1/objects");
    request_append_dn(&r, "connector", ctl->args.word[0]);
    request_set_json(&r, patch);
    return send_change(&r);
}
