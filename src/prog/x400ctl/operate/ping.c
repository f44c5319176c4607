/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl ping": has the MTA open a test association to a peer, and shows how far it got. If it
 * was refused, the answer says by whom, and which attributes to check at both ends. */
#include "prog/x400ctl/operate/operate.h"

#include "conf/directory/directory.h"

#include <string.h>

enum { PORT_MAX = 65535, LAYER_WIDTH = 15 };

/* ---- the listing ----------------------------------------------------------------------------- */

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

    JSON_FOR(step, json_object_get(json, "steps")) {
        print_line(stdout, "%-14s %s", x4_json_text_or(step, "layer", "?"),
                   x4_json_text_or(step, "result", "?"));
        JSON_FOR_MEMBER(key, value, step) {
            if (!json_is_object(value) || json_object_size(value) == 0)
                continue;
            printf("  %s:\n", key);
            print_object(value, 4);
        }
    }
    if (json_is_object(refused)) {
        show_refusal(refused);
    } else {
        printf("%s\n", x4_json_flag(json, "ok") ? "ok" : "failed");
    }
    if (x4_json_text(json, "warning"))
        complain(0, "warning: %s", x4_json_text(json, "warning"));
}

/* ---- the answer ------------------------------------------------------------------------------ */

void tell_refusal(const json_t *refusal)
{
    print_member_fact("Fix", refusal, "fix");
    print_member_fact("Detail", refusal, "text");
    if (!x4_json_text_is(refusal, "side", "network"))
        print_fact("Rejected by", "%s",
                   x4_json_text_is(refusal, "side", "here") ? "this MTA" : "the remote MTA");
    print_member_fact("Expected", refusal, "expected");
    print_member_fact("Got", refusal, "got");
    print_member_fact("Check here", refusal, "fields");
    print_member_fact("Check there", refusal, "peer-fields");
}

static void summarize(const json_t *ping, struct verdict *v)
{
    const bool is_ok = x4_json_flag(ping, "ok");

    verdict_set(v, is_ok ? "ok" : "bad", "%s",
                x4_json_text_or(ping, "summary", is_ok ? "The test passed" : "The test failed"));
}

static void print_step(const json_t *step, const json_t *refusal)
{
    const json_t *detail = json_object_get(step, "detail");
    const char *layer = x4_json_text_or(step, "layer", "?");
    const char *result = x4_json_text_or(step, "result", "?");
    const bool reason_follows =
        x4_json_flag(step, "failed") && x4_json_text_is(refusal, "layer", layer);

    if (strcmp(layer, "association") == 0) /* The word is as wide as the column of labels. */
        layer = x4_json_text_is(step, "result", "released") ? "Unbind" : "Bind";
    if (reason_follows)
        result = "failed";
    if (x4_json_text(detail, "local"))
        print_fact(layer, "%s from %s to %s", result, x4_json_text(detail, "local"),
                   x4_json_text_or(detail, "remote", "?"));
    else if (x4_json_text(detail, "remote"))
        print_fact(layer, "%s: %s", x4_json_text(detail, "remote"), result);
    else if (x4_json_text(detail, "mode"))
        print_fact(layer, "%s: %s, %s", result, x4_json_text(detail, "mode"),
                   x4_json_text_or(detail, "dialogue", "?"));
    else if (x4_json_text(detail, "subject"))
        print_fact(layer, "version %s; %s: %s", x4_json_text_or(detail, "version", "?"), result,
                   x4_json_text(detail, "subject"));
    else
        print_fact(layer, "%s", result);
}

/* The members "connector", "gateway" and "gateway-trouble" are added by add_subjects(), not by the
 * daemon. */
static void print_details(const json_t *ping)
{
    const json_t *refusal = json_object_get(ping, "refused");
    const json_t *to_check = json_object_get(refusal, "peer-fields");
    const char *dn = x4_json_text(ping, "connector");
    const char *gateway = x4_json_text(ping, "gateway");

    JSON_FOR(step, json_object_get(ping, "steps"))
        print_step(step, refusal);
    print_member_fact("Warning", ping, "warning");
    if (!refusal)
        return;
    begin_paragraph();
    if (gateway && find_item(to_check, NULL, "max-associations")) {
        print_fact("Reason", "a gateway reports that it is busy while it cannot reach its mail "
                             "server, AFTN centre or SWIM broker");
        print_member_fact("Health", ping, "gateway-trouble");
        suggest_command("show the gateway's status", "gateway", "show", conf_dn_leaf(gateway),
                        NULL);
        return;
    }
    tell_refusal(refusal);
    if (x4_json_text(refusal, "fix"))
        print_advice("If the partner already accepts this source address, check the other "
                     "attributes. The remote MTA's log has the exact reason.");
    else if (x4_json_text_is(refusal, "side", "there") &&
             find_item(to_check, NULL, "remote-mta-password"))
        print_advice("The remote MTA returns the same error if it has no connector for this MTA, "
                     "or expects a different source address. Its log has the exact reason.");
    if (dn)
        suggest_command("show the connector's settings", "show", "--class", "connector",
                        conf_dn_leaf(dn), NULL);
}

