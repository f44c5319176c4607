/* SPDX-License-Identifier: Apache-2.0 */
/* The queue of notifications for one channel. They are sent one at a time and in order, so that a
 * resolution never arrives before its alert. A failed notification is retried at growing intervals
 * if the channel allows it. The queue is short and in memory; when it is full, the oldest entry is
 * dropped. */
#include "management/attention/notify/outbox.h"

#include "base/units.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "management/common/task.h"

enum { QUEUED_MAX = 32 };

/* The waits before the further attempts, which add up to about an hour. */
static const int retry_s[] = {1, 5, 15, 60, 120, 300, 600, 900, 900, 900};

struct outbox {
    struct task task;
    struct notify_channel channel;
    json_t *queue;
    enum { SENDING_NOTHING, SENDING_QUEUED, SENDING_TEST } sending;
    size_t failures;  /* of the first in the queue */
    int64_t retry_at; /* monotonic */
    struct flow flow; /* the attempts that were made while the channel passed its check */
    json_t *test;     /* until it has been tried */
    outbox_done_fn *test_done;
    void *test_ctx;
};

static void log_failure(const struct outbox *o, const char *error, const char *effect)
{
    CONTROL_EVENT(o->task.c, EVENT_NOTIFY_FAILED, EV_STR("channel", o->channel.name),
                  EV_STR("detail", error), EV_STR("effect", effect));
}

static void end_test(struct outbox *o, const char *error)
{
    x4_json_replace(&o->test, NULL);
    o->retry_at = error ? o->retry_at : 0;
    o->test_done(o->test_ctx, o->channel.name, error);
}

/* Of the failures of one notification, only the first and the last are logged. */
static void end_attempt(struct outbox *o, const char *error)
{
    if (error && o->channel.is_retried && o->failures < sizeof(retry_s) / sizeof(*retry_s)) {
        if (!o->failures)
            log_failure(o, error, "retrying for up to an hour");
        o->retry_at = control_now(o->task.c) + retry_s[o->failures++] * SECOND_MS;
        return;
    }
    if (error)
        log_failure(o, error, "giving up");
    else
        CONTROL_EVENT(o->task.c, EVENT_NOTIFIED, EV_STR("channel", o->channel.name),
                      EV_STR("detail", x4_json_text(json_array_get(o->queue, 0), "subject")));
    json_array_remove(o->queue, 0);
    o->failures = 0;
}

static const char *why_unusable(const struct outbox *o)
{
    return o->channel.check ? o->channel.check(o->channel.ctx) : NULL;
}

void outbox_sent(struct outbox *o, const char *error)
{
    const bool was_test = o->sending == SENDING_TEST;

    if (o->sending == SENDING_NOTHING)
        return;
    o->sending = SENDING_NOTHING;
    if (!error)
        flow_succeeded(&o->flow, mta_wall(control_mta(o->task.c)));
    else if (!why_unusable(o))
        flow_failed(&o->flow, mta_wall(control_mta(o->task.c)), error);
    (was_test ? end_test : end_attempt)(o, error);
    task_wake_in(o, 0);
}

static void send_next(void *ctx)
{
    struct outbox *o = ctx;
    const int64_t wait = o->retry_at - control_now(o->task.c);
    const char *error;
    struct buf text;

    if (o->sending != SENDING_NOTHING || (!o->test && !json_array_size(o->queue)))
        return;
    if (!o->test && wait > 0) {
        task_wake_in(o, wait);
        return;
    }
    o->sending = o->test ? SENDING_TEST : SENDING_QUEUED;
    buf_init(&text, NOTIFICATION_MAX);
    x4_json_print_new(json_incref(o->test ? o->test : json_array_get(o->queue, 0)), &text);
    error = text.error ? x4_strerror(text.error) : o->channel.send(o->channel.ctx, buf_view(&text));
    buf_free(&text);
    if (error)
        outbox_sent(o, error);
}

/* The first in the queue may be on its way, so the second is the one to drop. */
void outbox_add(struct outbox *o, json_t *notification)
{
    if (json_array_size(o->queue) == QUEUED_MAX) {
        log_failure(o, "too many notifications are queued", "dropping an old notification");
        json_array_remove(o->queue, 1);
    }
    json_array_append(o->queue, notification);
    task_wake_in(o, 0);
}

void outbox_test(struct outbox *o, json_t *notification, outbox_done_fn *done, void *ctx)
{
    o->test = json_incref(notification);
    o->test_done = done;
    o->test_ctx = ctx;
    task_wake_in(o, 0);
}

const char *outbox_name(const struct outbox *o)
{
    return o->channel.name;
}

bool outbox_is_failing(const struct outbox *o)
{
    return o->flow.failures || why_unusable(o);
}

static bool describe_fault(const struct outbox *o, const struct subject *s, struct finding *f)
{
    const char *unusable = why_unusable(o);
    const bool keeps_losing = !o->channel.is_retried && o->flow.failures >= FLOW_FAILURES;
    json_t *reason;

    if (!unusable && !o->flow.failures)
        return false;
    /* A command's error output need not be valid UTF-8. */
    reason = control_text(slice_str(unusable ? unusable : o->flow.why));
    if (!reason)
        return false;
    f->part = o->channel.name;
    f->since_ms = o->flow.failing_since_ms;
    f->needs_operator = unusable || keeps_losing;
    f->headline =
        TEXT("The notification %s %s", o->channel.name, unusable ? "cannot be used" : "is failing");
    f->text = TEXT("%s. Alerts may go unnoticed. Check notify-%s in the node configuration file, "
                   "then send a test notification",
                   json_string_value(reason), o->channel.name);
    offer(f, "command", "x400ctl notify test");
    json_decref(reason);
    return f->headline && f->text;
}

bool notifications_fail(const struct subject *s, struct finding *f)
{
    for (size_t i = 0; i < NOTIFY_CHANNELS; i++) {
        const struct outbox *outbox = notify_outbox(s->c->notify, i);
        struct finding of_channel = *f;

        if (outbox && describe_fault(outbox, s, &of_channel))
            s->found(s->ctx, &of_channel);
    }
    return false;
}

static void clear(void *ctx)
{
    struct outbox *o = ctx;

    if (o->test)
        end_test(o, "the MTA is stopping");
}

struct outbox *outbox_new(struct control *c, const struct notify_channel *channel)
{
    struct outbox *o = task_new_with_timer(c, NULL, sizeof(*o), clear, send_next);

    if (!o)
        return NULL;
    o->channel = *channel;
    o->queue = task_keep(o, json_array());
    return o;
}
