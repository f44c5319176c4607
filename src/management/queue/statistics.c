/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the queued items by priority, and finds those that are late, held for long or about to
 * expire. The status and the rules of attention read these figures. A long queue is counted in
 * small timed steps, so that it never holds up the mail. */
#include "management/queue/statistics.h"

#include "base/units.h"
#include "conf/directory/index/aftn.h"
#include "connector/common/schedule.h"
#include "management/common/task.h"
#include "management/common/working_time.h"
#include "management/queue/queue.h"
#include "mta/core/clock.h"
#include "mta/queue/sequence.h"

enum {
    FEW_ITEMS = 2048,
    STEPS_AT_ONCE = 32, /* steps of the scan in one portion, each about 64 items */
    PACE_MS = 80,       /* the time between two portions */
    LAST_PART = 10,     /* An item in the last tenth of its lifetime is expiring. */
};

struct queue_statistics {
    struct task task;
    struct mta *mta;
    struct mta_item_scan scan;
    bool is_scanning;
    int64_t began_ms, ended_ms;
    int64_t held_ms; /* age at which an item counts as held too long; 0 disables this */
    struct mta_census total;
    /* For each priority, {connector: the first time that its oldest mail could have been sent}.
     * Later planned waits do not reset this time, or mail would never become late on a connector
     * with short scheduled hours. */
    json_t *first_chances[MTA_RANKS];
};

static const char *const limits[MTA_RANKS] = {"late-urgent", "late-normal", "late-non-urgent"};

static int64_t earlier(int64_t a, int64_t b)
{
    return a && (!b || a < b) ? a : b;
}

/* Returns the arrival of the oldest item that is ready to be sent, or 0. */
static int64_t oldest_ready(const struct mta_queue *q)
{
    int64_t oldest_ms = 0;

    for (int rank = 0; rank < MTA_RANKS; rank++) {
        if (!list_empty(&q->ready[rank]))
            oldest_ms = earlier(
                oldest_ms, LIST_ITEM(q->ready[rank].next, struct mta_item, in_place)->arrival_ms);
    }
    return oldest_ms;
}

/* Returns the time by which a partner that collects its mail should connect again. */
static int64_t collection_due(const struct mta *mta, const struct mta_queue *q,
                              const struct conf_object *connector)
{
    const int64_t interval_ms = conf_int(connector, "collect-alarm") * MINUTE_MS;
    const struct working_days days =
        control_working_days(mta_directory(mta), mta_server(mta), connector);
    const int64_t oldest_ms = oldest_ready(q);
    /* The partner may never have connected, or may connect without taking its mail. */
    const int64_t since_ms = earlier(q->flows[MTA_WAY_IN].flow.succeeded_ms, oldest_ms);
    const int64_t due_ms = working_days_deadline(days, since_ms, interval_ms);
    const int64_t work_resumes_ms = working_days_deadline(days, oldest_ms, 0);
    const bool arrived_on_day_off = work_resumes_ms > oldest_ms;

    if (!interval_ms)
        return INT64_MAX;
    /* The partner may have skipped a working day on which there was nothing to collect. */
    if (arrived_on_day_off && work_resumes_ms > due_ms)
        return work_resumes_ms;
    return due_ms;
}

/* Returns the start of the connector's current scheduled hours, or 0 if it has none. */
static int64_t scheduled_since(const struct conf_object *connector, int64_t now_ms)
{
    struct conf_week week;
    int64_t since_ms;

    if (!x4_json_text(connector->json, "schedule") || conf_aftn_is_air_traffic(connector->json))
        return 0;
    if (conf_schedule(connector, "schedule", &week) != CONF_TIMES)
        return 0;
    since_ms = schedule_open_since(&week, now_ms);
    return since_ms <= now_ms ? since_ms : 0;
}

/* Mail does not become late while it waits as planned: for scheduled hours, for the end of a
 * maintenance window, or for a partner that collects it. Air traffic messages cannot wait. */
static void find_planned_wait(const struct queue_statistics *s, struct mta_queue *q,
                              const struct conf_object *connector)
{
    struct mta_census *n = &q->counting;
    struct connector_figures state;
    bool is_closed;

    n->sendable_since_ms = q->census.sendable_since_ms;
    if (!n->sendable_since_ms) /* The wait may have ended before this node had the queue. */
        n->sendable_since_ms = scheduled_since(connector, s->began_ms);
    if (n->sendable_since_ms > s->began_ms)
        n->sendable_since_ms = s->began_ms;
    if (!connector_figures(q, &state))
        return;
    is_closed = state.maintenance_until_ms || state.activation == MTA_LATER;
    if (!is_closed && state.activation != MTA_WHEN_CALLED)
        return;
    if (conf_aftn_is_air_traffic(connector->json))
        return;
    n->sendable_since_ms = is_closed ? INT64_MAX : collection_due(s->mta, q, connector);
    n->urgent_passes = state.activation == MTA_PAUSED && state.sendable;
}

