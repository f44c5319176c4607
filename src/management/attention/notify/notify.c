/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which alerts are notified, and when.
 *
 * Each review compares the open alerts with those already notified. A difference that has lasted
 * for the configured delay is due, and everything that is due goes into one notification. A few
 * notifications may be sent in a burst, and then one per minute. This rate limit loses nothing,
 * because the next review finds the same difference. Distress is exempt from both the delay and the
 * rate limit.
 *
 * Different rules may report the same fault over time, as when the mail for an unreachable partner
 * expires. The fault is notified again only if it becomes more severe, and is resolved when none of
 * its alerts is open. A drop in severity is not notified, but once it has lasted for the delay, a
 * new rise is.
 *
 * Sent notifications are recorded in notes (small values in the store), so that a restart does not
 * repeat them. In a cluster each node notifies the alerts that it reports. It first reads the notes
 * again, because another node may have notified the alert before its queue moved here. If the store
 * does not respond, the node notifies anyway, because a duplicate is better than a missed
 * notification. */
#include "management/attention/notify/outbox.h"

#include "base/units.h"
#include "base/words.h"
#include "management/attention/notify/successor.h"
#include "management/attention/notify/weight.h"
#include "management/attention/policy.h"
#include "management/common/handlers.h"
#include "management/common/sorted_table.h"
#include "management/common/task.h"
#include "management/gateways/gateways.h"
#include "management/monitor/monitor.h"
#include "mta/core/node.h"
#include "mta/core/notes.h"

#include <stdlib.h>

enum {
    REVIEW_MS = 2 * SECOND_MS, /* interval between rule evaluations if no request comes */
    BURST = 5,
    PACE_MS = MINUTE_MS,
    /* After a restart or a queue handover, an alert reappears only when its connector fails again.
     * Wait this long before reporting the alert as resolved. */
    REDISCOVERY_MS = 3 * MINUTE_MS,
    /* Interval for rereading the notes, to find alerts that were resolved during a queue
     * handover. */
    READ_AGAIN_MS = MINUTE_MS,
    READ_WAIT_MS = 5 * SECOND_MS,
    WATCHED_MAX = 8192,
    NOT_SENT = -1,
};
#define TOPIC            "notified"
#define NOTE_LIFETIME_MS (INT64_C(365) * DAY_MS)

/* An alert that is open, or whose resolution has not been notified yet. */
struct watched {
    const char *id;     /* must be the first member, for sorted_table.h */
    json_t *found;      /* the latest finding with its queue and node; NULL if none since startup */
    json_t *sent;       /* the finding as last notified, or NULL if not notified */
    int64_t changed_at; /* monotonic time at which the alert was opened or closed */
    int64_t closed_ms;
    bool is_open, was_open; /* At least one alert of the same fault is open. */
    bool is_distress;
    bool is_reportable, was_reportable; /* The alert is open and qualifies for a notification. */
    bool is_part;                       /* The alert is grouped under another alert. */
    int64_t lower_at;    /* monotonic time at which the weight in `sent` may be lowered */
    int sent_weight;     /* highest weight notified for the same fault, or NOT_SENT */
    int64_t sent_newest; /* likewise, the highest value of finding.newest */
    /* The alert's stored note has been read, so we know whether it has already been notified. */
    bool is_settled;
};

struct notify {
    struct task task;
    struct notify_params params;
    struct outbox *outboxes[NOTIFY_CHANNELS];
    int64_t paced_until; /* rate limiter; each notification adds PACE_MS */
    json_t *notes;       /* stored notes by alert id, during a read */
    int64_t read_at;     /* when the last read began */
    bool has_read;
    json_t *open_faults; /* {fault: its weight}, during a review */
    json_t *immediate;   /* {fault: true} for open faults that are notified without delay */
    struct task *test;   /* running test request; its answer collects the results */
    size_t count;
    struct watched *by_id[WATCHED_MAX];
};

static struct watched *watch(struct notify *n, const char *id)
{
    struct watched *w = sorted_table_find(n->by_id, n->count, id);

    if (w || n->count == WATCHED_MAX)
        return w;
    w = sorted_table_add(n->by_id, &n->count, id, sizeof(*w));
    if (w) {
        w->changed_at = control_now(n->task.c);
        w->closed_ms = mta_wall(n->task.c->p.mta);
        w->lower_at = w->changed_at + REDISCOVERY_MS;
        w->is_settled = n->has_read && !n->task.c->cluster_view;
    }
    return w;
}