/* ---- whom to call ---------------------------------------------------------------------------- */

static bool has_word(const char *text, const char *word)
{
    const size_t len = strlen(word);

    for (const char *at = text; len && (at = strcasestr(at, word)) != NULL; at++) {
        if ((at == text || strchr(" -_", at[-1])) && strchr(" -_", at[len]))
            return true;
    }
    return false;
}

/* People say "hamburg" for the connector "to Hamburg". Returns the connector that has the name as a
 * word of its own name, or as the name of its peer. Returns NULL if there is none, or after a
 * message if there are several. */
static const char *find_by_word(json_t *connectors, const char *name, int *status)
{
    const char *found = NULL;

    JSON_FOR_MEMBER(dn, connector, connectors) {
        if (!has_word(conf_dn_leaf(dn), name) &&
            !slice_eq_nocase(slice_str(x4_json_text(connector, "remote-mta-name")),
                             slice_str(name)))
            continue;
        if (found) {
            *status = complain(EXIT_REFUSED,
                               "%s is ambiguous: it matches the connectors “%s” and “%s”; to test "
                               "a host with this name, add --port",
                               name, conf_dn_leaf(found), conf_dn_leaf(dn));
            return NULL;
        }
        found = dn;
    }
    if (found)
        complain(0, "testing the connector “%s”; to test the host %s instead, add --port",
                 conf_dn_leaf(found), name);
    else
        complain(0, "connector %s not found; treating it as a host name", name);
    return found;
}

/* Returns the body of the request, which names a connector or else a host. */
static json_t *ping_target(struct ctl *ctl, int *status)
{
    const char *name = ctl->args.word[0];
    const char *dn = *name == '/' ? name : NULL;
    const bool is_host = strpbrk(name, ".:") || args_option(&ctl->args, "port");
    json_t *answer = dn ? NULL : fetch(ctl, "/v1/objects?class=connector", NULL, status);

    if (answer)
        dn = only_one_named(json_object_get(answer, "objects"), name);
    if (answer && !dn && !is_host)
        dn = find_by_word(json_object_get(answer, "objects"), name, status);
    if (dn)
        return keep(ctl, json_pack("{s:s}", "connector", dn));
    return keep(ctl, json_pack("{s:s}", "host", name));
}

/* Adds the connector and its gateway to the result, because the advice after a failure differs for
 * gateways. */
static void add_subjects(struct ctl *ctl, json_t *ping, const char *dn)
{
    json_object_set_new(ping, "connector", json_string(dn));
    if (dn && output_is_for_people() && json_object_get(ping, "refused")) {
        const json_t *connector = fetch(ctl, "/v1/connectors", dn, NULL);

        json_object_set(ping, "gateway", json_object_get(connector, "gateway"));
        json_object_set(ping, "gateway-trouble", json_object_get(connector, "gateway-trouble"));
    }
}

int cmd_ping(struct ctl *ctl)
{
    static const struct answer_form form = {summarize, print_details, show_ping,
                                            .value_column = LAYER_WIDTH};
    const int64_t port = args_int(&ctl->args, "port", 0);
    const char *trace_file = args_option(&ctl->args, "trace");
    const char *trace = NULL;
    struct request r;
    json_t *target;
    int status;
    int trace_status = EXIT_DONE;

    if (args_option(&ctl->args, "port") && (port < 1 || port > PORT_MAX))
        return complain(EXIT_USAGE, "--port: invalid port %lld: expected 1 to %d", (long long)port,
                        PORT_MAX);
    r = request_begin(ctl, "POST", "/v1/ping");
    target = ping_target(ctl, &r.status);
    if (port > 0 && json_object_get(target, "connector"))
        complain(0,
                 "--port can only be used with a host; a connector uses its remote-port setting");
    else if (port > 0)
        json_object_set_new(target, "port", json_integer(port));
    if (trace_file)
        trace = ping_trace_begin(ctl, &r.status);
    if (trace)
        json_object_set_new(target, "tag", json_string(trace));
    request_set_json(&r, json_incref(target));
    if (request_send(&r)) {
        if (!ctl->json)
            add_subjects(ctl, r.json, x4_json_text(target, "connector"));
        print_answer(ctl, r.json, &form);
        r.status = x4_json_flag(r.json, "ok") ? EXIT_DONE : EXIT_REFUSED;
    }
    status = request_end(&r);
    fflush(stdout);
    if (trace)
        trace_status = ping_trace_end(ctl, trace, trace_file);
    return status == EXIT_DONE ? trace_status : status;
}
