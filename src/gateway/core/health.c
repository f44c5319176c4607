/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps one record for each check and for each direction of mail, and lists those that keep
 * failing as the gateway's faults. */
#include "gateway/core/health.h"

#include "base/flow.h"
#include "base/hash.h"
#include "base/probation.h"
#include "gateway/core/admission.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    CONFIRM_MS = SECOND_MS, /* until a check that follows a suspicion or a first failure */
    RECHECK_MS = 5 * SECOND_MS,
    ABSENCE_NOTICED_MS = 3 * SECOND_MS, /* until x400d counts as absent */
    DIRECTIONS = FAULT_UNDIRECTED,
    /* Failed mail has a record for each direction, and one for broken outbound transfers. */
    BROKEN_TRANSFERS = DIRECTIONS,
    MAIL_RECORDS,
};

static const struct {
    enum fault_direction direction;
    bool is_periodic; /* Otherwise the check runs only after a suspicion. */
} check_kinds[GATEWAY_CHECKS] = {
    [CHECK_OTHER_SIDE] = {FAULT_OUTBOUND, true},
    [CHECK_RESOURCES] = {FAULT_UNDIRECTED, false},
    [CHECK_SOCKETS] = {FAULT_INBOUND, true},
    [CHECK_MTA] = {FAULT_INBOUND, false},
};

struct record {
    struct flow flow;
    enum fault_cause cause; /* of the last failure */
};

struct gateway_health {
    pthread_mutex_t lock; /* Nothing that may wait is done while it is held. */
    atomic_bool has_changed, has_refused_bind, has_heard_mta;
    bool is_mta_down, has_answer;
    struct record checks[GATEWAY_CHECKS], mail[MAIL_RECORDS];
    int64_t due_at[GATEWAY_CHECKS];
    /* After a restart with faults, a bit for each check that has not been repeated yet. */
    unsigned pending_checks;
    /* a ring buffer of message hashes, so that retries are not counted again */
    uint64_t refused_ids[FLOW_FAILURES];
    struct probation transfers; /* see observe_broken_transfer() */
    json_t *link_faults;
    char standby[128]; /* see observe_standby(); or empty */
    bool has_link_on_probation;
    int64_t other_side_since_ms;   /* when the result of its check last changed, or 0 */
    int64_t unblocked_ms;          /* when a message was last accepted after a series of refusals */
    struct flow flows[DIRECTIONS]; /* all results of each direction together */
};

/* ---- recording results ----------------------------------------------------------------------- */

static struct gateway_health *lock(const struct gateway *g)
{
    if (g->health)
        pthread_mutex_lock(&g->health->lock);
    return g->health;
}

static bool is_fault(const struct record *r)
{
    return r->flow.failures >= FLOW_FAILURES;
}

/* A failure that is_certain need not be repeated to count as a fault. */
static void fail(struct gateway_health *h, struct record *r, enum fault_cause cause,
                 const char *text, bool is_certain)
{
    const bool was_reported = is_fault(r) && r->cause == cause;

    r->cause = cause;
    flow_failed(&r->flow, clock_wall_ms(), text);
    for (enum fault_direction direction = 0; direction < FAULT_UNDIRECTED; direction++) {
        if (fault_affects(fault_kinds[cause].direction, direction))
            flow_failed(&h->flows[direction], clock_wall_ms(), text);
    }
    if (is_certain && !is_fault(r))
        r->flow.failures = FLOW_FAILURES;
    if (is_fault(r) && !was_reported)
        h->has_changed = true;
}

static void clear(struct gateway_health *h, struct record *r)
{
    if (is_fault(r))
        h->has_changed = true;
    flow_clear_failures(&r->flow);
}

/* Returns true if a check of the direction is failing, which explains why its mail fails. */
static bool schedule_checks(struct gateway_health *h, enum fault_direction direction)
{
    bool is_explained = false;

    for (enum gateway_check check = 0; check < GATEWAY_CHECKS; check++) {
        if (!fault_affects(check_kinds[check].direction, direction))
            continue;
        if (h->checks[check].flow.failures)
            is_explained = true;
        else if (h->due_at[check] > clock_ms() + CONFIRM_MS)
            h->due_at[check] = clock_ms() + CONFIRM_MS;
    }
    return is_explained;
}