static void update_first_chances(struct queue_statistics *s, const struct mta_queue *q)
{
    const int64_t sendable_ms = q->census.sendable_since_ms;

    for (int rank = 0; rank < MTA_RANKS; rank++) {
        json_t *chances = s->first_chances[rank];
        const int64_t oldest_ms = q->census.rank[rank].oldest_ms;

        if (oldest_ms && oldest_ms <= x4_json_int(chances, q->dn))
            continue;
        if (oldest_ms && oldest_ms <= sendable_ms && sendable_ms <= s->began_ms)
            json_object_set_new(chances, q->dn, json_integer(sendable_ms));
        else
            json_object_del(chances, q->dn);
    }
}

static int64_t sendable_since(const struct queue_statistics *s, const struct mta_item *item)
{
    const int64_t first_ms = x4_json_int(s->first_chances[item->rank], item->queue->dn);
    const int64_t last_ms = item->queue->counting.sendable_since_ms;

    return item->arrival_ms <= first_ms && first_ms < last_ms ? first_ms : last_ms;
}

/* Returns the id of the first item of this item's sequence if it keeps others waiting, or 0. A
 * first item that is merely next in the same queue is not the cause of a delay. */
static int64_t blocking_item(const struct mta_item *item)
{
    const struct mta_item *first = mta_sequence_first(item);

    if (!first || !mta_sequence_followers(first))
        return 0;
    return first->failures || first->place == MTA_PLACE_WAITING || first->queue != item->queue
               ? first->id
               : 0;
}

static void count_if_late(const struct queue_statistics *s, const struct mta_item *item)
{
    struct mta_census *n = &item->queue->counting;
    const int64_t late_before_ms = s->began_ms - n->late_ms[item->rank];
    const bool may_leave = n->urgent_passes && item->rank == MTA_RANK_URGENT;

    if (!n->late_ms[item->rank] || item->arrival_ms >= late_before_ms)
        return;
    n->rank[item->rank].old++;
    if (!n->rank[item->rank].blocking_item)
        n->rank[item->rank].blocking_item = blocking_item(item);
    if (may_leave || sendable_since(s, item) < late_before_ms)
        n->rank[item->rank].late++;
}

static void read_limits(const struct queue_statistics *s, struct mta_queue *q)
{
    const struct conf_object *connector = directory_find(mta_directory(s->mta), q->dn);

    for (int rank = 0; connector && rank < MTA_RANKS; rank++)
        q->counting.late_ms[rank] = conf_int(connector, limits[rank]) * MINUTE_MS;
    if (connector)
        find_planned_wait(s, q, connector);
    q->counting.has_limits = true;
}

/* An item that arrived while the clock was behind expires later than its row says. */
static int64_t expiry_of(const struct queue_statistics *s, const struct mta_item *item)
{
    if (item->expires_ms > s->began_ms)
        return item->expires_ms;
    return item->expires_ms - item->arrival_ms +
           clock_guard_corrected(mta_clock(s->mta), item->arrival_ms);
}

static void count_item(void *ctx, const struct mta_item *item)
{
    const struct queue_statistics *s = ctx;
    const int64_t age = s->began_ms - item->arrival_ms;
    struct mta_census *n;

    if (!item->queue || (*item->queue->dn != '/' && !control_is_held_by_rule(item)))
        return; /* It is deferred, or in quarantine. */
    n = &item->queue->counting;
    if (!n->has_limits && *item->queue->dn == '/')
        read_limits(s, item->queue);
    if (expiry_of(s, item) - s->began_ms < (item->expires_ms - item->arrival_ms) / LAST_PART) {
        n->expiring++;
        if (expiry_of(s, item) > n->expiring_by_ms)
            n->expiring_by_ms = expiry_of(s, item);
    }
    if (item->is_distress) {
        n->distress++;
        n->distress_in_doubt += item->in_doubt;
        n->distress_ms = earlier(n->distress_ms, item->arrival_ms);
        if (item->arrival_ms > n->newest_distress_ms)
            n->newest_distress_ms = item->arrival_ms;
    }
    if (item->place == MTA_PLACE_HELD) {
        const bool is_held_long = s->held_ms && age > s->held_ms;

        n->held_long += is_held_long;
        if (is_held_long && item->arrival_ms > n->newest_held_long_ms)
            n->newest_held_long_ms = item->arrival_ms;
        n->oldest_held_ms = earlier(n->oldest_held_ms, item->arrival_ms);
        return;
    }
    n->failing += item->failures >= MTA_FAILURES_TO_TELL;
    n->rank[item->rank].count++;
    count_if_late(s, item);
    n->rank[item->rank].oldest_ms = earlier(n->rank[item->rank].oldest_ms, item->arrival_ms);
}

