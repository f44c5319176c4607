/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that polls x400d once a second. It fetches the accounts, and the MTA's state for the
 * browsers. It delivers the console's audit events, and reports when our certificate expires and
 * whether the consoles of other MTAs answer. This file also starts and stops the other background
 * threads. */
#include "prog/x400-admin/upstream/upstream.h"

#include "conf/schema/values.h"
#include "daemon/listener.h"
#include "prog/x400-admin/accounts/state_file.h"
#include "prog/x400-admin/common/audit.h"
#include "prog/x400-admin/https/https.h"
#include "prog/x400-admin/upstream/live_feed.h"
#include "prog/x400-admin/upstream/mail_waiters.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { ROUND_MS = 1000, REST_MS = 100, FRESH_WAIT_MS = 2000, THREADS = 4 };

struct poller {
    struct console *console;
    pthread_mutex_t lock;
    pthread_cond_t changed;
    pthread_t threads[THREADS];
    size_t thread_count;
    json_t *peers;            /* an ObservedPeer for each that has been asked so far */
    uint64_t begun, finished; /* counts of polls */
    bool hurry;
    atomic_uint readers;
    atomic_bool up;
    int64_t since_ms; /* when up last changed; 0: before the first poll */
};

static json_t *by_name(json_t *connectors)
{
    json_t *map = json_object();

    JSON_FOR(connector, connectors)
        json_object_set(map, x4_json_text_or(connector, "connector", ""), connector);
    json_decref(connectors);
    return map;
}

static const struct part {
    const char *name, *target;
    bool for_readers;
    json_t *(*convert)(json_t *answer);
} parts[] = {
    {"status", "/v1/status", false},
    {"attention", "/v1/attention", false},
    {"connectors", "/v1/connectors", true, by_name},
    {"associations", "/v1/associations", true},
};

/* Fetches each part of the state. A part whose request fails keeps its last known value.
 * Returns false if x400d does not answer at all. */
static bool fetch_parts(struct poller *w, json_t *state, struct api_result *result)
{
    for (const struct part *p = parts; p < parts + sizeof(parts) / sizeof(parts[0]); p++) {
        json_t *answer;

        if (p->for_readers && w->readers == 0 && w->up)
            continue;
        answer = call_json(w->console, (struct api_request){"GET", p->target}, result);
        if (!result->status)
            return false;
        if (answer)
            json_object_set_new(state, p->name, p->convert ? p->convert(answer) : answer);
    }
    return true;
}

static void post_report(struct console *c, json_t *body, struct api_result *result)
{
    json_decref(call_json(
        c, (struct api_request){"POST", "/v1/observations", .json = json_incref(body)}, result));
}

/* Reports our certificates, our addresses and the state of the peers to x400d. x400d evaluates
 * them, so that the resulting alerts have events and owners like all others, and appear in x400ctl.
 * Returns false if x400d does not respond. */
static bool post_observations(struct console *c, json_t *peers, struct api_result *result)
{
    /* Without TLS there are no peers either, so the report only shows that the console is
     * running. */
    json_t *body = c->tls ? https_observations(c->tls, peers)
                          : json_pack("{s:s, s:[]}", "certificate", "", "peers");
    json_t *addresses = json_object();

    for (size_t i = 0; i < c->conf.listener_count; i++)
        daemon_report_address(&c->conf.listeners[i], addresses);
    json_object_set_new(body, "listen-addresses", addresses);
    post_report(c, body, result);
    json_decref(body);
    return result->status != 0;
}

static void print_link_state(struct poller *w, const char *why)
{
    const char *control = conf_str(&w->console->conf.top, "control");
    json_t *command = why ? NULL : account_sync_first_account_hint(w->console);

    if (why)
        fprintf(stderr, "x400d is not responding at %s: %s\n", control, why);
    else if (w->since_ms)
        fprintf(stderr, "x400d is now responding at %s\n", control);
    if (command)
        printf("no accounts exist yet; to create the first account, run: %s\n",
               json_string_value(command));
    json_decref(command);
}

/* Sends one batch of audit events to x400d. Returns true if the batch was removed from the
 * queue. */
static bool deliver_audit(struct console *c)
{
    json_t *batch = audit_next_batch(c->audit);
    const struct api_request request = {"POST", "/v1/audit", .json = json_incref(batch)};
    struct api_result result = {.status = 0};
    bool is_done;

    if (batch)
        json_decref(call_json(c, request, &result));
    /* Drop a batch that is rejected as malformed, or it would block the queue forever. */
    is_done = result.status == 200 || result.status == 400;
    if (is_done)
        audit_remove_batch(c->audit, batch, result.status == 200);
    json_decref(batch);
    return is_done;
}

/* Only this thread modifies c->public_hosts. The self-signed certificate is not replaced when a
 * name is added, because monitors and other consoles have pinned it. */
