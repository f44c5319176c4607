/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a gateway's events, replies and counts until the observer sends them to x400d. Each kind of
 * event has a limit of its own, so that a flood of refused mail cannot crowd out an error. */
#include "gateway/core/observations.h"

#include "base/json.h"

#include <stdatomic.h>
#include <stdlib.h>

enum {
    EVENTS_OF_A_KIND = 200,
    REPLIES_MOST = 10000, /* counted in recipients */
    TAKEN_AT_ONCE = 500,  /* events, or recipients of replies */
};

enum count { TO_X400, FROM_X400, REFUSED, RETURNED, DEFERRED, COUNTS, UNCOUNTED = COUNTS };
static const char *const count_names[COUNTS] = {"to-x400", "from-x400", "refused", "returned",
                                                "deferred"};

/* An event of a gateway that has no row here is told, and not counted. */
static const struct treatment {
    enum event_number number;
    enum count count;
    /* An event is not told if x400d has its own record of it, or shows it as the gateway's state.
     */
    enum { TOLD, NOT_TOLD, TOLD_UNLESS_AWAY } telling;
} treatments[] = {
    {EVENT_GATEWAY_CONFIGURED, UNCOUNTED, NOT_TOLD},
    {EVENT_GATEWAY_NOT_CONFIGURED, UNCOUNTED, TOLD_UNLESS_AWAY},
    {EVENT_GATEWAY_BUSY, UNCOUNTED, NOT_TOLD},
    {EVENT_GATEWAY_NOT_ADMITTED, UNCOUNTED, NOT_TOLD},
    {EVENT_GATEWAY_TO_X400, TO_X400, NOT_TOLD},
    {EVENT_GATEWAY_MAIL_REFUSED, REFUSED, TOLD},
    {EVENT_GATEWAY_MAIL_DEFERRED, UNCOUNTED, TOLD_UNLESS_AWAY},
    {EVENT_GATEWAY_TO_INTERNET, FROM_X400, NOT_TOLD},
    {EVENT_GATEWAY_RETURNED, RETURNED, TOLD},
    {EVENT_GATEWAY_DEFERRED, DEFERRED, TOLD},
    {EVENT_GATEWAY_REPEATED, UNCOUNTED, NOT_TOLD},
    {EVENT_AFTN_TO_AMHS, TO_X400, NOT_TOLD},
    {EVENT_AFTN_FROM_AMHS, FROM_X400, NOT_TOLD},
    {EVENT_SWIM_TO_AMHS, TO_X400, NOT_TOLD},
    {EVENT_SWIM_FROM_AMHS, FROM_X400, NOT_TOLD},
    {EVENT_SWIM_RETURNED, RETURNED, TOLD},
    {EVENT_SWIM_DEFERRED, UNCOUNTED, TOLD_UNLESS_AWAY},
};

struct observations {
    pthread_mutex_t lock; /* Nothing that may wait is done while it is held. */
    _Atomic enum mta_availability availability;
    json_t *events, *replies;         /* the oldest first */
    unsigned waiting[GATEWAY_EVENTS]; /* events of each number */
    size_t reply_weight;
    json_int_t serial, lost, counts[COUNTS];
    struct gateway_health *health;
};

static struct treatment treatment_of(json_int_t number)
{
    for (size_t i = 0; i < sizeof(treatments) / sizeof(*treatments); i++) {
        if (treatments[i].number == number)
            return treatments[i];
    }
    return (struct treatment){.count = UNCOUNTED, .telling = TOLD};
}

/* ---- collecting ------------------------------------------------------------------------------ */

static void keep_event(struct observations *o, const struct event_record *record)
{
    const int number = record->entry->number;
    unsigned *waiting = &o->waiting[number - GATEWAY_EVENT_FIRST];
    json_t *logged = *waiting < EVENTS_OF_A_KIND ? x4_json_parse(event_json(record)) : NULL;

    if (json_array_append_new(o->events, json_pack("{s:i, s:I, s:O}", "number", number, "time-ms",
                                                   (json_int_t)record->wall_ms, "fields",
                                                   json_object_get(logged, "fields"))))
        o->lost++;
    else
        ++*waiting;
    json_decref(logged);
}

static void on_event(void *ctx, const struct event_record *record)
{
    const struct treatment t = treatment_of(record->entry->number);
    struct observations *o = ctx;

    if (!event_is_of_gateway(record->entry->number))
        return;
    pthread_mutex_lock(&o->lock);
    if (t.count != UNCOUNTED)
        o->counts[t.count]++;
    if (t.telling == TOLD || (t.telling == TOLD_UNLESS_AWAY && o->availability == MTA_AVAILABLE))
        keep_event(o, record);
    pthread_mutex_unlock(&o->lock);
}

