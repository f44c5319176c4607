/* SPDX-License-Identifier: Apache-2.0 */
/* Repeats the decision about a message's recipients, in "rounds", until its guesses about the store
 * are right (decision.h). It holds back the events and counters of a round until that is committed,
 * and then logs the events, in portions if they are many. */
#include "mta/work/decision.h"

#include "mta/core/stored_events.h"
#include "mta/work/rule_matches.h"
#include "mta/work/work.h"

#include <assert.h>
#include <stdlib.h>

enum {
    /* Each round learns something new, and asks at once for all related keys. So a decision takes
       about one round for each list and deputy on a recipient's way. If it exceeds the limit, no
       mail is lost: the peer sends again, or the item is tried later. */
    ROUNDS_MAX = 128,
    FRUITLESS_MAX = 3,
    HELD_OCTETS_MAX = 128 * 1024 * 1024,
    EVENTS_AT_ONCE = MTA_RECIPIENTS_AT_ONCE / 2,
};

/* ---- events ---------------------------------------------------------------------------------- */

/* The events of a confirmed decision that have not been logged yet. */
struct backlog {
    struct list link; /* of mta_works.confirmed_events */
    struct mta *mta;
    struct io_timer *timer;
    struct mta_held_events events;
};

static void init_events(struct mta_held_events *events)
{
    *events = (struct mta_held_events){.first = NULL};
    arena_init(&events->arena, HELD_OCTETS_MAX);
}

static bool hold(struct mta_held_events *events, enum event_number number,
                 const struct event_field *fields, size_t count)
{
    struct mta_held_event *e = arena_alloc(&events->arena, sizeof(*e) + count * sizeof(*fields));

    if (!e)
        return false;
    e->number = number;
    e->count = count;
    for (size_t i = 0; i < count; i++) {
        e->fields[i] = fields[i];
        e->fields[i].text = arena_dup(&events->arena, fields[i].text);
        if (slice_present(fields[i].text) && !slice_present(e->fields[i].text))
            return false;
    }
    *(events->last ? &events->last->next : &events->first) = e;
    events->last = e;
    return true;
}

static void put_into_transaction(const struct mta_work *w, enum event_number number,
                                 const struct event_field *fields, size_t count)
{
    struct buf text, json;
    struct event_record record = {mta_wall(w->mta), event_find((int)number), .json = &json, fields,
                                  count};

    buf_init(&text, MTA_ARENA);
    buf_init(&json, MTA_ARENA);
    event_print_text(&text, record.entry, fields, count);
    record.text = buf_cstr(&text);
    if (!record.text || mta_event_put(w->mta, w->txn, &record))
        store_fail(w->txn, X4_ENOMEM);
    buf_free(&text);
    buf_free(&json);
}

/* If there is no memory to hold the event, we log it at once. An event that may prove wrong is
 * better than none. */
void mta_work_event(const struct mta_work *w, enum event_number number,
                    const struct event_field *fields, size_t count)
{
    struct mta_decision *d = w->root->decision;
    struct log *log = w->mta->log;

    if (mta_event_is_durable((int)number))
        put_into_transaction(w, number, fields, count);
    if (!log || !log_wants(log, event_find((int)number)->severity))
        return;
    if (!d || !hold(&d->events, number, fields, count))
        log_event(log, mta_wall(w->mta), number, fields, count);
}

/* Logs up to `most` events. Returns true if none is left. */
static bool log_some(struct mta *mta, struct mta_held_events *events, size_t most)
{
    for (; events->first && most > 0; events->first = events->first->next, most--)
        log_event(mta->log, mta_wall(mta), events->first->number, events->first->fields,
                  events->first->count);
    return !events->first;
}

static void free_backlog(struct backlog *b)
{
    list_remove(&b->link);
    b->mta->io->ops->timer_free(&b->timer);
    arena_free(&b->events.arena);
    free(b);
}

