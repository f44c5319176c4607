/* SPDX-License-Identifier: Apache-2.0 */
/* connector, associations, route, ping. */
#include "prog/x400ctl/operate/operate.h"

#include "api/spec/columns.h"

#include <stdlib.h>
#include <string.h>

enum { PORT_MAX = 65535 };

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

static void show_connector(const json_t *json)
{
    print_object(json, 0);
}

/* METHOD on the connector that the command names, with something behind its path. */
static int on_connector(struct ctl *ctl, const char *method, const char *behind,
                        const struct upload *upload, void (*show)(const json_t *json))
{
    struct answer answer = {.status = 0};
    struct buf dn, request;
    int status;

    buf_init(&dn, PATH_MAX_LEN);
    buf_init(&request, PATH_MAX_LEN);
    if (resolve_connector(ctl, ctl->args.word[0], &dn, &status)) {
        buf_printf(&request, "%s /v1/connectors", method);
        path_dn(&request, buf_cstr(&dn));
        buf_text(&request, behind);
        status = api(ctl, buf_cstr(&request) ? buf_cstr(&request) : "GET /", upload, &answer);
        if (status == EXIT_DONE)
            finish(ctl, answer.json, show);
        answer_free(&answer);
    }
    buf_free(&request);
    buf_free(&dn);
    return status;
}

int cmd_connector_show(struct ctl *ctl)
{
    return on_connector(ctl, "GET", "", NULL, show_connector);
}

static void show_done(const json_t *json)
{
    const json_t *warnings = json_object_get(json, "warnings");
    const char *action = text_member(json, "action");
    size_t i;
    json_t *item;

    printf("%s\n", action ? action : "done");
    json_array_foreach(warnings, i, item) printf("warning: %s\n", json_string_value(item));
}

int cmd_connector_open(struct ctl *ctl)
{
    return on_connector(ctl, "POST", "/open", NULL, show_done);
}

int cmd_connector_collect(struct ctl *ctl)
{
    return on_connector(ctl, "POST", "/collect", NULL, show_done);
}

int cmd_connector_close(struct ctl *ctl)
{
    return on_connector(ctl, "POST", "/close", NULL, show_done);
}

int cmd_connector_enable(struct ctl *ctl)
{
    return on_connector(ctl, "POST", "/enable", NULL, show_done);
}

int cmd_connector_disable(struct ctl *ctl)
{
    return on_connector(ctl, "POST", "/disable", NULL, show_done);
}

int cmd_connector_pause(struct ctl *ctl)
{
    struct upload upload = {.content_type = "application/json"};
    struct buf body;
    int status;

    buf_init(&body, PATH_MAX_LEN);
    buf_printf(&body, "{\"urgent-passes\": %s",
               args_option(&ctl->args, "urgent-too") ? "false" : "true");
    if (args_option(&ctl->args, "until"))
        buf_printf(&body, ", \"until-ms\": %lld", (long long)args_time(&ctl->args, "until"));
    buf_text(&body, "}");
    upload.body = buf_view(&body);
    status = on_connector(ctl, "POST", "/pause", &upload, show_done);
    buf_free(&body);
    return status;
}

int cmd_connector_resume(struct ctl *ctl)
{
    return on_connector(ctl, "POST", "/resume", NULL, show_done);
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
    if (!text)
        return;
    printf("%-12s ", label);
    print_safe(stdout, text);
    printf("%s", remark ? ": " : "");
    print_safe(stdout, remark ? remark : "");
    printf("\n");
}

static void show_route(const json_t *json)
{
    const char *chosen = text_member(json, "chosen");
    struct table table;
    size_t i;
    json_t *c;

    show_fact("address", text_member(json, "normal-form"), NULL);
    json_array_foreach(json_object_get(json, "redirections"), i, c)
        show_fact("to deputy", text_member(c, "to"), text_member(c, "why"));
    printf("\n");
    table_begin(&table, "=|CONNECTOR|ADDRESS SPACE|>COST|=USABLE|+WHY");
    json_array_foreach(json_object_get(json, "candidates"), i, c)
    {
        const char *name = text_member(c, "connector");
        const bool usable = json_is_true(json_object_get(c, "usable"));

        table_add(&table, usable && name && chosen && strcmp(name, chosen) == 0 ? "=>" : " ");
        table_add_leaf(&table, c, name ? "connector" : "mailbox");
        table_add_member(&table, c, "space");
        table_add_member(&table, c, "cost");
        table_add_member(&table, c, "usable");
        table_add_member(&table, c, "why");
    }
    table_end(&table, "no connector is a candidate");
    printf("\n%-12s ", "goes to");
    print_safe(stdout, chosen ? chosen : "nowhere: a non-delivery report would be generated");
    printf("\n");
    show_fact("because", text_member(json, "no-route"), NULL);
    show_fact("or to", text_member(json, "default-recipient"),
              "the default recipient, if the originator allows it");
}

