/* SPDX-License-Identifier: Apache-2.0 */
/* A decision determines the action for each recipient of a message: delivery, queueing or a report.
 * It cannot wait for the store, so it makes optimistic assumptions (lookups.h), and is repeated in
 * another "round" if an assumption was wrong. The first round is nearly always committed. An
 * uncommitted round must have no effect, so its events and counters are buffered here until the
 * commit has succeeded. */
#pragma once

#include "mta/work/bounces.h"
#include "mta/work/lookups.h"

#include <jansson.h>

struct mta_work;

/* The owner of a decision: a reception (accept/inbound.c), or the work on a queued item
 * (requeue/item_decision.c). */
struct mta_decision_ops {
    /* Starts the next round, or fails the work if `error` is set. */
    void (*again)(void *ctx, int error);
    /* Called after the final commit. Frees the owner, but not its pending work. */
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
    unsigned rounds;      /* number of rounds started */
    unsigned fruitless;   /* failed commits whose cause the following fetch did not find */
    bool was_objected_to; /* the last commit failed on a wrong assumption */
    /* State of the current round. */
    struct mta_counters counted;
    struct mta_queue *came_over; /* inbound connector, for its traffic counters; or NULL */
    int message_priority;        /* with came_over: the priority if a message came, or else -1 */
    struct mta_queue *waited_in; /* the item's queue, for its traffic counters; or NULL */
    struct mta_held_events events;
    struct mta_bounce *bounces; /* newest first, in the arena of the events */
    json_t *matched_rules;      /* see rule_matches.h; or NULL */
    /* Removes the entries that this round added to the loop cache under the digest `sender`. NULL
     * if there are none. */
    void (*undo)(struct mta_decision *decision);
    uint8_t sender[MTA_DIGEST];
};

void mta_decision_init(struct mta_decision *decision, struct mta *mta,
                       const struct mta_decision_ops *ops, void *ctx);
/* Also discards the events and counters of a round that was not confirmed. */
void mta_decision_free(struct mta_decision *decision);
/* Starts a round of the decision for this work. */
void mta_decision_begin(struct mta_decision *decision, struct mta_work *work);
/* Abandons the round, because its lookups are incomplete or the commit disproved an assumption.
 * Fetches the data that the round looked up, and then calls again(). Returns false if there have
 * been too many rounds. */
bool mta_decision_revise(struct mta_decision *decision, bool was_objected_to);
/* Copies a bounce for the observer. It only feeds an alert, so it is dropped if out of memory. */
void mta_decision_hold_bounce(struct mta_decision *decision, const struct mta_bounce *bounce);
/* Counts an APDU that has arrived over a connector. `decoded` is NULL if it is malformed. */
void mta_decision_count_arrival(struct mta_decision *decision, struct mta_queue *connector,
                                const struct mta_work *decoded, uint64_t octets);
/* Makes the round final: logs its events and adds its counters to the totals. */
void mta_decision_confirm(struct mta_decision *decision);

/* Like LOG_EVENT(), but during a decision the event is buffered until the commit succeeds. A dry
 * run does not even compute the fields. */
#define MTA_WORK_EVENT(work, number, ...)                                                          \
    ((work)->dry_run ? (void)0                                                                     \
                     : mta_work_event((work), (number), (const struct event_field[]){__VA_ARGS__}, \
                                      sizeof((const struct event_field[]){__VA_ARGS__}) /          \
                                          sizeof(struct event_field)))
void mta_work_event(const struct mta_work *work, enum event_number number,
                    const struct event_field *fields, size_t count);
/* The events of a large decision are logged in batches. The first function logs all remaining
 * events immediately, and the second discards them. */
void mta_log_confirmed_events(struct mta *mta);
void mta_free_confirmed_events(struct mta *mta);