static void stop_scan(struct queue_statistics *s)
{
    s->is_scanning = false;
    task_wake_in(s, -1);
}

static void begin(struct queue_statistics *s)
{
    stop_scan(s);
    s->began_ms = mta_wall(s->mta);
    s->held_ms = conf_int(mta_server(s->mta), "held-alarm") * MINUTE_MS;
    for (struct mta_queue *q = mta_next_queue(s->mta, NULL); q; q = mta_next_queue(s->mta, q))
        q->counting = (struct mta_census){.has_limits = false};
}

static void publish(struct queue_statistics *s)
{
    struct mta_census *total = &s->total;

    stop_scan(s);
    *total = (struct mta_census){.has_limits = false};
    for (struct mta_queue *q = mta_next_queue(s->mta, NULL); q; q = mta_next_queue(s->mta, q)) {
        if (!q->counting.has_limits && q->flows[MTA_WAY_OUT].flow.failures)
            read_limits(s, q); /* The alert for an empty queue depends on planned waits too. */
        q->census = q->counting;
        update_first_chances(s, q);
        total->held_long += q->census.held_long;
        total->expiring += q->census.expiring;
        for (int i = 0; i < MTA_RANKS; i++) {
            total->rank[i].count += q->census.rank[i].count;
            total->rank[i].late += q->census.rank[i].late;
            total->rank[i].oldest_ms =
                earlier(total->rank[i].oldest_ms, q->census.rank[i].oldest_ms);
        }
    }
    s->ended_ms = mta_wall(s->mta);
}

static void count_list(struct queue_statistics *s, const struct list *items)
{
    LIST_FOR(struct mta_item, item, items, in_place)
        count_item(s, item);
}

/* Counts a small number of items in one go. It walks the lists of the queues and does not use a
 * scan, because a scan goes through the hash table of items, which stays large after a backlog. */
static void count_at_once(struct queue_statistics *s)
{
    begin(s);
    for (struct mta_queue *q = mta_next_queue(s->mta, NULL); q; q = mta_next_queue(s->mta, q)) {
        for (int rank = 0; rank < MTA_RANKS; rank++)
            count_list(s, &q->ready[rank]);
        count_list(s, &q->waiting);
        count_list(s, &q->held);
        count_list(s, &q->taken);
    }
    publish(s);
}

static void begin_scan(struct queue_statistics *s)
{
    begin(s);
    s->scan = (struct mta_item_scan){.each = count_item, .ctx = s};
    s->is_scanning = true;
    task_wake_in(s, 0);
}

static void count_portion(void *ctx)
{
    struct queue_statistics *s = ctx;
    bool more = true;

    for (int i = 0; i < STEPS_AT_ONCE && more; i++)
        more = mta_item_scan_step(s->mta, &s->scan);
    if (more)
        task_wake_in(s, PACE_MS);
    else
        publish(s);
}

void queue_statistics_refresh(struct queue_statistics *s)
{
    if (mta_item_count(s->mta) <= FEW_ITEMS)
        count_at_once(s);
    else if (!s->is_scanning)
        begin_scan(s);
}

int64_t queue_statistics_time(const struct queue_statistics *s)
{
    return s->ended_ms;
}

const struct mta_census *queue_statistics_total(const struct queue_statistics *s)
{
    return &s->total;
}

json_t *queue_statistics_json(const struct mta_census *n)
{
    json_t *out = json_object();

    for (int i = 0; i < MTA_RANKS; i++)
        json_object_set_new(
            out, control_rank_name((enum mta_rank)i),
            json_pack("{s:I, s:I, s:o*}", "count", (json_int_t)n->rank[i].count, "late",
                      (json_int_t)n->rank[i].late, "oldest-ms",
                      n->rank[i].count ? json_integer(n->rank[i].oldest_ms) : NULL));
    return out;
}

struct queue_statistics *queue_statistics_new(struct control *c)
{
    struct queue_statistics *s = task_new_with_timer(c, NULL, sizeof(*s), NULL, count_portion);

    if (!s)
        return NULL;
    s->mta = control_mta(c);
    for (int rank = 0; rank < MTA_RANKS; rank++)
        s->first_chances[rank] = task_keep(s, json_object());
    return s;
}
