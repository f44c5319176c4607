/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/upstream/peer_monitor.h"

#include "clock/clock.h"
#include "prog/x400-admin/upstream/call.h"

#include <stdlib.h>

enum { ROUND_MS = 10000, PATIENCE_S = 5 };

struct peers {
    struct console *console;
    pthread_mutex_t lock;
    pthread_cond_t stopped;
    pthread_t thread;
    json_t *observed[CONF_PEERS];
};

static json_t *why_missing(struct api_call *call, unsigned status)
{
    json_t *why =
        status ? json_sprintf("HTTP status %u", status) : json_string(api_call_error(call));

    return why ? why : json_string("no answer"); /* the error may quote what is not UTF-8 */
}

/* /session and the header Date need neither an account nor x400d; a standby may have neither. */
static json_t *observe(struct console *c, const struct conf_object *peer)
{
    const struct call_params params = {
        .method = "GET", .target = "/session", .peer = peer, .patience_s = PATIENCE_S};
    struct api_call *call = call_open(c, &params);
    const unsigned status = call ? api_call_status(call) : 0;
    const time_t theirs = status == 200 ? (time_t)api_call_date(call) : -1;
    json_t *observed = NULL;

    if (call && !c->stopping)
        observed = json_pack("{s:s, s:b, s:o*, s:o*}", "name", conf_str(peer, "name"), "standby",
                             conf_bool(peer, "standby"), "missing",
                             status == 200 ? NULL : why_missing(call, status), "ahead-s",
                             theirs < 0 ? NULL : json_integer(theirs - clock_wall_ms() / 1000));
    api_call_close(&call);
    return observed;
}

static void poll_once(struct peers *p)
{
    struct console *c = p->console;

    for (size_t i = 0; i < c->conf.peer_count; i++) {
        json_t *observed = observe(c, &c->conf.peers[i]);

        if (!observed)
            return;
        pthread_mutex_lock(&p->lock);
        json_decref(p->observed[i]);
        p->observed[i] = observed;
        pthread_mutex_unlock(&p->lock);
    }
}

static void *run(void *ctx)
{
    struct peers *p = ctx;

    while (!p->console->stopping) {
        const int64_t next = clock_ms() + ROUND_MS;

        poll_once(p);
        pthread_mutex_lock(&p->lock);
        while (!p->console->stopping && clock_wait(&p->stopped, &p->lock, next))
            continue;
        pthread_mutex_unlock(&p->lock);
    }
    return NULL;
}

struct peers *peers_start(struct console *c)
{
    struct peers *p = malloc(sizeof(*p));

    if (!p)
        return NULL;
    *p = (struct peers){c, PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER};
    if (pthread_create(&p->thread, NULL, run, p) == 0)
        return p;
    free(p);
    return NULL;
}

void peers_stop(struct peers **peers)
{
    struct peers *p = *peers;

    *peers = NULL;
    if (!p)
        return;
    pthread_mutex_lock(&p->lock);
    pthread_cond_signal(&p->stopped);
    pthread_mutex_unlock(&p->lock);
    pthread_join(p->thread, NULL);
    for (size_t i = 0; i < CONF_PEERS; i++)
        json_decref(p->observed[i]);
    free(p);
}

json_t *peers_observed(struct peers *p)
{
    json_t *list = json_array();

    pthread_mutex_lock(&p->lock);
    for (size_t i = 0; i < CONF_PEERS && p->observed[i]; i++)
        json_array_append_new(list, json_deep_copy(p->observed[i]));
    pthread_mutex_unlock(&p->lock);
    return list;
}