static void log_portion(void *backlog)
{
    struct backlog *b = backlog;

    if (log_some(b->mta, &b->events, EVENTS_AT_ONCE))
        free_backlog(b);
    else
        b->mta->io->ops->timer_set(b->timer, 0);
}

/* Takes the events over, to log them in portions from a timer. Returns false if it cannot. */
static bool log_later(struct mta *mta, struct mta_held_events *events)
{
    struct backlog *b = mta->is_stopping ? NULL : malloc(sizeof(*b));
    struct io_timer *timer = b ? mta->io->ops->timer_new(mta->io, log_portion, b) : NULL;

    if (!timer) {
        free(b);
        return false;
    }
    *b = (struct backlog){.mta = mta, .timer = timer, .events = *events};
    init_events(events);
    list_push_back(&mta->works->confirmed_events, &b->link);
    mta->io->ops->timer_set(timer, 0);
    return true;
}

void mta_log_confirmed_events(struct mta *mta)
{
    LIST_FOR_SAFE(struct backlog, b, &mta->works->confirmed_events, link) {
        log_some(mta, &b->events, SIZE_MAX);
        free_backlog(b);
    }
}

void mta_free_confirmed_events(struct mta *mta)
{
    LIST_FOR_SAFE(struct backlog, b, &mta->works->confirmed_events, link)
        free_backlog(b);
}

/* ---- bounces --------------------------------------------------------------------------------- */

void mta_observe_bounces(struct mta *mta, struct mta_bounce_observer observer)
{
    mta->works->bounce_observer = observer;
}

static bool can_merge_bounces(const struct mta_bounce *a, const struct mta_bounce *b)
{
    if (a->mailbox || b->mailbox || a->is_for_rule || b->is_for_rule)
        return false;
    if (!slice_eq(slice_str(a->unrouted), slice_str(b->unrouted)))
        return false;
    return a->from == b->from && a->to == b->to;
}

void mta_decision_hold_bounce(struct mta_decision *d, const struct mta_bounce *bounce)
{
    struct arena *arena = &d->events.arena;
    struct mta_bounce *last = d->bounces;
    struct mta_bounce *copy;

    /* Merge similar bounces, because thousands of recipients may fail in the same way. */
    if (last && can_merge_bounces(last, bounce)) {
        last->recipients += bounce->recipients;
        return;
    }
    copy = arena_alloc(arena, sizeof(*copy));
    if (!copy)
        return;
    *copy = *bounce;
    copy->mailbox = bounce->mailbox ? arena_str(arena, slice_str(bounce->mailbox)) : NULL;
    copy->unrouted = bounce->unrouted ? arena_str(arena, slice_str(bounce->unrouted)) : NULL;
    if (bounce->copying_rule)
        copy->copying_rule = arena_str(arena, slice_str(bounce->copying_rule));
    copy->detail = arena_str(arena, slice_str(bounce->detail));
    copy->address = arena_str(arena, slice_str(bounce->address));
    copy->next = last;
    d->bounces = copy;
}

static void confirm_bounces(struct mta *mta, const struct mta_decision *d)
{
    const struct mta_bounce_observer *observer = &mta->works->bounce_observer;

    /* The observer must learn of a copy before it learns of the copy's failure. */
    for (const struct mta_bounce *bounce = d->bounces; bounce; bounce = bounce->next) {
        if (observer->note && bounce->copying_rule)
            observer->note(observer->ctx, bounce);
    }
    for (const struct mta_bounce *bounce = d->bounces; bounce; bounce = bounce->next) {
        const bool was_never_queued = !bounce->is_remote && bounce->to != d->waited_in;

        if (bounce->to && was_never_queued)
            bounce->to->traffic.returned += bounce->recipients;
        if (observer->note && !bounce->copying_rule)
            observer->note(observer->ctx, bounce);
    }
}

/* ---- rounds ---------------------------------------------------------------------------------- */

