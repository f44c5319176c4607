/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl aftn map" shows how an address is mapped, "aftn user" adds an exception, "aftn tables"
 * lists the editions of the tables and their domains, and "aftn route" gives domains to a connector
 * as address spaces. */
#include "prog/x400ctl/config/config.h"

#include "cli/output/answer.h"
#include "conf/schema/dn.h"

#include <strings.h>

/* ---- map ------------------------------------------------------------------------------------- */

static void show_step(const char *title, const json_t *step)
{
    json_t *row;
    size_t i;

    print_line(stdout, "%-10s%s", title, x4_json_text_or(step, "address", "cannot be mapped"));
    print_line(stdout, "%-10s%s", "", x4_json_text_or(step, "why", ""));
    json_array_foreach(json_object_get(step, "rows"), i, row)
    {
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
        printf("Not symmetric: an answer would not come back to this address.\n");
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

static void show_tables(const json_t *json)
{
    static const struct column editions[] = {
        {"object", "=EDITION", table_add_leaf},
        {"state", "STATE", table_add_member},
        {"from", "=FROM", table_add_time},
        {"domains", ">DOMAINS", table_add_member},
        {"locations", ">LOCATIONS", table_add_member},
        {"users", ">USERS", table_add_member},
        {NULL},
    };
    static const struct column domains[] = {
        {"name", "=DOMAIN", table_add_member},
        {"connector", "CONNECTOR", add_route},
        {"letters", "~LETTERS", table_add_member},
        {NULL},
    };

    show_list(json_object_get(json, "editions"), editions, "no tables; see x400ctl aftn import");
    if (!json_array_size(json_object_get(json, "domains")))
        return;
    printf("\n");
    show_list(json_object_get(json, "domains"), domains, "");
}

int cmd_aftn_tables(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/aftn/tables", show_tables);
}

/* ---- route ----------------------------------------------------------------------------------- */

void offer_aftn_routes(struct ctl *ctl, const char *connector)
{
    json_t *domains = json_object_get(fetch(ctl, "/v1/aftn/tables", NULL, NULL), "domains"),
           *domain;
    char why[64];
    size_t i, count = 0;

    json_array_foreach(domains, i, domain) count += lacks_route(domain);
    snprintf(why, sizeof(why), "%zu domain%s no route", count, count == 1 ? " has" : "s have");
    if (!json_array_size(domains))
        suggest_command("the AMC's address tables", "aftn", "import", "FOLDER", NULL);
    if (count) {
        suggest_command(why, "aftn", "tables", NULL);
        suggest_command("or --rest for all of them", "aftn", "route", connector, "DOMAIN", NULL);
    }
}

static bool is_called(const json_t *domain, const char *word)
{
    json_t *letters;
    size_t i;

    json_array_foreach(json_object_get(domain, "letters"), i, letters)
    {
        if (slice_eq_nocase(slice_str(json_string_value(letters)), slice_str(word)))
            return true;
    }
    return strcasecmp(x4_json_text_or(domain, "name", ""), word) == 0;
}

/* Adds the spaces of the domains that a word names, or with NULL of those without a route. Letters
 * name two domains if they are about to move from one to the other. */
static bool add_spaces(const json_t *domains, const char *word, json_t *spaces)
{
    const size_t before = json_array_size(spaces);
    json_t *domain;
    size_t i;

    json_array_foreach(domains, i, domain)
    {
        if (word ? is_called(domain, word) : lacks_route(domain))
            json_array_append(spaces, json_object_get(domain, "space"));
    }
    return json_array_size(spaces) > before;
}

int cmd_aftn_route(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "PATCH", "/v1/objects");
    json_t *spaces = json_array(), *domains;

    if (ctl->args.word_count < 2 && !args_option(&ctl->args, "rest"))
        r.status = complain(EXIT_USAGE, "name domains of x400ctl aftn tables, or give --rest");
    domains = json_object_get(fetch(ctl, "/v1/aftn/tables", NULL, &r.status), "domains");
    for (size_t i = 1; r.status == EXIT_DONE && i < ctl->args.word_count; i++) {
        if (!add_spaces(domains, ctl->args.word[i], spaces))
            r.status = complain(EXIT_REFUSED, "there is no domain '%s'; see x400ctl aftn tables",
                                ctl->args.word[i]);
    }
    if (args_option(&ctl->args, "rest"))
        add_spaces(domains, NULL, spaces);
    for (size_t i = 0; args_option(&ctl->args, "cost") && i < json_array_size(spaces); i++)
        json_array_set_new(spaces, i,
                           json_pack("{s:O, s:s}", "space", json_array_get(spaces, i), "cost",
                                     args_option(&ctl->args, "cost")));
    request_append_dn(&r, "connector", ctl->args.word[0]);
    request_set_json(&r, json_pack("{s:o}", "address-spaces+", spaces));
    return send_change(&r);
}
