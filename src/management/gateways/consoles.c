/* SPDX-License-Identifier: Apache-2.0 */
/* Receives the status reports of web consoles, and detects consoles that are not reporting. */
#include "management/gateways/known.h"

#include "api/spec/rights.h"
#include "conf/node/console.h"
#include "management/common/handlers.h"

#include <stdio.h>

enum { CONSOLE_VALID_S = 60, CONSOLES_MAX = 64, OBSERVATION_MAX = 64 * KIB };

/* In a cluster each node watches its own consoles. */
static const char *own_node(const struct control *c)
{
    return c->cluster_view ? c->p.node : "";
}

#define FIRST_CONSOLE "first console"

/* A site that has accounts is expected to run a web console. An empty report acts as a placeholder
 * until a console reports to any node, or an operator dismisses the alert. */
static void expect_first_console(struct gateways *all)
{
    const struct control *c = all->task.c;
    const json_t *last = json_object_get(all->heard[HEARD_CONSOLES], FIRST_CONSOLE);

    if (!json_object_get(all->heard[HEARD_DISMISSALS], FIRST_CONSOLE) &&
        mta_does_upkeep(c->p.mta) && directory_next(mta_directory(c->p.mta), CONF_ACCOUNT, NULL)) {
        observations_refresh(all);
        if (!last || !x4_json_text_is(last, "node", own_node(c)))
            observations_update(
                all, HEARD_CONSOLES, FIRST_CONSOLE,
                json_pack("{s:s, s:i}", "node", own_node(c), "valid-s", CONSOLE_VALID_S),
                json_object());
    } else if (last) {
        observations_set(all, HEARD_CONSOLES, FIRST_CONSOLE, NULL);
    }
}

json_t *programs_consoles(struct control *c)
{
    json_t *heard = c->gateways ? c->gateways->heard[HEARD_CONSOLES] : NULL;
    json_t *list = json_array();
    json_t *report;
    const char *key;
    void *next;

    if (heard)
        expect_first_console(c->gateways);
    json_object_foreach_safe(heard, next, key, report)
    {
        if (x4_json_flag(report, "replaced") && observation_is_overdue(c->gateways, report))
            observations_set(c->gateways, HEARD_CONSOLES, key, NULL);
        else if (x4_json_text_is(report, "node", own_node(c))) {
            json_t *row = json_copy(json_object_get(report, "gist"));

            observations_mark_if_overdue(c->gateways, HEARD_CONSOLES, key, report);
            json_object_set(row, "missed", json_object_get(report, "missed"));
            json_array_append_new(list, row);
        }
    }
    return list;
}

json_t *programs_console_addresses(const struct control *c)
{
    json_t *addresses = json_object();

    JSON_FOR_MEMBER(key, report, c->gateways->heard[HEARD_CONSOLES]) {
        if (x4_json_text_is(report, "node", own_node(c)) && !x4_json_flag(report, "missed"))
            json_object_update(
                addresses, json_object_get(json_object_get(report, "gist"), "listen-addresses"));
    }
    return addresses;
}

/* A web console is identified by the path of its certificate. When a console reports a new path, it
 * replaces any existing consoles that then stop reporting. */
void consoles_mark_replaced(struct gateways *all, bool at_once)
{
    observations_update(all, HEARD_DISMISSALS, FIRST_CONSOLE, json_object(), NULL);
    JSON_FOR_MEMBER(key, report, all->heard[HEARD_CONSOLES]) {
        if (!x4_json_text_is(report, "node", own_node(all->task.c)))
            continue;
        if (json_object_update_new(
                report, json_pack("{s:b, s:b}", "replaced", true, "missed", at_once)) == 0)
            observations_set(all, HEARD_CONSOLES, key, report);
    }
}

static bool is_observation(json_t *body)
{
    const json_t *peers = json_object_get(body, "peers"), *files = json_object_get(body, "files");
    bool good =
        json_unpack_ex(body, NULL, JSON_VALIDATE_ONLY, "{s:s, s?I, s:[], s?[], s?{} !}",
                       "certificate", "ends-ms", "peers", "files", "listen-addresses") == 0 &&
        json_array_size(peers) <= CONF_PEERS;

    for (size_t i = 0; good && i < json_array_size(peers); i++)
        good =
            json_unpack_ex(json_array_get(peers, i), NULL, JSON_VALIDATE_ONLY,
                           "{s:s, s:b, s?s, s?I !}", "name", "standby", "missing", "ahead-s") == 0;
    for (size_t i = 0; good && i < json_array_size(files); i++)
        good = json_unpack_ex(json_array_get(files, i), NULL, JSON_VALIDATE_ONLY,
                              "{s:s, s:s, s:b, s:[], s:[]}", "attribute", "file", "in-use",
                              "used-by", "contents") == 0;
    return good && json_dumpb(body, NULL, 0, JSON_COMPACT) <= OBSERVATION_MAX;
}

void console_receive_report(struct gateways *all, json_t *body, struct admin_reply *reply)
{
    const char *node = own_node(all->task.c);
    char key[CONF_DN_MAX];
    json_t *last;

    snprintf(key, sizeof(key), "%s:%s", node, x4_json_text_or(body, "certificate", ""));
    last = json_object_get(all->heard[HEARD_CONSOLES], key);
    if (!(admin_reply_rights(reply) & API_CONSOLE)) {
        admin_reply_error(reply, X4_EDENIED, "permission denied: this request requires %s",
                          api_right_holder(API_CONSOLE));
    } else if (!is_observation(body)) {
        admin_reply_error(reply, X4_EINVAL,
                          "invalid request: expected certificate, ends-ms and up to %d peers",
                          CONF_PEERS);
    } else if (!last && json_object_size(all->heard[HEARD_CONSOLES]) >= CONSOLES_MAX) {
        admin_reply_error(reply, X4_ELIMIT, "limit of %d web consoles reached", CONSOLES_MAX);
    } else {
        if (!last)
            consoles_mark_replaced(all, false);
        /* Force a write, so that these flags are also cleared in the store. */
        if (x4_json_flag(last, "replaced") || x4_json_flag(last, "missed"))
            json_object_del(last, "gist");
        observations_update(all, HEARD_CONSOLES, key,
                            json_pack("{s:s, s:i}", "node", node, "valid-s", CONSOLE_VALID_S),
                            json_deep_copy(body));
        admin_reply_json(reply, json_pack("{s:i}", "valid-s", CONSOLE_VALID_S));
    }
}