/* Returns true if this node is responsible for notifying the alert's resolution. If the connector
 * has been deleted, the node that does cluster-wide maintenance is responsible. */
static bool is_ours(const struct control *c, const json_t *record)
{
    const char *duty = x4_json_text(record, "duty");
    const struct mta_queue *queue = duty ? mta_find_queue(c->p.mta, duty) : NULL;
    bool is_deleted_connector;

    if (!c->cluster_view)
        return true;
    if (!duty)
        return x4_json_text_is(record, "node", c->p.node);
    is_deleted_connector = *duty == '/' && !directory_find(mta_directory(c->p.mta), duty);
    if (!queue || is_deleted_connector)
        return mta_does_upkeep(c->p.mta);
    return mta_is_home(queue);
}

/* ---- the notes ------------------------------------------------------------------------------- */

static int read_notes(struct store *reader, void *ctx)
{
    return mta_notes_read(reader, TOPIC, ((struct notify *)ctx)->notes);
}

static void notes_read(void *ctx, int result)
{
    struct notify *n = ctx;

    JSON_FOR_MEMBER(id, note, n->notes) {
        if (is_ours(n->task.c, note))
            watch(n, id);
    }
    for (size_t i = 0; !result && i < n->count; i++) {
        struct watched *w = n->by_id[i];

        if (!w->is_settled || !w->found)
            x4_json_replace(&w->sent, json_incref(json_object_get(n->notes, w->id)));
        w->is_settled = true;
    }
    n->has_read |= !result;
    json_object_clear(n->notes);
    if (!result)
        task_wake_in(n, 0);
}

static void read_notes_if_needed(struct notify *n)
{
    const int64_t since_read_ms = control_now(n->task.c) - n->read_at;
    const bool are_outdated = n->task.c->cluster_view && since_read_ms >= READ_AGAIN_MS;
    const bool has_just_tried = n->read_at && since_read_ms < SECOND_MS;
    bool is_needed = !n->has_read || are_outdated;

    for (size_t i = 0; i < n->count; i++)
        is_needed |= !n->by_id[i]->is_settled;
    if (!is_needed || n->task.is_reading || has_just_tried)
        return;
    n->read_at = control_now(n->task.c);
    task_try_read(n, read_notes, notes_read);
}

static void write_note(const struct notify *n, struct store_txn *txn, const struct watched *w)
{
    if (!txn)
        return;
    if (w->sent)
        mta_note_put(txn, slice_str(TOPIC), slice_str(w->id),
                     mta_wall(n->task.c->p.mta) + NOTE_LIFETIME_MS, json_incref(w->sent));
    else
        store_delete_note(txn, slice_str(TOPIC), slice_str(w->id));
}

static void save_note(const struct notify *n, const struct watched *w)
{
    struct store_txn *txn = store_begin(control_store(n->task.c));

    write_note(n, txn, w);
    if (txn)
        store_commit(&txn, NULL, NULL);
}

/* ---- what is due ----------------------------------------------------------------------------- */

static void record_open_alert(void *ctx, const char *id, const struct finding *f, int64_t since_ms)
{
    struct notify *n = ctx;
    const int weight = weigh((int)f->severity, f->is_worse);
    const bool is_notified_separately = !f->part_of || weight == WEIGHT_LATE_URGENT;
    const bool is_reportable = f->severity >= n->params.least && is_notified_separately;
    struct watched *w;

    if (f->is_aftermath)
        return;
    if (weight >= x4_json_int(n->open_faults, f->fault))
        json_object_set_new(n->open_faults, f->fault, json_integer(weight));
    if (f->is_immediate || f->is_distress)
        json_object_set_new(n->immediate, f->fault, json_true());
    w = is_reportable ? watch(n, id) : sorted_table_find(n->by_id, n->count, id);
    if (!w)
        return;
    x4_json_replace(&w->found, json_pack("{s:o, s:s, s:s*, s:s, s:I, s:i, s:s}", "matter",
                                         notification_problem(id, f, since_ms), "fault", f->fault,
                                         "duty", f->duty ? f->duty->dn : NULL, "node",
                                         n->task.c->p.node, "newest", (json_int_t)f->newest,
                                         "weight", weight, "version", n->task.c->p.version));
    w->is_reportable = is_reportable && w->found;
    w->is_part = f->part_of != NULL;
    w->is_distress = f->is_distress;
}

static void free_watched(struct watched *w)
{
    json_decref(w->found);
    json_decref(w->sent);
    free(w);
}

static const char *fault_of(const struct watched *w)
{
    return x4_json_text_or(w->found ? w->found : w->sent, "fault", w->id);
}

