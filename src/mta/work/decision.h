/* SPDX-License-Identifier: Apache-2.0 */
/* A decision says what becomes of each recipient of a message: delivery, a queue or a report. It
 * cannot wait for the store, so it guesses (lookups.h), and is made again in a further "round" if a
 * guess was wrong. Nearly always the first round is committed. A round that is not committed must
 * have no effect, so its events and counters are held here until the commit has succeeded. */
#pragma once

#include "mta/work/bounces.h"
#include "mta/work/lookups.h"

struct mta_work;

/* The owner of a decision: a reception (accept/inbound.c), or the work on a queued item
 * (requeue/item_decision.c). */
struct mta_decision_ops {
    /* Begins the next round; or, with an error, lets the work fail. */
    void (*again)(void *ctx, int error);
    /* Frees the owner, but not its pending work, whose commit has ended for good. */
    void (*end)(void *ctx);
    /* Frees the owner and its pending work, because the MTA is being freed. */
    void (*drop)(void *ctx);
};

struct mta_held_event {
    struct mta_held_event *next;
    enum event_number number;
    size_t count;
    struct event_field fields[];
};

struct mta_held_events {
    struct arena arena;
    struct mta_held_event *first, *last;
};

struct mta_decision {
    const struct mta_decision_ops *ops;
    void *ctx;
    struct mta_lookups lookups;
    unsigned rounds;      /* that have begun */
    unsigned fruitless;   /* failed commits that no fetch has explained */
    bool was_objected_to; /* the last round's commit found a guess wrong */
    /* of the round under way: */
    struct mta_counters counted;
    struct mta_queue *came_over, *waited_in; /* for whose traffic that counts too; or NULL */
    struct mta_held_events events;
    struct mta_bounce *bounces; /* newest first, in the arena of the events */
    /* Removes what the round has added to the loop cache under the digest `sender`. It is NULL if
     * nothing was added. */
    void (*undo)(struct mta_decision *decision);
    uint8_t sender[MTA_DIGEST];
};

void mta_decision_init(struct mta_decision *decision, struct mta *mta,
                       const struct mta_decision_ops *ops, void *ctx);
/* Also discards the events and counters of a round that was not confirmed. */
void mta_decision_free(struct mta_decision *decision);
/* Begins a round, which decides upon this work. */
void mta_decision_begin(struct mta_decision *decision, struct mta_work *work);
/* Gives the round up, because its lookups are incomplete or the commit has found a guess wrong.
 * Fetches what it has looked up, and then calls again(). False: there have been too many rounds. */
bool mta_decision_revise(struct mta_decision *decision, bool was_objected_to);
/* Copies a bounce for the observer. It only feeds an alert, so it is dropped if memory is short. */
void mta_decision_hold_bounce(struct mta_decision *decision, const struct mta_bounce *bounce);
/* The round is final: its events are logged and its counters added. */
void mta_decision_confirm(struct mta_decision *decision);

/* As LOG_EVENT(), for what a work does. While it is being decided upon, the event is held. */
#define MTA_WORK_EVENT(work, number, ...)                                                          \
    mta_work_event((work), (number), (const struct event_field[]){__VA_ARGS__},                    \
                   sizeof((const struct event_field[]){__VA_ARGS__}) / sizeof(struct event_field))
void mta_work_event(const struct mta_work *work, enum event_number number,
                    const struct event_field *fields, size_t count);
/* A decision with thousands of events has them logged in portions. The first of these functions
 * logs all remaining events at once, and the second discards them. */
void mta_log_confirmed_events(struct mta *mta);
void mta_free_confirmed_events(struct mta *mta);