static enum fault_cause unexplained_cause(enum fault_direction direction)
{
    return direction == FAULT_INBOUND ? FAULT_INBOUND_FAILS : FAULT_OUTBOUND_FAILS;
}

static void fail_check(struct gateway_health *h, enum gateway_check check, const struct why *why)
{
    struct record *r = &h->checks[check];
    const bool is_certain = check == CHECK_OTHER_SIDE || (h->pending_checks & 1U << check) ||
                            flow_keeps_failing(&r->flow, clock_wall_ms());

    fail(h, r, why->cause, why->text, is_certain);
    h->due_at[check] = clock_ms() + (is_fault(r) ? RECHECK_MS : CONFIRM_MS);
    for (enum fault_direction direction = 0; direction < FAULT_UNDIRECTED; direction++) {
        struct record *mail = &h->mail[direction];
        const bool is_explained = fault_affects(check_kinds[check].direction, direction) &&
                                  mail->cause == unexplained_cause(direction);

        if (is_explained && (is_fault(r) || !is_fault(mail)))
            clear(h, mail);
    }
}

static void track_other_side(struct gateway_health *h, int error, const struct why *why)
{
    const struct record *last = &h->checks[CHECK_OTHER_SIDE];

    if (!h->other_side_since_ms || (error != X4_OK) != is_fault(last)) {
        h->other_side_since_ms = clock_wall_ms();
        h->has_changed = true;
    }
    if (!error || why->cause != last->cause)
        h->has_refused_bind = false;
}

void observe_check(const struct gateway *g, enum gateway_check check, int error,
                   const struct why *why)
{
    /* Otherwise the first accepted report would have faults that only the wait has caused. */
    struct gateway_health *h = admission_check(g, NULL) ? NULL : lock(g);

    if (!h)
        return;
    if (check == CHECK_OTHER_SIDE)
        track_other_side(h, error, why);
    if (!error) {
        clear(h, &h->checks[check]);
        h->due_at[check] = check_kinds[check].is_periodic ? clock_ms() + MINUTE_MS : INT64_MAX;
    } else if (check != CHECK_MTA || !h->is_mta_down) {
        fail_check(h, check, why);
    }
    if (h->pending_checks)
        h->has_changed = true;
    h->pending_checks &= ~(1U << check);
    pthread_mutex_unlock(&h->lock);
}

void observe_success(const struct gateway *g, enum fault_direction direction)
{
    struct gateway_health *h = lock(g);

    if (!h)
        return;
    h->flows[direction].succeeded_ms = clock_wall_ms();
    if (direction == FAULT_OUTBOUND) {
        if (is_fault(&h->mail[direction]))
            h->unblocked_ms = clock_wall_ms();
        probation_end(&h->transfers);
        clear(h, &h->mail[BROKEN_TRANSFERS]);
    }
    clear(h, &h->mail[direction]);
    pthread_mutex_unlock(&h->lock);
}

void observe_failure(const struct gateway *g, enum fault_direction direction, const char *text)
{
    struct gateway_health *h = lock(g);

    if (!h)
        return;
    if (!schedule_checks(h, direction) && !h->is_mta_down && !is_fault(&h->mail[direction]))
        fail(h, &h->mail[direction], unexplained_cause(direction), text, false);
    pthread_mutex_unlock(&h->lock);
}

void observe_suspicion(const struct gateway *g, enum fault_direction direction)
{
    struct gateway_health *h = lock(g);

    if (!h)
        return;
    schedule_checks(h, direction);
    pthread_mutex_unlock(&h->lock);
}

void observe_not_accepted(const struct gateway *g, struct slice mts_id, const struct why *why)
{
    const uint64_t id = hash_octets(HASH_START, mts_id);
    struct gateway_health *h = lock(g);
    bool is_retry = false;

    if (!h)
        return;
    for (size_t i = 0; i < FLOW_FAILURES; i++)
        is_retry |= h->refused_ids[i] == id;
    if (!is_retry) {
        h->refused_ids[(uint64_t)h->mail[FAULT_OUTBOUND].flow.failures % FLOW_FAILURES] = id;
        fail(h, &h->mail[FAULT_OUTBOUND], why->cause, why->text, false);
    }
    pthread_mutex_unlock(&h->lock);
}

