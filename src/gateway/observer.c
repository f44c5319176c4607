/* SPDX-License-Identifier: Apache-2.0 */
/* The two threads by which operators see a gateway in x400d. One posts its state and observations
 * to /v1/observations, as soon as something is new and at least every two seconds. The other runs
 * the checks of core/health.h, which may take long.
 *
 * They have a connection to x400d of their own, and share no lock with a thread that passes mail
 * while they wait. */
#include "gateway/observer.h"

#include "api/client/client.h"
#include "base/json.h"
#include "gateway/core/connection.h"
#include "gateway/core/node.h"
#include "gateway/core/observations.h"
#include "gateway/p1/credentials.h"
#include "gateway/p1/p1.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/state.h"

#include <assert.h>

enum {
    REST_MS = 100, /* between two posts, so that under load each carries many observations */
    HEARTBEAT_MS = 2 * SECOND_MS,
    RETRY_MS = SECOND_MS,
    PATIENCE_S = 5,
    LAST_PATIENCE_S = 1,
    LAST_POSTS = 10,
    BODY_MAX = 16 * MIB,
    HTTP_OK = 200,
    HTTP_BAD_REQUEST = 400,
    HTTP_FORBIDDEN = 403,
    HTTP_NOT_FOUND = 404,
};

/* Returns the HTTP status, or 0 if there is no answer. With a body the request is a POST. */
static unsigned call_api(struct observer *o, const char *target, json_t *body)
{
    const struct api_request request = {
        body ? "POST" : "GET",       target,
        .json = json_incref(body),   .socket = conf_str(&o->gateway->node, "control"),
        .connection = o->connection, .patience_s = o->is_stopping ? LAST_PATIENCE_S : PATIENCE_S,
        .stopping = &o->interrupted};
    struct api_result result;
    json_t *answer = api_json(&request, &result);

    if (body && result.status == HTTP_OK)
        health_apply_answer(o->gateway->health, answer);
    /* An x400d that denies all reports, or is too old for them, cannot refuse a copy either. */
    if (body ? result.status == HTTP_OK : result.status == HTTP_NOT_FOUND)
        applicant_admit(&o->applicant);
    else if (result.status == HTTP_FORBIDDEN)
        applicant_admit(&o->applicant);
    else if (strcmp(result.error, "exists") == 0)
        applicant_refuse(&o->applicant, result.why);
    json_decref(answer);
    return result.status;
}

/* If the gateway has a certificate for each side, it reports the one that expires first. */
static void describe_certificate(const struct gateway *g, json_t *state)
{
    const char *file = NULL;
    struct lifetime life = {.ends_ms = INT64_MAX};
    json_t *certificate;

    if (g->program->certificate_lifetime)
        life = g->program->certificate_lifetime(g, &file);
    if (g->credentials && credentials_own_lifetime(g).ends_ms <= life.ends_ms) {
        file = conf_str(&g->node, "certificate");
        life = credentials_own_lifetime(g);
    }
    if (!file)
        return;
    certificate = json_pack("{s:s, s:I, s:I}", "file", file, "begins-ms",
                            (json_int_t)life.begins_ms, "ends-ms", (json_int_t)life.ends_ms);
    if (!g->credentials)
        json_object_set_new(certificate, "p1-unencrypted", json_true());
    json_object_set_new(state, "certificate", certificate);
}

static json_t *describe_addresses(const struct observer *o)
{
    json_t *addresses = json_object();

    for (size_t i = 0; i <= GATEWAY_LISTENERS && o->addresses[i]; i++)
        daemon_report_address(o->addresses[i], addresses);
    return addresses;
}

/* Returns the API's type ObservedGateway. */
static json_t *describe(const struct observer *o)
{
    const struct gateway *g = o->gateway;
    struct settings *s = in_force_get_for_report(g);
    json_t *state =
        json_pack("{s:s, s:s, s:s, s:s*, s:s*, s:I, s:b}", "program", g->program->name, "version",
                  g->program->version, "mta-name", conf_str(&g->node, "mta-name"), "object",
                  s ? s->object : NULL, "connector", s ? s->connector : NULL, "started-ms",
                  (json_int_t)o->started_ms, "stopping", o->is_stopping);

    settings_unref(&s);
    json_object_set_new(state, "port", json_integer(node_address(g, "p1-listen").port));
    json_object_set_new(state, "listen-addresses", describe_addresses(o));
    describe_certificate(g, state);
    observations_describe(g->observations, state);
    return state;
}

/* A batch is taken only when x400d answers, because events are limited while they are buffered. */
static bool find_audience(struct observer *o)
{
    const bool answers = call_api(o, "/v1/gateways", NULL) == HTTP_OK;

    observations_set_availability(o->gateway->observations,
                                  answers ? MTA_AVAILABLE : MTA_UNREACHABLE);
    return answers;
}