/* False after a message. */
static bool add_source(struct ctl *ctl, struct buf *request, int *status)
{
    const char *name = args_option(&ctl->args, "source");
    struct buf dn;
    bool found;

    if (!name)
        return true;
    buf_init(&dn, PATH_MAX_LEN);
    found = resolve_connector(ctl, name, &dn, status);
    api_add_parameter(request, "source", buf_cstr(&dn));
    buf_free(&dn);
    return found;
}

int cmd_route(struct ctl *ctl)
{
    struct answer answer;
    struct buf request;
    int status;

    if (!value_check("route", "ADDRESS", ctl->args.word[0]))
        return EXIT_USAGE;
    buf_init(&request, PATH_MAX_LEN);
    buf_text(&request, "GET /v1/route");
    api_add_parameter(&request, "address", ctl->args.word[0]);
    api_add_parameter(&request, "originator", args_option(&ctl->args, "from"));
    api_add_parameter(&request, "size", args_option(&ctl->args, "size"));
    if (!add_source(ctl, &request, &status)) {
        buf_free(&request);
        return status;
    }
    status = buf_cstr(&request) ? api(ctl, buf_cstr(&request), NULL, &answer) : EXIT_USAGE;
    if (status == EXIT_DONE) {
        finish(ctl, answer.json, show_route);
        if (!text_member(answer.json, "chosen"))
            status = EXIT_REFUSED;
    }
    if (buf_cstr(&request))
        answer_free(&answer);
    buf_free(&request);
    return status;
}

static void show_refusal(const json_t *refused)
{
    static const char *const titles[][2] = {{"fields", "check here"},
                                            {"peer-fields", "check there"}};
    json_t *shown = json_deep_copy(refused);

    for (size_t i = 0; i < sizeof(titles) / sizeof(*titles); i++) {
        json_t *fields = json_object_get(refused, titles[i][0]);

        json_object_del(shown, titles[i][0]);
        if (json_array_size(fields))
            json_object_set(shown, titles[i][1], fields);
    }
    printf("refused:\n");
    print_object(shown, 2);
    json_decref(shown);
}

static void show_ping(const json_t *json)
{
    const json_t *refused = json_object_get(json, "refused");
    size_t i;
    json_t *step;

    json_array_foreach(json_object_get(json, "steps"), i, step)
    {
        const char *key;
        json_t *value;

        printf("%-14s ", text_member(step, "layer") ? text_member(step, "layer") : "?");
        print_safe(stdout, text_member(step, "result") ? text_member(step, "result") : "?");
        printf("\n");
        json_object_foreach(step, key, value)
        {
            if (!json_is_object(value) || json_object_size(value) == 0)
                continue;
            printf("  %s:\n", key);
            print_object(value, 4);
        }
    }
    if (json_is_object(refused)) {
        show_refusal(refused);
    } else {
        printf("%s\n", json_is_true(json_object_get(json, "ok")) ? "ok" : "failed");
    }
}

/* The connector of this name, else a host. */
static json_t *ping_target(struct ctl *ctl, int *status)
{
    const char *name = ctl->args.word[0];
    struct answer answer;
    json_t *target = NULL;
    const char *dn;

    *status = EXIT_DONE;
    if (*name == '/')
        return json_pack("{s:s}", "connector", name);
    *status = api(ctl, "GET /v1/objects?class=connector", NULL, &answer);
    dn = only_one_named(json_object_get(answer.json, "objects"), name);
    if (dn)
        target = json_pack("{s:s}", "connector", dn);
    answer_free(&answer);
    return target ? target : json_pack("{s:s}", "host", name);
}

int cmd_ping(struct ctl *ctl)
{
    struct answer answer = {.status = 0};
    int64_t port = args_int(&ctl->args, "port", 0);
    json_t *target;
    char *text;
    int status;

    if (args_option(&ctl->args, "port") && (port < 1 || port > PORT_MAX)) {
        complain(0, "--port: %lld is not a port, 1 to %d", (long long)port, PORT_MAX);
        return EXIT_USAGE;
    }
    target = ping_target(ctl, &status);
    if (port > 0 && json_object_get(target, "connector"))
        complain(0, "--port can only be used with a host; a connector has its remote-port");
    else if (port > 0)
        json_object_set_new(target, "port", json_integer(port));
    text = json_dumps(target, JSON_COMPACT);
    if (status == EXIT_DONE) {
        struct upload upload = {.content_type = "application/json", .body = slice_str(text)};

        status = api(ctl, "POST /v1/ping", &upload, &answer);
        if (status == EXIT_DONE) {
            finish(ctl, answer.json, show_ping);
            if (!json_is_true(json_object_get(answer.json, "ok")))
                status = EXIT_REFUSED;
        }
        answer_free(&answer);
    }
    free(text);
    json_decref(target);
    return status;
}