void observe_broken_transfer(const struct gateway *g, int64_t started_at, const char *text)
{
    struct gateway_health *h = lock(g);

    if (!h)
        return;
    probation_count_failure(&h->transfers, started_at, clock_ms());
    if (probation_applies(&h->transfers))
        fail(h, &h->mail[BROKEN_TRANSFERS], FAULT_TRANSFERS_BREAK, text, true);
    pthread_mutex_unlock(&h->lock);
}

void observe_links(const struct gateway *g, json_t *faults, bool is_on_probation)
{
    struct gateway_health *h = lock(g);

    if (!h) {
        json_decref(faults);
        return;
    }
    x4_json_replace(&h->link_faults, faults);
    h->has_link_on_probation = is_on_probation;
    h->has_changed = true;
    pthread_mutex_unlock(&h->lock);
}

void observe_standby(const struct gateway *g, const char *name)
{
    struct gateway_health *h = lock(g);

    if (!h)
        return;
    snprintf(h->standby, sizeof(h->standby), "%s", name ? name : "");
    h->has_changed = true;
    pthread_mutex_unlock(&h->lock);
}

bool observe_refusal(const struct gateway *g)
{
    return !g->health || !atomic_exchange(&g->health->has_refused_bind, true);
}

/* ---- reporting ------------------------------------------------------------------------------- */

/* Several checks can find the same fault, so only the first fault of an object is listed. */
static void list_fault(json_t *faults, struct service_fault fault)
{
    json_t *text = gateway_escaped(fault.text);

    fault.text = json_string_value(text);
    gateway_faults_add(faults, fault);
    json_decref(text);
}

static void list_record(json_t *faults, const struct record *r)
{
    /* The faults of single targets come from observe_links(), which knows their names. */
    if (is_fault(r) && r->cause != FAULT_TARGET)
        list_fault(faults, gateway_fault(r->cause, r->flow.why, r->flow.failing_since_ms));
}

/* Returns the API type Flow. */
static json_t *describe_flow(struct gateway_health *h, const json_t *faults,
                             enum fault_direction direction)
{
    const json_t *first = service_faults_first(faults, direction);
    const struct service_fault fault = service_fault_from_json(first);
    struct flow *flow = &h->flows[direction];
    json_t *json;

    if (!first && !h->pending_checks)
        flow_clear_failures(flow);
    while (first && flow->failures < FLOW_FAILURES)
        flow_failed(flow, clock_wall_ms(), fault.text);
    json = flow_json(flow);
    if (*flow->why)
        json_object_set_new(json, "why",
                            first ? json_string(fault.text) : gateway_escaped(flow->why));
    gateway_fault_add_flags(json, fault.cause);
    if (direction == FAULT_OUTBOUND && h->unblocked_ms)
        json_object_set_new(json, "unblocked-ms", json_integer(h->unblocked_ms));
    return json;
}

static json_t *describe_other_side(const struct gateway_health *h)
{
    const struct record *check = &h->checks[CHECK_OTHER_SIDE];
    const bool transfers_break = probation_applies(&h->transfers) &&
                                 clock_ms() - h->transfers.failed_at < PROBATION_LAPSE_MS;
    json_t *json = json_pack("{s:I}", "since-ms", (json_int_t)h->other_side_since_ms);

    if (is_fault(check)) {
        json_object_set_new(json, "problem", gateway_escaped(check->flow.why));
        gateway_fault_add_flags(json, check->cause);
    }
    if (h->has_link_on_probation || transfers_break)
        json_object_set_new(json, "probation", json_true());
    if (*h->standby)
        json_object_set_new(json, "standby", gateway_escaped(h->standby));
    return json;
}

void health_describe(struct gateway_health *h, json_t *gateway)
{
    json_t *faults = json_array();

    pthread_mutex_lock(&h->lock);
    h->has_changed = false;
    for (enum gateway_check check = 0; check < GATEWAY_CHECKS; check++)
        list_record(faults, &h->checks[check]);
    JSON_FOR(fault, h->link_faults)
        list_fault(faults, service_fault_from_json(fault));
    for (size_t i = 0; i < MAIL_RECORDS; i++)
        list_record(faults, &h->mail[i]);
    json_object_update_new(gateway,
                           json_pack("{s:O, s:b, s:{s:o, s:o}}", "faults", faults, "starting",
                                     !h->has_answer || h->pending_checks, "flows", "in",
                                     describe_flow(h, faults, FAULT_INBOUND), "out",
                                     describe_flow(h, faults, FAULT_OUTBOUND)));
    if (h->other_side_since_ms)
        json_object_set_new(gateway, "other-side", describe_other_side(h));
    pthread_mutex_unlock(&h->lock);
    json_decref(faults);
}

