/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that list connectors and associations, give orders to a connector, and explain a
 * route. */
#include "prog/x400ctl/operate/operate.h"

#include "api/spec/columns.h"
#include "conf/directory/directory.h"

#include <stdlib.h>
#include <string.h>

static void show_connectors(const json_t *json)
{
#define COLUMN(name, value, title, cell) {name, title, cell},
    static const struct column columns[] = {CONNECTOR_COLUMNS(COLUMN){NULL}};
#undef COLUMN

    show_list(json, columns, "no connectors");
}

int cmd_connector_list(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/connectors", show_connectors);
}

/* Begins a request about the connector that the command names, with something behind its path. */
static struct request connector_request(struct ctl *ctl, const char *method, const char *behind)
{
    struct request r = request_begin(ctl, method, "/v1/connectors");

    request_append_dn(&r, "connector", ctl->args.word[0]);
    buf_text(&r.target, behind);
    return r;
}

static void show_done(const json_t *json)
{
    const json_t *warnings = json_object_get(json, "warnings");
    size_t i;
    json_t *item;

    printf("%s\n", x4_json_text_or(json, "action", "done"));
    json_array_foreach(warnings, i, item) printf("warning: %s\n", json_string_value(item));
}

/* The second word of the command, such as "open", is the last step of the path. */
int cmd_connector_action(struct ctl *ctl)
{
    struct request r = connector_request(ctl, "POST", "/");

    buf_text(&r.target, ctl->args.command->name + strlen("connector "));
    return request_show(&r, show_done);
}

int cmd_connector_pause(struct ctl *ctl)
{
    struct request r = connector_request(ctl, "POST", "/pause");
    json_t *body = json_pack("{s:b}", "urgent-passes", !args_option(&ctl->args, "urgent-too"));

    if (args_option(&ctl->args, "until"))
        json_object_set_new(body, "until-ms", json_integer(args_time(&ctl->args, "until")));
    request_set_json(&r, body);
    return request_show(&r, show_done);
}

static void add_tls(struct table *table, const json_t *object, const char *name)
{
    table_add_member(table, json_object_get(object, name), "version");
}

static void show_associations(const json_t *json)
{
    static const struct column columns[] = {{"node", "?=NODE", table_add_member},
                                            {"association", ">NUMBER", table_add_member},
                                            {"connector", "CONNECTOR", table_add_leaf},
                                            {"direction", "=DIRECTION", table_add_member},
                                            {"peer", "PEER", table_add_member},
                                            {"local", "+LOCAL", table_add_member},
                                            {"mode", "+MODE", table_add_member},
                                            {"dialogue", "+DIALOGUE", table_add_member},
                                            {"tls", "TLS", add_tls},
                                            {"state", "=STATE", table_add_member},
                                            {"sent", ">SENT", table_add_member},
                                            {"received", ">RECEIVED", table_add_member},
                                            {NULL}};

    show_list(json, columns, "no associations");
}

int cmd_associations(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/associations", show_associations);
}

static void show_fact(const char *label, const char *text, const char *remark)
{
    if (text)
        print_line(stdout, "%-12s %s%s%s", label, text, remark ? ": " : "", remark ? remark : "");
}

static void show_route(const json_t *json)
{
    const char *chosen = x4_json_text(json, "chosen");
    struct table table;
    size_t i;
    json_t *c;

    show_fact("address", x4_json_text(json, "normal-form"), NULL);
    json_array_foreach(json_object_get(json, "redirections"), i, c)
        show_fact("to deputy", x4_json_text(c, "to"), x4_json_text(c, "why"));
    if (x4_json_text(json, "copy-to"))
        show_fact("copy to", x4_json_text(json, "copy-to"), "the mailbox delivers to both");
    printf("\n");
    table_begin(&table, "=|CONNECTOR|ADDRESS SPACE|>COST|=USABLE|+WHY");
    json_array_foreach(json_object_get(json, "candidates"), i, c)
    {
        const char *name = x4_json_text(c, "connector");
        const bool usable = x4_json_flag(c, "usable");

        table_add(&table, usable && name && chosen && strcmp(name, chosen) == 0 ? "=>" : " ");
        table_add_leaf(&table, c, name ? "connector" : "mailbox");
        table_add_member(&table, c, "space");
        table_add_member(&table, c, "cost");
        table_add_member(&table, c, "usable");
        table_add_member(&table, c, "why");
    }
    table_end(&table, "no connector is a candidate");
    printf("\n");
    if (chosen && output_is_for_people())
        chosen = conf_dn_leaf(chosen);
    show_fact("goes to", chosen ? chosen : "nowhere: a non-delivery report would be generated",
              NULL);
    show_fact("because", x4_json_text(json, "no-route"), NULL);
    show_fact("or to", x4_json_text(json, "default-recipient"),
              "the default recipient, if the originator allows it");
}

int cmd_route(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    struct request r = request_begin(ctl, "GET", "/v1/route");

    if (!value_check("route", "ADDRESS", args->word[0]))
        r.status = EXIT_USAGE;
    request_add(&r, "address", resolve_address(ctl, args->word[0], false, &r.status));
    request_add(&r, "originator", args_option(args, "from"));
    request_add_option(&r, "size");
    request_add(&r, "source", resolve(ctl, "connector", args_option(args, "source"), &r.status));
    if (request_print(&r, show_route) && !x4_json_text(r.json, "chosen"))
        r.status = EXIT_REFUSED;
    return request_end(&r);
}
