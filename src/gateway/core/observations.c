/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a gateway's events, replies and counts until the observer sends them to x400d. Each kind of
 * event has a limit of its own, so that a flood of refused mail cannot crowd out an error. */
#include "gateway/core/observations.h"

#include "base/flow.h"
#include "base/hash.h"
#include "base/json.h"
#include "base/probation.h"

#include <stdatomic.h>
#include <stdlib.h>

enum {
    EVENTS_OF_A_KIND = 200,
    REPLIES_MOST = 10000, /* counted in recipients */
    TAKEN_AT_ONCE = 500,  /* events, or recipients of replies */
    /* The first check waits, because at a boot the other side may start later than the gateway. */
    CHECK_SOON_MS = 5 * SECOND_MS,
    CHECK_MS = MINUTE_MS,
    /* If no transfer has broken for this long, the messages that failed are no longer queued, and
     * only new mail can test the link. */
    BROKEN_TRANSFER_MS = 30 * MINUTE_MS,
    TEST_SOON_MS = SECOND_MS,
    ABSENCE_NOTICED_MS = 3 * SECOND_MS, /* until x400d counts as absent */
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

static const char *const direction_names[GATEWAY_DIRECTIONS] = {"in", "out"};

/* The health of one direction of mail. A successful self-test clears the failures, so recovery is
 * detected even without traffic. But if messages keep failing although no test has failed, the
 * tests cannot detect the cause, and only a successful message clears the failures. */
struct direction_health {
    struct flow flow;
    /* the number of failed messages since the last successful message or failed test */
    int unexplained;
    bool has_failed_test;
    struct flow untaken; /* see observe_not_accepted(); tests have no effect on it */
    /* a ring buffer of message hashes, so that retries are not counted again */
    uint64_t untaken_ids[FLOW_FAILURES];
    struct probation probation; /* see observe_broken_transfer() */
    struct flow blockage;       /* see observe_blockage() */
    /* the time of the next self-test, or 0 if none is needed */
    int64_t test_at;
    /* the last time that a message was accepted after a series of rejections */
    int64_t unblocked_ms;
};

struct observations {
    pthread_mutex_t lock; /* Nothing that may wait is done while it is held. */
    _Atomic enum mta_availability availability;
    atomic_bool mta_heeds_probation;
    json_t *events, *replies;         /* the oldest first */
    unsigned waiting[GATEWAY_EVENTS]; /* events of each number */
    size_t reply_weight;
    json_int_t serial, lost, counts[COUNTS];
    struct direction_health directions[GATEWAY_DIRECTIONS];

    bool is_tried, has_changed; /* These and the rest are about the other side. */
    struct why problem;         /* empty if it could be reached */
    struct why probation;       /* empty unless the link is on probation */
    bool is_link_fault;         /* The problem is caused by the outbound blockage. */
    bool has_refused;           /* a call of the MTA, for this problem */
    int64_t since_ms, check_at;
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
    if (t.telling == TOLD ? o->availability != MTA_TOO_OLD
                          : t.telling == TOLD_UNLESS_AWAY && o->availability == MTA_AVAILABLE)
        keep_event(o, record);
    pthread_mutex_unlock(&o->lock);
}

bool observations_are_wanted(const struct gateway *g)
{
    return g->observations && g->observations->availability != MTA_TOO_OLD;
}

static size_t weight_of(const json_t *reply)
{
    return 1 + json_array_size(json_object_get(reply, "recipients"));
}

static json_t *escaped(const char *words)
{
    struct buf text;

    buf_init(&text, LIMIT_EVENT_TEXT);
    event_escape(&text, slice_str(words));
    return x4_json_take_text(&text);
}

void observe_reply(const struct gateway *g, struct observed_reply reply)
{
    static const char *const results[] = {
        [REPLY_PASSED] = "passed", [REPLY_DEFERRED] = "deferred", [REPLY_REFUSED] = "refused"};
    struct observations *o = g->observations;
    json_t *json;

    if (!observations_are_wanted(g) || !reply.mts_id.len) {
        json_decref(reply.recipients);
        return;
    }
    json = json_pack("{s:s%, s:I, s:s, s:o, s:o*}", "mts-id", reply.mts_id.p, reply.mts_id.len,
                     "time-ms", (json_int_t)clock_wall_ms(), "result", results[reply.result],
                     "reply", escaped(reply.words), "recipients", reply.recipients);
    pthread_mutex_lock(&o->lock);
    if (o->reply_weight < REPLIES_MOST && json_array_append(o->replies, json) == 0)
        o->reply_weight += weight_of(json);
    else
        o->lost++;
    json_decref(json);
    pthread_mutex_unlock(&o->lock);
}

static void record_success(struct observations *o, struct direction_health *w)
{
    flow_succeeded(&w->flow, clock_wall_ms());
    if (w->untaken.failures >= FLOW_FAILURES) {
        w->unblocked_ms = w->flow.succeeded_ms;
        o->has_changed = true;
    }
    w->untaken = w->flow;
    probation_end(&w->probation);
    w->blockage.succeeded_ms = w->flow.succeeded_ms;
    w->unexplained = 0;
}

static void record_failure(struct direction_health *w, enum flow_outcome result, const char *why)
{
    json_t *text = escaped(why);

    flow_failed(&w->flow, clock_wall_ms(), text ? json_string_value(text) : "");
    json_decref(text);
    if (result == OBSERVED_TEST_FAILED)
        w->has_failed_test = true;
    w->unexplained = w->has_failed_test ? 0 : w->unexplained + 1;
    if (w->flow.failures < w->unexplained)
        w->flow.failures = w->unexplained;
}

static void record_result(struct observations *o, struct direction_health *w,
                          enum flow_outcome result, const char *why)
{
    const bool was_failing = w->flow.failures >= FLOW_FAILURES;
    const bool is_failure = result == OBSERVED_FAILURE || result == OBSERVED_TEST_FAILED;
    bool is_failing;