bool health_has_changed(struct gateway_health *h)
{
    return h->has_changed;
}

/* ---- the observer's other calls -------------------------------------------------------------- */

/* The checks show whether the faults from before a restart still exist. A fault that no check can
 * detect is taken over instead. */
static void resume_faults(struct gateway_health *h, const json_t *answer)
{
    JSON_FOR(json, json_object_get(answer, "faults")) {
        const struct service_fault fault = service_fault_from_json(json);
        const struct fault_kind *kind = &fault_kinds[fault.cause];
        const size_t record =
            fault.cause == FAULT_TRANSFERS_BREAK ? BROKEN_TRANSFERS : (size_t)kind->direction;

        if ((kind->flags & FAULT_AWAITS_MAIL) && !h->flows[kind->direction].succeeded_ms)
            fail(h, &h->mail[record], fault.cause, fault.text, true);
    }
    JSON_FOR_MEMBER(name, json, json_object_get(answer, "flows")) {
        const enum fault_direction direction =
            strcmp(name, "in") == 0 ? FAULT_INBOUND : FAULT_OUTBOUND;
        const struct flow flow = flow_from_json(json);
        const int64_t succeeded_ms = h->flows[direction].succeeded_ms;

        if (!flow.failures)
            continue;
        h->flows[direction] = flow;
        if (succeeded_ms)
            flow_succeeded(&h->flows[direction], succeeded_ms);
        h->pending_checks = (1U << GATEWAY_CHECKS) - 1;
    }
    h->has_answer = true;
    h->has_changed = true;
}

void health_apply_answer(struct gateway_health *h, const json_t *answer)
{
    h->has_heard_mta = true;
    pthread_mutex_lock(&h->lock);
    if (!h->has_answer)
        resume_faults(h, answer);
    for (struct record *r = h->mail; r < h->mail + MAIL_RECORDS; r++) {
        const char *object = fault_kinds[r->cause].object;
        const bool is_meant = strcmp(x4_json_text_or(answer, "dismissed", object), object) == 0;

        if (is_meant && is_fault(r) &&
            r->flow.failing_since_ms < x4_json_int(answer, "dismissed-ms")) {
            clear(h, r);
            probation_end(&h->transfers);
        }
    }
    pthread_mutex_unlock(&h->lock);
}

bool health_steers_routing(const struct gateway *g)
{
    return g->health && g->health->has_heard_mta;
}

bool health_is_check_due(struct gateway_health *h, enum gateway_check check)
{
    bool is_due;

    pthread_mutex_lock(&h->lock);
    is_due =
        !h->is_mta_down && (clock_ms() >= h->due_at[check] || (h->pending_checks & 1U << check));
    pthread_mutex_unlock(&h->lock);
    return is_due;
}

/* Failures that began just before we noticed that x400d is down were caused by that outage. */
static void clear_if_recent(struct gateway_health *h, struct record *r)
{
    if (clock_wall_ms() - r->flow.failing_since_ms < ABSENCE_NOTICED_MS)
        clear(h, r);
}

void health_set_mta_down(struct gateway_health *h, bool is_down)
{
    pthread_mutex_lock(&h->lock);
    h->is_mta_down = is_down;
    if (is_down) {
        h->has_heard_mta = false;
        clear_if_recent(h, &h->checks[CHECK_MTA]);
        clear_if_recent(h, &h->mail[FAULT_INBOUND]);
    }
    pthread_mutex_unlock(&h->lock);
}

struct gateway_health *health_new(void)
{
    struct gateway_health *h = malloc(sizeof(*h));

    if (!h)
        return NULL;
    *h = (struct gateway_health){.lock = PTHREAD_MUTEX_INITIALIZER};
    /* The first check waits, because at a boot the other side may start later than the gateway. */
    for (enum gateway_check check = 0; check < GATEWAY_CHECKS; check++)
        h->due_at[check] = check_kinds[check].is_periodic ? clock_ms() + RECHECK_MS : INT64_MAX;
    return h;
}

void health_free(struct gateway_health **health)
{
    if (*health)
        json_decref((*health)->link_faults);
    free(*health);
    *health = NULL;
}