static int current_weight(const struct notify *n, const struct watched *w)
{
    return (int)x4_json_int(n->open_faults, fault_of(w));
}

static void lower_weight_after_delay(const struct notify *n, struct watched *w)
{
    const int64_t now = control_now(n->task.c);

    if (!w->sent || !w->is_open)
        return;
    if (current_weight(n, w) >= weight_of(w->sent)) {
        w->lower_at = now + REVIEW_MS + n->params.delay_ms;
    } else if (now >= w->lower_at) {
        json_object_set_new(w->sent, "weight", json_integer(current_weight(n, w)));
        save_note(n, w);
    }
}

static void raise_to(json_t *by_fault, const char *fault, int64_t value)
{
    if (value >= x4_json_int(by_fault, fault))
        json_object_set_new(by_fault, fault, json_integer(value));
}

static void find_what_was_sent(struct notify *n)
{
    json_t *weights = json_object(), *newest = json_object();

    for (size_t i = 0; i < n->count; i++) {
        const struct watched *w = n->by_id[i];

        if (!w->sent)
            continue;
        raise_to(weights, fault_of(w), weight_of(w->sent));
        raise_to(newest, fault_of(w), x4_json_int(w->sent, "newest"));
    }
    for (size_t i = 0; i < n->count; i++) {
        struct watched *w = n->by_id[i];
        const json_t *weight = json_object_get(weights, fault_of(w));

        w->sent_weight = weight ? (int)json_integer_value(weight) : NOT_SENT;
        w->sent_newest = x4_json_int(newest, fault_of(w));
    }
    json_decref(weights);
    json_decref(newest);
}

/* Records when an alert opens or closes. If it replaces an alert of the same fault that was still
 * waiting to be notified, `delays` has the start of that wait, so the delay does not restart. */
static void record_transitions(const struct notify *n, struct watched *w, const json_t *delays)
{
    const json_t *since = json_object_get(delays, fault_of(w));

    w->is_open = json_object_get(n->open_faults, fault_of(w)) != NULL;
    if (w->is_reportable && !w->was_reportable) {
        w->changed_at = since ? json_integer_value(since) : control_now(n->task.c);
        json_object_del(json_object_get(w->sent, "matter"), "dismissed-by");
    } else if (w->was_open && !w->is_open) {
        w->changed_at = control_now(n->task.c);
        w->closed_ms = mta_wall(n->task.c->p.mta);
    }
    w->was_open = w->is_open;
    w->was_reportable = w->is_reportable;
}

static void update_watched_alerts(struct notify *n)
{
    json_t *delays = json_object();
    size_t kept = 0;

    json_object_clear(n->open_faults);
    json_object_clear(n->immediate);
    for (size_t i = 0; i < n->count; i++)
        n->by_id[i]->is_reportable = false;
    attention_each_open(n->task.c, record_open_alert, n);
    for (size_t i = 0; i < n->count; i++) {
        const struct watched *w = n->by_id[i];
        const bool has_lost_its_row = w->was_reportable && !w->is_reportable;

        if (has_lost_its_row && !w->sent && weight_of(w->found) > w->sent_weight)
            json_object_set_new(delays, fault_of(w), json_integer(w->changed_at));
    }
    for (size_t i = 0; i < n->count; i++) {
        struct watched *w = n->by_id[i];

        record_transitions(n, w, delays);
        if (w->is_reportable || (w->sent && is_ours(n->task.c, w->sent)))
            n->by_id[kept++] = w;
        else
            free_watched(w);
    }
    n->count = kept;
    json_decref(delays);
    for (size_t i = 0; i < n->count; i++)
        lower_weight_after_delay(n, n->by_id[i]);
    find_what_was_sent(n);
}

static bool is_immediate(const struct notify *n, const struct watched *w)
{
    return json_object_get(n->immediate, fault_of(w)) != NULL;
}

/* Returns true if an alert that is no longer found may still be open under another id. A distress
 * id changes when an alarm of the AFTN control position replaces the event. After a restart, the
 * store may lack the gateway's cases, so only the gateway can confirm that they are closed. */
static bool may_have_other_id(const struct notify *n, const struct watched *w)
{
    const json_t *sent = json_object_get(w->sent, "matter");
    const bool is_from_this_run = w->found != NULL;
    const char *rules = is_from_this_run ? "distress" : "distress|distress-waits|aftn-alarm";

    if (!is_from_this_run && notified_alert_has_successor(n->task.c, w->sent))
        return true;
    if (words_index(rules, x4_json_text_or(sent, "rule", "")) < 0)
        return false;
    for (size_t i = 0; i < n->count; i++) {
        const struct watched *other = n->by_id[i];
        const bool is_alarm = slice_has_prefix(slice_str(other->id), "aftn-alarm");
        const bool may_replace_it = is_alarm || !is_from_this_run;

        if (is_immediate(n, other) && may_replace_it)
            return true;
    }
    return gateways_awaits_cases(n->task.c, x4_json_text(sent, "object"));
}