static unsigned post(struct observer *o)
{
    unsigned status;

    if (!o->batch)
        o->batch = observations_take(o->gateway->observations);
    json_object_set_new(o->batch, "gateway", describe(o));
    json_object_set(o->batch, "instance", o->applicant.instance);
    status = o->batch ? call_api(o, "/v1/observations", o->batch) : 0;
    /* Discard a batch that is too large or invalid, because it would block all later batches. */
    if (status == HTTP_OK || status == HTTP_BAD_REQUEST ||
        json_dumpb(o->batch, NULL, 0, JSON_COMPACT) >= BODY_MAX) {
        x4_json_replace(&o->batch, NULL);
    }
    return status;
}

/* Returns how long to wait before the next call, even if something new is observed. */
static int64_t tell(struct observer *o)
{
    enum { DENIED_MS = HOUR_MS };
    unsigned status;

    o->is_heard &= observations_mta_is_available(o->gateway->observations);
    if (!o->is_heard && !find_audience(o))
        return RETRY_MS;
    status = post(o);
    if (!status)
        observations_set_availability(o->gateway->observations, MTA_UNREACHABLE);
    o->is_heard = status == HTTP_OK;
    /* x400d logs each denial, and rights change only when one of the two is restarted. */
    if (status == HTTP_FORBIDDEN && find_audience(o))
        return DENIED_MS;
    return o->is_heard ? REST_MS : RETRY_MS;
}

void observer_begin(struct observer *o)
{
    assert(o->gateway->observations);
    o->started_ms = clock_wall_ms();
    o->connection = api_connection_new();
    applicant_begin(&o->applicant, o->gateway);
    o->first_delay_ms = tell(o);
    applicant_continue_unanswered(&o->applicant);
}

void *observer_report_thread(void *ctx)
{
    struct observer *o = ctx;
    const struct gateway *g = o->gateway;
    int64_t heartbeat_at = clock_ms() + HEARTBEAT_MS;
    int64_t delay_ms = o->first_delay_ms;

    while (connection_is_quiet(g->stop, clock_ms() + delay_ms)) {
        if (o->is_heard && clock_ms() < heartbeat_at && !observations_have_changed(g->observations))
            continue;
        heartbeat_at = clock_ms() + HEARTBEAT_MS;
        delay_ms = tell(o);
    }
    return NULL;
}

static int check_sockets(const struct observer *o, struct why *why)
{
    for (size_t i = 0; i < sizeof(o->sockets) / sizeof(o->sockets[0]); i++) {
        const enum path_state state = path_watch_state(o->sockets[i]);

        if (state == PATH_IN_PLACE)
            continue;
        why_set(why, X4_ENET, "the socket %s %s", path_watch_path(o->sockets[i]),
                path_state_text(state));
        return why_blame(why, X4_ENET, FAULT_SOCKETS);
    }
    return X4_OK;
}

static int run_check(const struct observer *o, enum gateway_check check, struct why *why)
{
    const struct gateway *g = o->gateway;

    switch (check) {
    case CHECK_OTHER_SIDE: return p1_check_other_side(g, why);
    case CHECK_RESOURCES:
        if (state_test_write(g->state, why))
            return X4_EIO;
        return g->program->test ? g->program->test(g, why) : X4_OK;
    case CHECK_SOCKETS:
        if (check_sockets(o, why))
            return X4_ENET;
        return g->program->test_inbound ? g->program->test_inbound(g, why) : X4_OK;
    default: return p1_pool_try(g->pool, clock_ms() + (int64_t)PATIENCE_S * SECOND_MS, why);
    }
}

void *observer_check_thread(void *ctx)
{
    const struct observer *o = ctx;
    const struct gateway *g = o->gateway;
    struct why why = {""};

    while (connection_is_quiet(g->stop, clock_ms() + SECOND_MS)) {
        if (state_check_directory(g->state, &why))
            observe_check(g, CHECK_RESOURCES, X4_EIO, &why);
        if (check_sockets(o, &why))
            observe_check(g, CHECK_SOCKETS, X4_ENET, &why);
        for (enum gateway_check check = 0; check < GATEWAY_CHECKS; check++) {
            if (health_is_check_due(g->health, check))
                observe_check(g, check, run_check(o, check, &why), &why);
        }
    }
    return NULL;
}

void observer_finish(struct observer *o)
{
    o->interrupted = false;
    o->is_stopping = true;
    for (int n = 0; o->connection && n < LAST_POSTS; n++) {
        tell(o);
        if (!o->is_heard || !observations_have_changed(o->gateway->observations))
            break;
    }
    api_connection_free(&o->connection);
    json_decref(o->batch);
    json_decref(o->applicant.instance);
}
