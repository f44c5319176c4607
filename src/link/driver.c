/* SPDX-License-Identifier: Apache-2.0 */
/* Connects a link with each of the two kinds of stack. */
#include "link/driver.h"

/* ---- reliable transfer ----------------------------------------------------------------------- */

static void input_rtse(struct link *l, struct slice octets, int64_t now)
{
    stack_input(l->stack, octets, now);
}

static void closed_rtse(struct link *l, int64_t now)
{
    stack_closed(l->stack, now);
}

static bool deliver_rtse(struct link *l)
{
    struct stack_event event;

    if (!stack_next(l->stack, &event))
        return false;
    l->over = stack_event_is_last(event.type);
    l->user->event(l->ctx, &event);
    return true;
}

static struct slice output_rtse(const struct link *l)
{
    return stack_output(l->stack);
}

static void sent_rtse(struct link *l, size_t n)
{
    stack_sent(l->stack, n);
}

static void progress_rtse(struct link *l, int64_t now)
{
    stack_restart_answer_timers(l->stack, now);
}

static int64_t deadline_rtse(const struct link *l)
{
    return stack_deadline(l->stack);
}

static void timeout_rtse(struct link *l, int64_t now)
{
    stack_timeout(l->stack, now);
}

const struct link_driver link_rtse_driver = {
    .input = input_rtse,
    .closed = closed_rtse,
    .deliver = deliver_rtse,
    .output = output_rtse,
    .sent = sent_rtse,
    .progress = progress_rtse,
    .deadline = deadline_rtse,
    .timeout = timeout_rtse,
};

/* ---- remote operations ----------------------------------------------------------------------- */

static void input_rose(struct link *l, struct slice octets, int64_t now)
{
    rose_input(l->rose, octets, now);
}

static void closed_rose(struct link *l, int64_t now)
{
    (void)now;
    rose_closed(l->rose);
}

static bool deliver_rose(struct link *l)
{
    struct rose_event event;

    if (!rose_next(l->rose, &event, l->io->ops->now(l->io)))
        return false;
    l->over = rose_event_is_last(event.type);
    l->user->rose_event(l->ctx, &event);
    return true;
}

static struct slice output_rose(const struct link *l)
{
    return rose_output(l->rose);
}

static void sent_rose(struct link *l, size_t n)
{
    rose_sent(l->rose, n);
}

static void progress_rose(struct link *l, int64_t now)
{
    (void)now;
    rose_restart_answer_timers(l->rose);
}

static int64_t deadline_rose(const struct link *l)
{
    return rose_deadline(l->rose);
}

/* The association's timers stand still during a pause, so ours has to be set again after it. */
static void pause_changed_rose(struct link *l, int64_t now)
{
    rose_pause(l->rose, l->paused, now);
    if (!l->paused)
        link_wake(l);
}

const struct link_driver link_rose_driver = {
    .input = input_rose,
    .closed = closed_rose,
    .deliver = deliver_rose,
    .output = output_rose,
    .sent = sent_rose,
    .progress = progress_rose,
    .deadline = deadline_rose,
    .pause_changed = pause_changed_rose,
    .is_duplex = true,
};