/* An alert is notified again if it gets worse, as when a certificate expires. */
static bool is_due(const struct notify *n, const struct watched *w)
{
    const int64_t lasted = control_now(n->task.c) - w->changed_at;
    const int64_t delay_ms = is_immediate(n, w) ? 0 : n->params.delay_ms;
    const int64_t read_wait_ms = w->is_settled ? 0 : READ_WAIT_MS;
    const bool may_still_return = !w->found && lasted < REDISCOVERY_MS;

    if (lasted < delay_ms + read_wait_ms)
        return false;
    if (!w->is_open)
        return w->sent && !may_still_return && !may_have_other_id(n, w);
    if (!w->is_reportable)
        return false;
    /* A grouped alert is notified separately only when urgent mail becomes late after a warning. */
    if (w->is_part)
        return w->sent_weight == WEIGHT_WARNING && current_weight(n, w) == WEIGHT_LATE_URGENT;
    return weight_of(w->found) > w->sent_weight || x4_json_int(w->found, "newest") > w->sent_newest;
}

static bool is_distress_due(const struct notify *n)
{
    for (size_t i = 0; i < n->count; i++) {
        const struct watched *w = n->by_id[i];

        if (w->is_open && w->is_distress && is_due(n, w))
            return true;
    }
    return false;
}

/* Marks an alert as notified, and returns its entry for the notification. */
static json_t *mark_as_sent(const struct notify *n, struct watched *w)
{
    json_t *problem = json_copy(json_object_get(w->is_open ? w->found : w->sent, "matter"));

    if (w->is_open) {
        json_object_set_new(problem, "state", json_string("open"));
        x4_json_replace(&w->sent, json_copy(w->found));
    } else {
        const char *closed = attention_why_closed(n->task.c, x4_json_text(problem, "object"));

        if (x4_json_text(problem, "dismissed-by"))
            closed = "dismissed";
        if (closed)
            json_object_set_new(problem, "closed", json_string(closed));
        json_object_set_new(problem, "state", json_string("ended"));
        json_object_set_new(problem, "ended-ms", json_integer(w->closed_ms));
        x4_json_replace(&w->sent, NULL);
    }
    if (w->sent)
        json_object_set_new(w->sent, "weight", json_integer(current_weight(n, w)));
    lower_weight_after_delay(n, w);
    w->is_settled = true;
    return problem;
}

/* Returns the alerts that are due for notification, with the most severe first and the resolved
 * alerts last. */
static json_t *take_due(struct notify *n)
{
    enum { ENDED = ALERT_NOTICE - 1 };
    struct store_txn *txn = NULL;
    json_t *problems = json_array();

    for (int level = ALERT_CRITICAL; level >= ENDED; level--) {
        for (size_t i = 0; i < n->count; i++) {
            struct watched *w = n->by_id[i];
            int alert_level;

            if (!is_due(n, w))
                continue;
            alert_level = w->is_open ? severity_of(w->found) : ENDED;
            if (alert_level != level)
                continue;
            json_array_append_new(problems, mark_as_sent(n, w));
            if (!txn)
                txn = store_begin(control_store(n->task.c));
            write_note(n, txn, w);
        }
    }
    if (txn)
        store_commit(&txn, NULL, NULL);
    return problems;
}

void notify_review(struct notify *n)
{
    json_t *problems, *notification;
    bool is_rate_limited;
    int64_t now;

    if (!n)
        return;
    now = control_now(n->task.c);
    update_watched_alerts(n);
    for (size_t i = 0; i < n->count; i++) {
        if (!n->by_id[i]->is_open && may_have_other_id(n, n->by_id[i]))
            n->by_id[i]->closed_ms = mta_wall(n->task.c->p.mta);
    }
    read_notes_if_needed(n);
    is_rate_limited = n->paced_until - now > (BURST - 1) * PACE_MS;
    if (is_rate_limited && !is_distress_due(n))
        return;
    problems = take_due(n);
    notification = json_array_size(problems) ? notification_new(n->task.c, problems) : NULL;
    for (size_t i = 0; notification && i < NOTIFY_CHANNELS; i++) {
        if (n->outboxes[i])
            outbox_add(n->outboxes[i], notification);
    }
    if (notification && !is_rate_limited)
        n->paced_until = (n->paced_until > now ? n->paced_until : now) + PACE_MS;
    json_decref(notification);
    json_decref(problems);
}

