/* SPDX-License-Identifier: Apache-2.0 */
/* The commands for the nodes of a cluster: they list them, ask whether one is ready, drain it
 * for maintenance, resume it, and forget one that is gone. */
#include "prog/x400ctl/operate/operate.h"

#include "conf/directory/directory.h"
#include "os/clock/clock.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

enum { POLL_US = 100 * 1000, DRAIN_S = 120, NAMES_SHOWN = 8 };

static void add_mark(struct table *table, const json_t *node, const char *name)
{
    table_add(table, x4_json_flag(node, name) ? "*" : " ");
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

static void show_nodes(const json_t *json)
{
    static const struct column columns[] = {
        {"self", "=", add_mark},
        {"node", "=NODE", table_add_member},
        {"state", "=STATE", table_add_member},
        {"version", "VERSION", table_add_member},
        {"revision", ">REVISION", table_add_member},
        {"started-ms", "=STARTED", table_add_time},
        {"counts.associations", ">ASSOC", table_add_member},
        {"counts.queued", ">QUEUED", table_add_member},
        {"queues", "+HOME OF", add_queues},
        {NULL},
    };

    show_list(json, columns, "no nodes");
    JSON_FOR(node, json) {
        JSON_FOR(fault, json_object_get(node, "problems")) {
            print_labelled("PROBLEM: ", node, "node");
            print_labelled(": ", fault, "kind");
            print_labelled(": ", fault, "object");
            print_labelled(": ", fault, "text");
            printf("\n");
        }
    }
    JSON_FOR(node, json) {
        if (json_array_size(json_object_get(node, "queues")) > NAMES_SHOWN) {
            report_truncation(0, "queues",
                              "run x400ctl connector list to see the node of each queue");
            break;
        }
    }
}

int cmd_node_list(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/nodes", show_nodes);
}

static void show_state(const json_t *node)
{
    print_labelled("", node, "node");
    print_labelled(": ", node, "state");
    print_labelled(": ", node, "why");
    printf("\n");
}

/* Begins a request about the node that the command names, or else about the one to which we are
 * connected. */
static struct request node_request(struct ctl *ctl, const char *method, const char *behind)
{
    struct request r = request_begin(ctl, method, "/v1/node%s", behind);

    request_add(&r, "node", ctl->args.word_count ? ctl->args.word[0] : NULL);
    return r;
}

int cmd_node_ready(struct ctl *ctl)
{
    const bool resumes = strcmp(args_verb(&ctl->args), "resume") == 0;
    struct request r = node_request(ctl, resumes ? "POST" : "GET", resumes ? "/resume" : "");

    if (request_print(&r, show_state) && !x4_json_text_is(r.json, "state", "ready"))
        r.status = EXIT_PROBLEMS;
    return request_end(&r);
}

static void show_claim(const json_t *claim)
{
    print_labelled("", claim, "node");
    print_labelled(x4_json_flag(claim, "claims") ? ": claimed: " : ": not claimed: ", claim, "why");
    printf("\n");
}

int cmd_node_claim(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "POST", "/v1/node/claim");

    request_add(&r, "address", ctl->args.word[0]);
    request_add(&r, "owner", ctl->args.word[1]);
    if (request_print(&r, show_claim) && !x4_json_flag(r.json, "claims"))
        r.status = EXIT_PROBLEMS;
    return request_end(&r);
}

static void show_missing(const json_t *answer)
{
    const json_t *hosts = json_object_get(answer, "hosts");
    const json_t *planned = json_object_get(answer, "planned");

    if (json_array_size(hosts) + json_array_size(planned) == 0)
        puts("No host is missing");
    JSON_FOR(host, hosts)
        print_fact("Missing", "%s", json_string_value(host));
    JSON_FOR(host, planned)
        print_fact("Missing", "%s (planned)", json_string_value(host));
}

static void add_host(json_t *hosts, const char *name)
{
    if (json_array_append_new(hosts, json_string(name)) != 0)
        json_array_append_new(hosts, json_null()); /* x400d rejects the whole list. */
}

int cmd_node_missing(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "POST", "/v1/node/missing");
    json_t *hosts = json_array();
    json_t *planned = json_array();

    for (size_t i = 0; i < (size_t)ctl->args.word_count; i++)
        add_host(hosts, ctl->args.word[i]);
    for (size_t i = 0; args_each(&ctl->args, "planned", i); i++)
        add_host(planned, args_each(&ctl->args, "planned", i));
    request_set_json(&r, json_pack("{s:o, s:o}", "hosts", hosts, "planned", planned));
    return request_show(&r, show_missing);
}

int cmd_node_forget(struct ctl *ctl)
{
    struct request r = node_request(ctl, "DELETE", "");

    return request_show(&r, show_state);
}

int cmd_node_drain(struct ctl *ctl)
{
    const int64_t began = clock_ms() / 1000, timeout = args_int(&ctl->args, "timeout", DRAIN_S);
    const bool waits = !args_option(&ctl->args, "no-wait");
    struct request r = node_request(ctl, "POST", "/drain");

    while (request_send(&r) && waits && !x4_json_text_is(r.json, "state", "drained")) {
        if (x4_json_text_is(r.json, "state", "ready") ||
            x4_json_text_is(r.json, "state", "broken")) {
            r.status = complain(EXIT_REFUSED, "the node was resumed or restarted while draining");
        } else if (clock_ms() / 1000 - began > timeout) {
            r.status =
                complain(EXIT_TEMPORARY, "the node is not drained yet; see x400ctl node list");
        } else {
            request_end(&r);
            usleep(POLL_US);
            r = node_request(ctl, "GET", "");
        }
    }
    if (r.status == EXIT_DONE)
        print_result(ctl, r.json, show_state);
    return request_end(&r);
}
