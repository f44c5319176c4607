/* SPDX-License-Identifier: Apache-2.0 */
/* What the files about the queue share: showing and ordering items. */
#pragma once

#include "management/common/handlers.h"

/* ---- queue.c --------------------------------------------------------------------------------- */

/* "ready", "held", "deferred", "sending" */
const char *control_place_name(enum mta_place place);
#define CONTROL_RANKS "urgent|normal|non-urgent"
const char *control_rank_name(enum mta_rank rank);

/* ---- queue_item.c ---------------------------------------------------------------------------- */

/* For an item at hand (mta/spool/row_fetch.h), also of another home. False: it is gone. *out NULL:
 * this node knows no such queue. */
bool control_find_queue_of(const struct control *c, int64_t item, const struct mta_queue **out);
/* A row of the list. envelope: from control_object_describe(); NULL if it is damaged. */
json_t *control_item_json(struct control *c, const struct mta_item *item,
                          const struct store_item *row, const json_t *envelope);

/* ---- queue_order.c --------------------------------------------------------------------------- */

/* Carries out an order about one item that is at hand (mta/spool/row_fetch.h), in the name of
 * done.user. Calls done later, unless it returns an error. */
int control_order(struct control *c, const struct admin_queue_order *order, struct mta_done done);
/* The error that it would return, as far as that is known without reading the item. */
int control_order_obstacle(const struct control *c, const struct admin_queue_order *order,
                           const struct mta_item *item);
/* Why it failed, and what the operator can do instead. */
const char *control_order_refusal(const struct admin_queue_order *order, int error);
/* False after an error reply. */
bool control_order_check_codes(const struct admin_queue_order *order, struct admin_reply *reply);

/* ---- job.c ----------------------------------------------------------------------------------- */

enum job_state {
    JOB_SELECTING,
    JOB_SELECTED,
    JOB_HOLDING,
    JOB_WAITING,
    JOB_RUNNING,
    JOB_UNDOING,
    JOB_DONE,
    JOB_STOPPED
};

/* An order about many items. The set is fixed before the first item is touched. */
struct job {
    struct list link; /* in control.orders */
    struct control *c;
    int64_t id;
    enum job_state state;
    struct admin_queue_order order;
    json_t *request; /* holds the texts of the order */
    char user[CONTROL_TEXT];
    int64_t delay_ms, due_ms; /* items are held for so long first, until then */

    struct admin_reply *reply;         /* not answered yet, or NULL */
    void (*selected)(struct job *job); /* answers; NULL: it runs at once, and answers at its end */
    struct search *search;             /* while it selects by a filter */
    char *filter;                      /* as the event shows it; may be NULL */
    struct buf items;                  /* struct job_item */
    size_t count;
    json_t *by_connector, *by_priority; /* {name: count} of the selection */
    json_t *skipped, *refused;          /* {why: count} when selected; when carried out */
    int64_t oldest_ms;

    struct io_timer *timer;
    size_t at, done, failed;
    size_t waiting;              /* orders and reads that wait for the disk */
    struct mta_request *portion; /* the next items, while they are fetched */
    bool dropped;                /* to be freed when nothing waits */
};

/* NULL after an error reply. */
struct job *job_new(struct control *c, const struct admin_queue_order *order,
                    struct admin_reply *reply);
/* Selects the items of order.filter, or those with these ids (texts). */
void job_select(struct job *job, const json_t *ids);
void job_run(struct job *job);
/* What has not been carried out stays as it was. False: it has ended already. */
bool job_stop(struct job *job);
void job_drop(struct job *job);
struct job *job_find(const struct control *c, int64_t id);
const char *job_action_name(enum admin_queue_action action);
