/* SPDX-License-Identifier: Apache-2.0 */
/* node: list, ready, drain, resume, forget. */
#include "prog/x400ctl/operate/operate.h"

#include "clock/clock.h"
#include "conf/directory.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

enum { POLL_US = 100 * 1000, DRAIN_S = 120, NAMES_SHOWN = 8 };

static void add_mark(struct table *table, const json_t *node, const char *name)
{
    table_add(table, json_is_true(json_object_get(node, name)) ? "*" : " ");
}

static void add_count(struct table *table, const json_t *node, const char *name)
{
    table_add_member(table, json_object_get(node, "counts"), name);
}

static void add_queues(struct table *table, const json_t *node, const char *name)
{
    const json_t *queues = json_object_get(node, name);
    const char *dn;
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    for (size_t i = 0; i < NAMES_SHOWN && (dn = json_string_value(json_array_get(queues, i))); i++)
        buf_printf(&text, "%s%s", i ? ", " : "", *dn == '/' ? conf_dn_leaf(dn) : dn);
    if (json_array_size(queues) > NAMES_SHOWN)
        buf_printf(&text, " and %zu more", json_array_size(queues) - NAMES_SHOWN);
    table_add(table, buf_cstr(&text));
    buf_free(&text);
}

static void print_after(const char *lead, const char *text)
{
    if (!text)
        return;
    printf("%s", lead);
    print_safe(stdout, text);
}

static void show_nodes(const json_t *json)
{
    static const struct column columns[] = {
        {"self", "=", add_mark},
        {"node", "=NODE", table_add_member},
        {"state", "=STATE", table_add_member},
        {"version", "VERSION", table_add_member},
        {"revision", ">REVISION", table_add_member},
        {"started-ms", "=STARTED", table_add_time},
        {"associations", ">ASSOC", add_count},
        {"queued", ">QUEUED", add_count},
        {"queues", "+HOME OF", add_queues},
        {NULL},
    };
    json_t *node, *problem;
    size_t i, k;

    show_list(json, columns, "no nodes");
    json_array_foreach(json, i, node)
    {
        json_array_foreach(json_object_get(node, "problems"), k, problem)
        {
            print_after("PROBLEM: ", text_member(node, "node"));
            print_after(": ", text_member(problem, "kind"));
            print_after(": ", text_member(problem, "text"));
            printf("\n");
        }
    }
}

int cmd_node_list(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/nodes", show_nodes);
}

static void show_state(const json_t *node)
{
    print_after("", text_member(node, "node"));
    print_after(": ", text_member(node, "state"));
    print_after(": ", text_member(node, "why"));
    printf("\n");
}

static bool is(const struct answer *node, const char *state)
{
    return slice_eq(slice_str(text_member(node->json, "state")), slice_str(state));
}

static int on_node(struct ctl *ctl, const char *what, struct answer *answer)
{
    struct buf request;
    int status;

    buf_init(&request, PATH_MAX_LEN);
    buf_text(&request, what);
    api_add_parameter(&request, "node", ctl->args.word_count ? ctl->args.word[0] : NULL);
    status = api(ctl, buf_cstr(&request) ? buf_cstr(&request) : "GET /", NULL, answer);
    buf_free(&request);
    return status;
}

static int expect_ready(struct ctl *ctl, const char *request)
{
    struct answer node;
    int status = on_node(ctl, request, &node);

    if (status == EXIT_DONE) {
        finish(ctl, node.json, show_state);
        status = is(&node, "ready") ? EXIT_DONE : EXIT_PROBLEMS;
    }
    answer_free(&node);
    return status;
}

int cmd_node_ready(struct ctl *ctl)
{
    return expect_ready(ctl, "GET /v1/node");
}

int cmd_node_resume(struct ctl *ctl)
{
    return expect_ready(ctl, "POST /v1/node/resume");
}

int cmd_node_forget(struct ctl *ctl)
{
    struct answer node;
    int status = on_node(ctl, "DELETE /v1/node", &node);

    if (status == EXIT_DONE)
        status = finish(ctl, node.json, show_state);
    answer_free(&node);
    return status;
}

int cmd_node_drain(struct ctl *ctl)
{
    const int64_t began = clock_ms() / 1000, patience = args_int(&ctl->args, "timeout", DRAIN_S);
    const bool waits = !args_option(&ctl->args, "no-wait");
    struct answer node;
    int status = on_node(ctl, "POST /v1/node/drain", &node);

    while (status == EXIT_DONE && waits && !is(&node, "drained")) {
        if (is(&node, "ready") || is(&node, "broken")) {
            status = complain(EXIT_REFUSED, "the node was resumed or restarted meanwhile");
        } else if (clock_ms() / 1000 - began > patience) {
            status = complain(EXIT_TEMPORARY, "the node is not drained yet; see x400ctl node list");
        } else {
            answer_free(&node);
            usleep(POLL_US);
            status = on_node(ctl, "GET /v1/node", &node);
        }
    }
    if (status == EXIT_DONE)
        finish(ctl, node.json, show_state);
    answer_free(&node);
    return status;
}