    if (result == OBSERVED_SUCCESS)
        record_success(o, w);
    else if (result == OBSERVED_TEST_PASSED && w->unexplained < FLOW_FAILURES)
        flow_clear_failures(&w->flow);
    else if (is_failure && o->availability == MTA_AVAILABLE)
        record_failure(w, result, why);

    is_failing = w->flow.failures >= FLOW_FAILURES;
    if (w->flow.failures <= 0)
        w->has_failed_test = false;
    if (result == OBSERVED_SUCCESS || result == OBSERVED_TEST_PASSED)
        w->test_at = 0;
    else if (!w->test_at)
        w->test_at = clock_ms() + (is_failing ? CHECK_SOON_MS : TEST_SOON_MS);
    if (is_failing != was_failing)
        o->has_changed = true;
}

void observe_flow(const struct gateway *g, enum gateway_direction direction,
                  enum flow_outcome result, const char *why)
{
    struct observations *o = g->observations;

    if (!o)
        return;
    pthread_mutex_lock(&o->lock);
    record_result(o, &o->directions[direction], result, why);
    pthread_mutex_unlock(&o->lock);
}

void observe_blockage(const struct gateway *g, enum gateway_direction direction, const char *why)
{
    struct observations *o = g->observations;
    struct direction_health *w = o ? &o->directions[direction] : NULL;

    if (!w)
        return;
    pthread_mutex_lock(&o->lock);
    if (why) {
        json_t *text = escaped(why);

        flow_failed(&w->blockage, clock_wall_ms(), text ? json_string_value(text) : "");
        w->blockage.failures = FLOW_FAILURES;
        json_decref(text);
    } else if (w->blockage.failures) {
        /* x400d shows the fault until a report has a failure time with a failure count of 0. */
        if (!w->flow.failed_ms)
            w->flow.failed_ms = w->blockage.failed_ms;
        flow_clear_failures(&w->blockage);
    }
    o->has_changed = true;
    pthread_mutex_unlock(&o->lock);
}

void observe_not_accepted(const struct gateway *g, struct slice mts_id, const char *why)
{
    struct direction_health *w =
        g->observations ? &g->observations->directions[GATEWAY_OUTBOUND] : NULL;
    const uint64_t id = hash_octets(HASH_START, mts_id);
    bool is_retry = false;

    if (!w)
        return;
    pthread_mutex_lock(&g->observations->lock);
    for (size_t i = 0; i < FLOW_FAILURES; i++)
        is_retry |= w->untaken_ids[i] == id;
    if (!is_retry) {
        w->untaken_ids[(uint64_t)w->untaken.failures % FLOW_FAILURES] = id;
        flow_failed(&w->untaken, clock_wall_ms(), why);
    }
    pthread_mutex_unlock(&g->observations->lock);
}

void observe_broken_transfer(const struct gateway *g, int64_t started_at, const char *why)
{
    struct observations *o = g->observations;
    struct direction_health *w = o ? &o->directions[GATEWAY_OUTBOUND] : NULL;

    if (!w)
        return;
    pthread_mutex_lock(&o->lock);
    probation_count_failure(&w->probation, started_at, clock_ms());
    if (probation_applies(&w->probation)) {
        flow_failed(&w->untaken, clock_wall_ms(), why);
        if (w->untaken.failures < FLOW_FAILURES)
            w->untaken.failures = FLOW_FAILURES;
        o->has_changed = true;
    }
    pthread_mutex_unlock(&o->lock);
}

static bool is_on_probation(const struct observations *o)
{
    const struct probation *transfers = &o->directions[GATEWAY_OUTBOUND].probation;

    if (*o->probation.text)
        return true;
    return probation_applies(transfers) && clock_ms() - transfers->failed_at < BROKEN_TRANSFER_MS;
}

void observe_probation(const struct gateway *g, const char *why)
{
    struct observations *o = g->observations;

    if (!o)
        return;
    pthread_mutex_lock(&o->lock);
    why_set(&o->probation, X4_OK, "%s", why ? why : "");
    o->has_changed = true;
    pthread_mutex_unlock(&o->lock);
}

bool observations_steer_routing(const struct gateway *g)
{
    return g->observations && g->observations->mta_heeds_probation;
}

void observe_other_side(const struct gateway *g, int error, const struct why *why)
{
    struct observations *o = g->observations;
    const char *problem = error ? why->text : NULL;
    bool has_problem, had_problem;

    if (!o)
        return;
    pthread_mutex_lock(&o->lock);
    if (!problem && *o->probation.text)
        problem = o->probation.text;
    has_problem = problem != NULL;
    had_problem = *o->problem.text != '\0';
    if (!o->is_tried || has_problem != had_problem) {
        o->since_ms = clock_wall_ms();
        o->is_tried = o->has_changed = true;
    }
    if (problem)
        record_result(o, &o->directions[GATEWAY_OUTBOUND], OBSERVED_TEST_FAILED, problem);
    else if (had_problem)
        o->directions[GATEWAY_OUTBOUND].test_at = clock_ms();
    if (!problem || strcmp(problem, o->problem.text) != 0)
        o->has_refused = false;
    why_set(&o->problem, X4_OK, "%s", problem ? problem : "");
    o->is_link_fault = (error == X4_ENET || problem == o->probation.text) &&
                       o->directions[GATEWAY_OUTBOUND].blockage.failures;
    o->check_at = clock_ms() + (problem ? CHECK_SOON_MS : CHECK_MS);
    pthread_mutex_unlock(&o->lock);
}

bool observe_refusal(const struct gateway *g)
{
    struct observations *o = g->observations;
    bool is_first;

    if (!o)
        return true;
    pthread_mutex_lock(&o->lock);
    is_first = !o->has_refused;
    o->has_refused = true;
    pthread_mutex_unlock(&o->lock);
    return is_first;
}

/* ---- handing over ---------------------------------------------------------------------------- */

bool observations_need_check(struct observations *o)
{
    bool needed;

    pthread_mutex_lock(&o->lock);
    needed = o->availability == MTA_AVAILABLE && clock_ms() >= o->check_at;
    pthread_mutex_unlock(&o->lock);
    return needed;
}

bool observations_need_test(struct observations *o, enum gateway_direction direction)
{
    int64_t *at = &o->directions[direction].test_at;
    bool needed;

    pthread_mutex_lock(&o->lock);
    needed = o->availability == MTA_AVAILABLE && *at && clock_ms() >= *at;
    if (needed)
        *at = 0;
    pthread_mutex_unlock(&o->lock);
    return needed;
}

static const struct flow *flow_to_report(const struct direction_health *w)
{
    if (w->blockage.failures)
        return &w->blockage;
    return w->untaken.failures >= FLOW_FAILURES ? &w->untaken : &w->flow;
}

static bool awaits_mail(const struct direction_health *w)
{
    if (w->blockage.failures)
        return false;
    return w->untaken.failures >= FLOW_FAILURES || w->unexplained >= FLOW_FAILURES;
}

void observations_apply_answer(struct observations *o, const json_t *answer)
{
    o->mta_heeds_probation = x4_json_flag(answer, "heeds-probation");
    pthread_mutex_lock(&o->lock);
    for (size_t i = 0; i < GATEWAY_DIRECTIONS; i++) {
        const json_t *given = json_object_get(json_object_get(answer, "flows"), direction_names[i]);
        const struct flow flow = flow_from_json(given);
        struct direction_health *w = &o->directions[i];
        const bool has_own_results = flow_to_report(w)->failed_ms || w->flow.succeeded_ms;

        if (flow.failures && !has_own_results) {
            if (x4_json_flag(given, "awaits-mail"))
                *w = (struct direction_health){.untaken = flow};
            else
                *w =
                    (struct direction_health){flow, .has_failed_test = true, .test_at = clock_ms()};
        }
        if (awaits_mail(w) &&
            flow_to_report(w)->failing_since_ms < x4_json_int(answer, "dismissed-ms")) {
            *w = (struct direction_health){*flow_to_report(w)};
            flow_clear_failures(&w->flow);
            o->has_changed = true;
        }
    }
    pthread_mutex_unlock(&o->lock);
}

bool observations_have_changed(struct observations *o)
{
    bool any;

    pthread_mutex_lock(&o->lock);
    any = json_array_size(o->events) || json_array_size(o->replies) || o->has_changed;
    pthread_mutex_unlock(&o->lock);
    return any;
}

void observations_describe(struct observations *o, json_t *gateway)
{
    json_t *counts = json_object();
    json_t *flows = json_object();

    pthread_mutex_lock(&o->lock);
    for (size_t i = 0; i < COUNTS; i++)
        json_object_set_new(counts, count_names[i], json_integer(o->counts[i]));
    for (size_t i = 0; i < GATEWAY_DIRECTIONS; i++) {
        const struct direction_health *w = &o->directions[i];
        json_t *flow = flow_json(flow_to_report(w));

        if (awaits_mail(w))
            json_object_set_new(flow, "awaits-mail", json_true());
        if (w->blockage.failures)
            json_object_set_new(flow, "link-fault", json_true());
        if (w->unblocked_ms)
            json_object_set_new(flow, "unblocked-ms", json_integer(w->unblocked_ms));
        json_object_set_new(flows, direction_names[i], flow);
    }
    if (o->is_tried)
        json_object_set_new(gateway, "other-side",
                            json_pack("{s:I, s:o*, s:o*, s:o*}", "since-ms",
                                      (json_int_t)o->since_ms, "problem",
                                      *o->problem.text ? escaped(o->problem.text) : NULL,
                                      "link-fault", o->is_link_fault ? json_true() : NULL,
                                      "probation", is_on_probation(o) ? json_true() : NULL));
    o->has_changed = false;
    pthread_mutex_unlock(&o->lock);
    json_object_set_new(gateway, "counts", counts);
    json_object_set_new(gateway, "flows", flows);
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
    pthread_mutex_lock(&o->lock);
    /* Failures that began just before we noticed that x400d is down were caused by that outage. */
    for (struct direction_health *w = o->directions;
         availability == MTA_UNREACHABLE && w < o->directions + GATEWAY_DIRECTIONS; w++) {
        if (clock_wall_ms() - w->flow.failing_since_ms < ABSENCE_NOTICED_MS) {
            flow_clear_failures(&w->flow);
            w->unexplained = 0;
        }
    }
    for (size_t i = json_array_size(o->events); i-- > 0;) {
        const json_int_t number = x4_json_int(json_array_get(o->events, i), "number");
        const bool is_caused_by_outage =
            availability == MTA_UNREACHABLE && treatment_of(number).telling == TOLD_UNLESS_AWAY;

        if (availability == MTA_TOO_OLD || is_caused_by_outage)
            remove_event(o, i);
    }
    if (availability == MTA_TOO_OLD) {
        json_array_clear(o->replies);
        o->reply_weight = 0;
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
                               .check_at = clock_ms() + CHECK_SOON_MS};
    if (!o->events || !o->replies || log_add_callback(g->log, SEVERITY_INFO, on_event, o))
        return why_no_memory(why);
    return X4_OK;
}

void observations_close(struct observations **observations)
{
    if (*observations) {
        json_decref((*observations)->events);
        json_decref((*observations)->replies);
    }
    free(*observations);
    *observations = NULL;
}