void notify_dismissed(struct notify *n, const char *fault, const char *user)
{
    for (size_t i = 0; n && i < n->count; i++) {
        struct watched *w = n->by_id[i];

        if (!w->sent || strcmp(fault_of(w), fault) != 0)
            continue;
        json_object_set_new(json_object_get(w->sent, "matter"), "dismissed-by", json_string(user));
        save_note(n, w);
    }
}

/* ---- a test ---------------------------------------------------------------------------------- */

static void note_test_result(void *ctx, const char *channel, const char *error)
{
    struct notify *n = ctx;
    size_t channels = 0;

    for (size_t i = 0; i < NOTIFY_CHANNELS; i++)
        channels += n->params.channels[i].name != NULL;
    json_array_append_new(n->test->answer,
                          json_pack("{s:s, s:o*}", "channel", channel, "error",
                                    error ? control_text(slice_str(error)) : NULL));
    if (json_array_size(n->test->answer) < channels)
        return;
    task_finish(n->test, X4_OK);
    n->test = NULL;
}

void control_test_notification(void *ctx, const struct admin_query *query,
                               struct admin_reply *reply)
{
    struct control *c = ctx;
    struct notify *n = c->notify;
    json_t *notification;

    if (!control_check_target_node(c, query, reply))
        return;
    if (!n) {
        admin_reply_error(reply, X4_ESTATE,
                          "notifications are not configured: set notify-command or notify-webhook "
                          "in the node configuration file of %s, and restart x400d",
                          c->p.node);
        return;
    }
    notification = n->test ? NULL : notification_new(c, NULL);
    if (!notification) {
        admin_reply_error(reply, X4_EBUSY, "another test is still running");
        return;
    }
    n->test = task_with_answer(c, reply, json_array());
    for (size_t i = 0; n->test && i < NOTIFY_CHANNELS; i++) {
        if (n->outboxes[i])
            outbox_test(n->outboxes[i], notification, note_test_result, n);
    }
    json_decref(notification);
}

/* ---- the whole ------------------------------------------------------------------------------- */

void notify_sent(struct control *c, size_t channel, const char *error)
{
    if (c->notify && c->notify->outboxes[channel])
        outbox_sent(c->notify->outboxes[channel], error);
}

const struct outbox *notify_outbox(const struct notify *n, size_t channel)
{
    return n ? n->outboxes[channel] : NULL;
}

void notify_metrics(const struct notify *n, struct admin_metrics *out)
{
    admin_metric(out, ADMIN_GAUGE, "x400d_notification_failing",
                 "Whether the last notification attempt on a channel failed");
    for (size_t i = 0; n && i < NOTIFY_CHANNELS; i++) {
        if (n->outboxes[i])
            admin_metric_value(out, "channel", outbox_name(n->outboxes[i]),
                               outbox_is_failing(n->outboxes[i]));
    }
}

static void review_on_timer(void *ctx)
{
    struct notify *n = ctx;

    attention_evaluate(n->task.c);
    task_wake_in(n, REVIEW_MS);
}

static void clear(void *ctx)
{
    struct notify *n = ctx;

    for (size_t i = 0; i < n->count; i++)
        free_watched(n->by_id[i]);
}

void notify_stop(struct control *c)
{
    for (size_t i = 0; c->notify && i < NOTIFY_CHANNELS; i++)
        task_free(c->notify->outboxes[i]);
    task_free(c->notify);
    c->notify = NULL;
}

int notify_start(struct control *c, const struct notify_params *params)
{
    struct notify *n = task_new_with_timer(c, NULL, sizeof(*n), clear, review_on_timer);

    if (!n)
        return X4_ENOMEM;
    c->notify = n;
    n->params = *params;
    n->notes = task_keep(n, json_object());
    n->open_faults = task_keep(n, json_object());
    n->immediate = task_keep(n, json_object());
    for (size_t i = 0; i < NOTIFY_CHANNELS; i++) {
        if (!params->channels[i].name)
            continue;
        n->outboxes[i] = outbox_new(c, &params->channels[i]);
        if (!n->outboxes[i])
            return X4_ENOMEM;
    }
    task_wake_in(n, 0);
    return n->notes && n->open_faults && n->immediate ? X4_OK : X4_ENOMEM;
}