static size_t weight_of(const json_t *reply)
{
    return 1 + json_array_size(json_object_get(reply, "recipients"));
}

void observe_reply(const struct gateway *g, struct observed_reply reply)
{
    static const char *const results[] = {
        [REPLY_PASSED] = "passed", [REPLY_DEFERRED] = "deferred", [REPLY_REFUSED] = "refused"};
    struct observations *o = g->observations;
    json_t *json;

    if (!o || !reply.mts_id.len) {
        json_decref(reply.recipients);
        return;
    }
    json = json_pack("{s:s%, s:I, s:s, s:o, s:o*}", "mts-id", reply.mts_id.p, reply.mts_id.len,
                     "time-ms", (json_int_t)clock_wall_ms(), "result", results[reply.result],
                     "reply", gateway_escaped(reply.words), "recipients", reply.recipients);
    pthread_mutex_lock(&o->lock);
    if (o->reply_weight < REPLIES_MOST && json_array_append(o->replies, json) == 0)
        o->reply_weight += weight_of(json);
    else
        o->lost++;
    json_decref(json);
    pthread_mutex_unlock(&o->lock);
}

/* ---- handing over ---------------------------------------------------------------------------- */

bool observations_have_changed(struct observations *o)
{
    bool any;

    pthread_mutex_lock(&o->lock);
    any = json_array_size(o->events) || json_array_size(o->replies);
    pthread_mutex_unlock(&o->lock);
    return any || health_has_changed(o->health);
}

void observations_describe(struct observations *o, json_t *gateway)
{
    json_t *counts = json_object();

    pthread_mutex_lock(&o->lock);
    for (size_t i = 0; i < COUNTS; i++)
        json_object_set_new(counts, count_names[i], json_integer(o->counts[i]));
    pthread_mutex_unlock(&o->lock);
    json_object_set_new(gateway, "counts", counts);
    health_describe(o->health, gateway);
}

static void remove_event(struct observations *o, size_t index)
{
    o->waiting[x4_json_int(json_array_get(o->events, index), "number") - GATEWAY_EVENT_FIRST]--;
    json_array_remove(o->events, index);
}

json_t *observations_take(struct observations *o)
{
    json_t *events = json_array(), *replies = json_array(), *batch, *next;

    pthread_mutex_lock(&o->lock);
    for (size_t n = 0; n < TAKEN_AT_ONCE && (next = json_array_get(o->events, 0)); n++) {
        json_array_append(events, next);
        remove_event(o, 0);
    }
    for (size_t n = 0; n < TAKEN_AT_ONCE && (next = json_array_get(o->replies, 0));) {
        n += weight_of(next);
        o->reply_weight -= weight_of(next);
        json_array_append(replies, next);
        json_array_remove(o->replies, 0);
    }
    batch = json_pack("{s:I, s:o, s:o, s:I}", "serial", ++o->serial, "events", events, "replies",
                      replies, "lost", o->lost);
    o->lost = 0;
    pthread_mutex_unlock(&o->lock);
    return batch;
}

void observations_set_availability(struct observations *o, enum mta_availability availability)
{
    health_set_mta_down(o->health, availability != MTA_AVAILABLE);
    pthread_mutex_lock(&o->lock);
    for (size_t i = json_array_size(o->events); i-- > 0;) {
        const json_int_t number = x4_json_int(json_array_get(o->events, i), "number");
        const bool is_caused_by_outage =
            availability == MTA_UNREACHABLE && treatment_of(number).telling == TOLD_UNLESS_AWAY;

        if (is_caused_by_outage)
            remove_event(o, i);
    }
    o->availability = availability;
    pthread_mutex_unlock(&o->lock);
}

bool observations_mta_is_available(const struct observations *o)
{
    return o->availability == MTA_AVAILABLE;
}

/* ---- life ------------------------------------------------------------------------------------ */

int observations_open(struct gateway *g, struct why *why)
{
    struct observations *o = g->observations = g->api ? malloc(sizeof(*o)) : NULL;

    if (!o)
        return g->api ? why_no_memory(why) : X4_OK;
    *o = (struct observations){.lock = PTHREAD_MUTEX_INITIALIZER,
                               .events = json_array(),
                               .replies = json_array(),
                               .health = health_new()};
    g->health = o->health;
    if (!o->health || !o->events || !o->replies ||
        log_add_callback(g->log, SEVERITY_INFO, on_event, o))
        return why_no_memory(why);
    return X4_OK;
}

void observations_close(struct observations **observations)
{
    if (*observations) {
        json_decref((*observations)->events);
        json_decref((*observations)->replies);
        health_free(&(*observations)->health);
    }
    free(*observations);
    *observations = NULL;
}