void mta_decision_init(struct mta_decision *d, struct mta *mta, const struct mta_decision_ops *ops,
                       void *ctx)
{
    *d = (struct mta_decision){.ops = ops, .ctx = ctx};
    mta_lookups_init(&d->lookups, mta);
    init_events(&d->events);
}

static void forget_round(struct mta_decision *d)
{
    if (d->undo)
        d->undo(d);
    d->undo = NULL;
    d->counted = (struct mta_counters){.received = 0};
    d->bounces = NULL;
    json_decref(d->matched_rules);
    d->matched_rules = NULL;
    arena_free(&d->events.arena);
    init_events(&d->events);
}

void mta_decision_free(struct mta_decision *d)
{
    forget_round(d);
    mta_lookups_free(&d->lookups);
}

void mta_decision_begin(struct mta_decision *d, struct mta_work *w)
{
    assert(!d->events.first && !d->undo);
    assert(w->root == w);
    d->rounds++;
    mta_lookups_begin(&d->lookups);
    w->decision = d;
    w->counters = &d->counted;
    d->came_over = NULL;
    d->waited_in = w->replaced ? w->replaced->queue : NULL;
}

/* A commit can also fail for a claim that the decision knows nothing of, see mta_in_record(). No
 * fetch explains that, so such failures are counted and limited. */
static void fetched(void *decision, int error)
{
    struct mta_decision *d = decision;

    if (error == X4_ESTATE) {
        d->ops->drop(d->ctx);
        return;
    }
    d->fruitless += d->was_objected_to && !d->lookups.found_new;
    d->ops->again(d->ctx, !error && d->fruitless >= FRUITLESS_MAX ? X4_EBUSY : error);
}

bool mta_decision_revise(struct mta_decision *d, bool was_objected_to)
{
    forget_round(d);
    if (d->rounds >= ROUNDS_MAX)
        return false;
    d->was_objected_to = was_objected_to;
    mta_lookups_fetch(&d->lookups, fetched, d);
    return true;
}

static void add_counted(struct mta_counters *sum, const struct mta_counters *c)
{
    sum->received += c->received;
    sum->submitted += c->submitted;
    sum->delivered += c->delivered;
    sum->reports_made += c->reports_made;
    sum->non_delivered += c->non_delivered;
    sum->duplicates += c->duplicates;
    sum->quarantined += c->quarantined;
    sum->loops += c->loops;
    sum->expired += c->expired;
    sum->dead_letters += c->dead_letters;
}

void mta_decision_count_arrival(struct mta_decision *d, struct mta_queue *connector,
                                const struct mta_work *decoded, uint64_t octets)
{
    d->came_over = connector;
    d->counted.received++;
    d->counted.octets_in = octets;
    d->message_priority =
        decoded && decoded->kind == STORE_MESSAGE ? mta_work_priority(decoded) : -1;
}

void mta_decision_confirm(struct mta_decision *d)
{
    struct mta *mta = d->lookups.mta;

    add_counted(&mta->counters, &d->counted);
    if (d->came_over) {
        struct mta_traffic *t = &d->came_over->traffic;

        t->received += (int64_t)d->counted.received;
        t->octets_in += (int64_t)d->counted.octets_in;
        t->rejected += (int64_t)d->counted.non_delivered;
        t->bounced += (int64_t)d->counted.bounced_remotely;
        t->recipients_in += (int64_t)d->counted.recipients_in;
        t->received_ms = mta_wall(mta);
        if (d->message_priority >= 0 && d->message_priority < MTA_PRIORITIES)
            t->by_priority_in[d->message_priority]++;
    }
    if (d->waited_in)
        d->waited_in->traffic.returned += (int64_t)d->counted.non_delivered;
    confirm_bounces(mta, d);
    if (d->matched_rules)
        mta_rule_matches_confirm(mta, d->matched_rules);
    if (!log_some(mta, &d->events, EVENTS_AT_ONCE) && !log_later(mta, &d->events))
        log_some(mta, &d->events, SIZE_MAX);
    d->undo = NULL;
    forget_round(d);
}
