/* SPDX-License-Identifier: Apache-2.0 */
/* Tests a gateway by connecting through its connector, as "x400ctl ping" does. Missing status
 * reports do not prove that a gateway has stopped: a gateway on another host
 * never reports, and in a cluster its node may be down. A gateway that does report is tested only
 * if there are signs that the connector cannot reach it. */
#include "management/gateways/known.h"

#include "management/common/context.h"

#include <stdlib.h>

/* Each test makes the gateway contact its non-X.400 side, so a working gateway is tested less
 * often. */
enum { TEST_AGAIN_MS = 10 * SECOND_MS, TEST_WORKING_MS = 30 * SECOND_MS };

struct test {
    struct gateways *all;
    char dn[]; /* a copy, because the gateway may be removed during the test */
};

/* Recognizes a "busy" rejection, the only kind that lists max-associations as the first attribute
 * to check. */
static bool is_busy(const json_t *refused)
{
    const char *first = json_string_value(json_array_get(json_object_get(refused, "fields"), 0));

    return first && strcmp(first, "max-associations") == 0;
}

/* Returns true if the failure suggests that the connector does not reach the gateway. A gateway
 * responds "busy" only after accepting the connector's name and password, but any other rejection
 * could come from a different program. refused is an OpenRefusal, or NULL. */
static bool suggests_unreachable(const json_t *refused)
{
    return refused && !x4_json_text_is(refused, "layer", "this MTA") && !is_busy(refused);
}

static json_t *describe_other_listener(const struct conf_object *connector, const json_t *refused)
{
    const long long port = connector ? conf_int(connector, "remote-port") : 0;

    if (x4_json_text(refused, "got"))
        return json_sprintf("a different MTA, %s, is listening on port %lld",
                            x4_json_text(refused, "got"), port);
    return json_sprintf("the program on port %lld is not the gateway, or its settings do not match "
                        "the connector (%s)",
                        port, x4_json_text_or(refused, "summary", ""));
}

/* Converts a test result (API type Ping) to an observation. */
static json_t *observation_of_test(const struct control *c, const struct known_gateway *k,
                                   const json_t *ping)
{
    const json_t *refused = json_object_get(ping, "refused");
    const bool is_listening = !x4_json_text_is(refused, "side", "network") &&
                              !x4_json_text_is(refused, "layer", "names") &&
                              !x4_json_text_is(refused, "layer", "association");
    const char *state = "running";
    json_t *why = NULL;

    if (x4_json_text_is(refused, "layer", "this MTA"))
        return NULL;
    if (is_listening && suggests_unreachable(refused))
        return json_pack("{s:s, s:s, s:b, s:o}", "source", "tested", "state", "stopped",
                         "other-answers", true, "why",
                         describe_other_listener(gateway_connector_object(c, k), refused));
    if (!is_listening && x4_json_text_is(k->best, "state", "stopped") &&
        x4_json_flag(json_object_get(k->best, "told"), "stopping"))
        return json_copy(k->best); /* The gateway's shutdown report is more informative. */
    if (refused) {
        state = is_listening ? "blocked" : "stopped";
        why = json_sprintf("%s (%s)", x4_json_text_or(refused, "summary", ""),
                           x4_json_text_or(refused, "text", ""));
    }
    return json_pack("{s:s, s:s, s:o*, s:O*}", "source", "tested", "state", state, "why", why,
                     "told", is_listening ? NULL : json_object_get(k->best, "told"));
}

/* Returns the gateway's reported listening port if it differs from the connector's port, or else
 * 0. */
static long long mismatched_port(const struct control *c, const struct known_gateway *k)
{
    const struct conf_object *connector = gateway_connector_object(c, k);
    const long long port = x4_json_int(json_object_get(k->best, "told"), "port");

    return connector && port != conf_int(connector, "remote-port") ? port : 0;
}

static json_t *why_unreached(const struct control *c, const struct known_gateway *k,
                             const json_t *refused)
{
    const struct conf_object *connector = gateway_connector_object(c, k);

    if (!connector || !suggests_unreachable(refused))
        return NULL;
    /* Blame the port mismatch only for a network error. If a program responds, the port is probably
     * forwarded. */
    if (mismatched_port(c, k) && x4_json_text_is(refused, "side", "network"))
        return json_sprintf(
            "it listens on port %lld, while its connector is configured for port %lld (%s)",
            mismatched_port(c, k), (long long)conf_int(connector, "remote-port"),
            x4_json_text_or(refused, "summary", ""));
    return json_sprintf("its connector cannot connect to it: %s",
                        x4_json_text_or(refused, "summary", ""));
}

