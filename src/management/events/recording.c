/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the events of the log into the store, many in one transaction, and reads the new ones for
 * clients that follow the log. The routine events of each message are normally left out, because
 * tracking records the same steps. */
#include "base/error.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/events/alerts.h"
#include "management/events/events.h"
#include "management/mailbox/dead_letters.h"
#include "mta/core/stored_events.h"

enum { EVENT_DELAY_MS = 100 };

static void clear(void *ctx)
{
    store_abandon(&((struct event_recorder *)ctx)->txn);
}

static void flush_on_timer(void *ctx)
{
    control_flush_events(((struct task *)ctx)->c);
}

struct event_recorder *event_recorder_new(struct control *c)
{
    return task_new_with_timer(c, NULL, sizeof(struct event_recorder), clear, flush_on_timer);
}

static void events_kept(void *ctx, int result)
{
    struct control *c = ctx;

    if (c->admin && result == X4_OK)
        admin_events_changed(c->admin);
    control_alerts_follow(c);
    dead_letters_follow(c->dead_letters); /* Each dead letter leaves an event. */
}

void control_flush_events(struct control *c)
{
    if (!c->recorder->txn)
        return;
    store_set_lazy(c->recorder->txn);
    store_commit(&c->recorder->txn, events_kept, c);
}

/* The routine events that every message causes are normally not stored, because tracking records
 * the same steps. This saves two rows for each message. */
static bool is_per_message(int number)
{
    return number == EVENT_MESSAGE_SENT || number == EVENT_MESSAGE_RECEIVED ||
           number == EVENT_MAILBOX_DELIVERED || number == EVENT_DELIVERY_REPORTED ||
           number == EVENT_SUBMITTED || number == EVENT_DELIVERY_REPORT_MADE ||
           number == EVENT_RECEIPT_SENT || number == EVENT_CONVERTED;
}

/* A durable event is in the store already, but its readers are still woken by our next commit. */
void control_event(void *ctx, const struct event_record *record)
{
    struct control *c = ctx;

    if (is_per_message(record->entry->number) && !mta_keeps_message_events(c->p.mta))
        return;
    if (!c->recorder->txn) {
        c->recorder->txn = store_begin(control_store(c));
        task_wake_in(c->recorder, EVENT_DELAY_MS);
    }
    if (c->recorder->txn && !mta_event_is_durable(record->entry->number))
        mta_event_put(c->p.mta, c->recorder->txn, record);
}

/* ---- for followers --------------------------------------------------------------------------- */

enum { EVENTS_AT_ONCE = 100 };

struct next_events {
    struct task task;
    struct admin_event_reader reader;
    struct store_event_filter range;
    struct admin_event events[EVENTS_AT_ONCE];
    size_t count;
};

static bool keep_event(void *ctx, const struct store_event *event)
{
    struct next_events *n = ctx;

    n->events[n->count] = (struct admin_event){event->seq, arena_dup(&n->task.arena, event->json)};
    return slice_present(n->events[n->count].json) && ++n->count < n->range.limit;
}

static int read_events(struct store *reader, void *ctx)
{
    struct next_events *n = ctx;

    return store_scan_events_of(reader, &n->range, keep_event, n);
}

static void pass_events(void *ctx, int result)
{
    struct next_events *n = ctx;

    for (size_t i = 0; i < n->count && n->reader.each(n->reader.ctx, &n->events[i]); i++)
        ;
    n->reader.done(n->reader.ctx, result);
    task_free(n);
}

void control_next_events(void *ctx, int64_t after, const struct admin_event_reader *reader)
{
    struct next_events *n = task_new(ctx, NULL, sizeof(*n), NULL);

    if (!n) {
        reader->done(reader->ctx, X4_ENOMEM);
        return;
    }
    n->reader = *reader;
    n->range.after = after < 0 ? 0 : after;
    n->range.limit = after < 0 ? 1 : EVENTS_AT_ONCE;
    task_try_read(n, read_events, pass_events);
}