static void update_public_hosts(struct console *c, const json_t *hosts)
{
    const bool is_self_signed = c->tls && !conf_str(&c->conf.top, "certificate");

    if (hosts == c->public_hosts || json_equal(hosts, c->public_hosts))
        return;
    pthread_mutex_lock(&c->hosts_lock);
    x4_json_replace(&c->public_hosts, json_deep_copy(hosts));
    pthread_mutex_unlock(&c->hosts_lock);
    for (size_t i = 0; is_self_signed && i < json_array_size(hosts); i++) {
        const char *host = json_string_value(json_array_get(hosts, i));

        if (host && conf_is_host_name(host) && !https_has_name(c->tls, host))
            AUDIT(c, EVENT_CONSOLE_NAME_MISSING, EV_STR("file", https_certificate_file(c->tls)),
                  EV_STR("host", host));
    }
    state_save(c);
}

static void poll_once(struct poller *w)
{
    struct console *c = w->console;
    json_t *state = feed_next_state(c->feed);
    json_t *peers = copy_under_lock(&w->lock, &w->peers, NULL);
    struct api_result result;
    bool up;

    account_sync_fetch(c, &result);
    if (result.status == 200 && deliver_audit(c))
        state_save(c);
    up = result.status == 200 && post_observations(c, peers, &result) &&
         fetch_parts(w, state, &result);
    if (up)
        update_public_hosts(c, json_object_get(json_object_get(state, "status"), "public-hosts"));
    json_object_set_new(state, "peers", peers);
    if ((up != w->up || !w->since_ms) && !c->stopping) {
        print_link_state(w, up ? NULL : result.why);
        w->since_ms = clock_wall_ms();
        w->up = up;
    }
    json_object_set_new(state, "link",
                        json_pack("{s:b, s:I, s:s*}", "up", (int)w->up, "since-ms",
                                  (json_int_t)w->since_ms, "why", w->up ? NULL : result.why));
    if (state)
        feed_set_state(c->feed, state);
}

static void *run(void *ctx)
{
    struct poller *w = ctx;

    while (!w->console->stopping) {
        const int64_t next = clock_ms() + ROUND_MS;

        usleep(REST_MS * 1000); /* This pause limits the rate of hurried polls. */
        pthread_mutex_lock(&w->lock);
        while (!w->hurry && clock_wait(&w->changed, &w->lock, next))
            continue;
        w->hurry = false;
        w->begun++;
        pthread_mutex_unlock(&w->lock);
        poll_once(w);
        pthread_mutex_lock(&w->lock);
        w->finished++;
        pthread_cond_broadcast(&w->changed);
        pthread_mutex_unlock(&w->lock);
    }
    return NULL;
}

static bool start_thread(struct poller *w, void *(*function)(void *), void *ctx)
{
    assert(w->thread_count < THREADS);
    if (pthread_create(&w->threads[w->thread_count], NULL, function, ctx))
        return false;
    w->thread_count++;
    return true;
}

bool poller_start(struct console *c)
{
    struct poller *w = malloc(sizeof(*w));

    if (!w)
        return false;
    *w = (struct poller){c, PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER,
                         .peers = json_array()};
    c->poller = w;
    feed_set_state(c->feed,
                   json_pack("{s:{}, s:[], s:[]}", "connectors", "associations", "attention"));
    if (!start_thread(w, monitor_peers, c) || !start_thread(w, follow_events, c) ||
        !start_thread(w, follow_deliveries, c))
        return false;
    poll_once(w);
    return start_thread(w, run, w);
}

void poller_stop(struct poller **poller)
{
    if (!*poller)
        return;
    assert((*poller)->console->stopping);
    poller_poll_soon(*poller);
    for (size_t i = 0; i < (*poller)->thread_count; i++)
        pthread_join((*poller)->threads[i], NULL);
    json_decref((*poller)->peers);
    free(*poller);
    *poller = NULL;
}

bool poller_mta_is_up(const struct poller *w)
{
    return w->up;
}

void poller_poll_soon(struct poller *w)
{
    pthread_mutex_lock(&w->lock);
    w->hurry = true;
    pthread_cond_broadcast(&w->changed);
    pthread_mutex_unlock(&w->lock);
}

void poller_add_reader(struct poller *w)
{
    const int64_t until = clock_ms() + FRESH_WAIT_MS;
    uint64_t stale;

    w->readers++;
    pthread_mutex_lock(&w->lock);
    stale = w->begun;
    w->hurry = true;
    pthread_cond_broadcast(&w->changed);
    while (w->finished <= stale && clock_wait(&w->changed, &w->lock, until))
        continue;
    pthread_mutex_unlock(&w->lock);
}

void poller_remove_reader(struct poller *w)
{
    assert(w->readers > 0);
    w->readers--;
}

void poller_set_peer(struct poller *w, size_t index, json_t *observed)
{
    pthread_mutex_lock(&w->lock);
    if (index < json_array_size(w->peers))
        json_array_set_new(w->peers, index, observed);
    else
        json_array_append_new(w->peers, observed);
    pthread_mutex_unlock(&w->lock);
}

bool poller_sleep(struct poller *w, int64_t until_ms)
{
    pthread_mutex_lock(&w->lock);
    while (!w->console->stopping && clock_wait(&w->changed, &w->lock, until_ms))
        continue;
    pthread_mutex_unlock(&w->lock);
    return !w->console->stopping;
}