static void test_finished(void *ctx, json_t *ping)
{
    struct test *t = ctx;
    struct known_gateway *k = NULL;

    if (task_release(t->all))
        k = gateway_find(t->all, t->dn);
    if (k) {
        k->is_being_tested = false;
        k->test_at = control_now(t->all->task.c) +
                     (x4_json_flag(ping, "ok") ? TEST_WORKING_MS : TEST_AGAIN_MS);
        k->reachability_test_at = k->test_at;
        if (is_reporting(k->best))
            x4_json_replace(&k->unreached,
                            why_unreached(t->all->task.c, k, json_object_get(ping, "refused")));
        else
            gateway_set_observation(t->all, k, observation_of_test(t->all->task.c, k, ping));
        gateway_save_report(t->all, k);
    }
    json_decref(ping);
    free(t);
}

/* Only the node that owns the connector's queue runs the test, because that node has the
 * connector's source address. */
static void start_test(struct gateways *all, struct known_gateway *k)
{
    const struct control *c = all->task.c;
    const struct mta_queue *queue = gateway_queue(c, k);
    struct connector_figures figures;
    json_t *params;
    struct test *t;

    if (!queue || !mta_is_home(queue))
        return;
    if (!connector_figures(queue, &figures) || !figures.enabled)
        return;
    if (mta_is_inquiry(c->p.mta))
        return;
    t = malloc(sizeof(*t) + strlen(k->dn) + 1);
    if (!t)
        return;
    t->all = all;
    memcpy(t->dn, k->dn, strlen(k->dn) + 1);
    params = json_pack("{s:s}", "connector", queue->dn);
    k->is_being_tested = true;
    task_hold(all);
    if (connectors_ping(c->p.connectors,
                        &(struct connector_ping){params, NULL, test_finished, t, true})) {
        k->is_being_tested = false;
        task_release(all);
        free(t);
    }
    json_decref(params);
}

static void test_if_due(struct gateways *all, struct known_gateway *k)
{
    const struct control *c = all->task.c;

    /* Stopping the gateway does not make it reachable. */
    if (x4_json_text_is(k->best, "source", "tested") &&
        !x4_json_text_is(k->best, "state", "stopped"))
        x4_json_replace(&k->unreached, NULL);
    k->reachability_test_at = 0;
    if (control_now(c) < k->test_at || k->is_being_tested || k->is_elsewhere)
        return;
    k->test_at = control_now(c) + TEST_AGAIN_MS;
    if (!gateway_connector(c, k))
        gateway_set_observation(
            all, k,
            json_pack("{s:s, s:s}", "state", "stopped", "why",
                      "it has not reported its status and has no connector configured"));
    start_test(all, k);
}

/* Tests a reporting gateway if its port does not match or its connector has failed. Neither is
 * proof of a fault: the port may be forwarded, and the failure may predate the gateway's start. A
 * fault that a test has found is cleared only by another test. */
static void test_if_unreachable(struct gateways *all, struct known_gateway *k)
{
    const struct control *c = all->task.c;
    const struct mta_queue *queue = gateway_queue(c, k);
    const int64_t age_ms =
        mta_wall(c->p.mta) - x4_json_int(json_object_get(k->best, "told"), "started-ms");
    struct connector_figures figures;
    bool needs_test = false;

    if (queue && !mta_is_home(queue))
        return;
    if (queue && connector_figures(queue, &figures) && figures.enabled) {
        const bool connector_failed = suggests_unreachable(figures.failure) && age_ms >= SILENCE_MS;

        needs_test = k->unreached || mismatched_port(c, k) || connector_failed;
    }
    if (!needs_test) {
        x4_json_replace(&k->unreached, NULL);
        k->reachability_test_at = 0;
    } else if (control_now(c) >= k->reachability_test_at && !k->is_being_tested) {
        k->reachability_test_at = control_now(c) + TEST_AGAIN_MS;
        start_test(all, k);
    }
}

void gateway_test_if_due(struct gateways *all, struct known_gateway *k)
{
    if (is_reporting(k->best))
        test_if_unreachable(all, k);
    else
        test_if_due(all, k);
}
