/* SPDX-License-Identifier: Apache-2.0 */
/* Lists, searches and counts queued items, and runs operator commands on one or many items.
 *
 * Items are in the MTA's memory, which only the event loop may access, while their envelopes are in
 * the store. Work that grows with a queue therefore alternates in batches between the loop and a
 * reader thread. A command is answered and logged once its result is durable. In a cluster, this
 * code sees only the queues that this node owns, and api/forwarding/ merges the responses of all
 * nodes.
 *
 * Read item_columns.c for the displayed fields, and item_command.c for the commands. */
#pragma once

#include "api/spec/columns.h"
#include "management/common/common.h"

/* Selects the items for a listing or a command. */
struct admin_queue_filter {
    const char *value[QUEUE_FILTER_COUNT]; /* one for each of QUEUE_FILTERS; NULL matches all */
};

enum admin_queue_action {
    ADMIN_QUEUE_HOLD,
    ADMIN_QUEUE_RELEASE,
    ADMIN_QUEUE_DELETE, /* delete without a non-delivery report */
    ADMIN_QUEUE_RETURN, /* non-delivery report with reason and diagnostic */
    ADMIN_QUEUE_REROUTE,
    ADMIN_QUEUE_PRIORITY,
};

/* An operator's command for one item, or for all items that match a filter. */
struct admin_queue_order {
    int64_t item;
    enum admin_queue_action action;
    int reason;     /* RETURN: X.411 non-delivery-reason-code */
    int diagnostic; /* RETURN: non-delivery-diagnostic-code, -1 = none */
    bool now;       /* RELEASE: override the deferred delivery time */
    const char *to; /* REROUTE: target connector's DN; NULL to route by address space */
    bool in_doubt;  /* REROUTE: even if the peer may already have the message */
    int rank;       /* PRIORITY: 0 urgent, 1 normal, 2 non-urgent */
    struct admin_queue_filter filter;
};

/* ---- queue.c --------------------------------------------------------------------------------- */

/* Returns "ready", "held", "deferred" or "sending". */
const char *control_place_name(enum mta_place place);
const char *control_rank_name(enum mta_rank rank);
bool control_is_held_by_rule(const struct mta_item *item);
/* Extracts the filter from the request parameters. Its strings point into the query. */
struct admin_queue_filter control_queue_filter(const struct admin_query *query);

/* ---- item_columns.c -------------------------------------------------------------------------- */

/* Finds the queue of an item whose rows have been fetched (mta/spool/row_fetch.h), even if another
 * node serves it. Returns false if the item is gone. *out is NULL if this node knows no such
 * queue. */
bool control_find_queue_of(const struct control *c, int64_t item, const struct mta_queue **out);
/* Returns a row of the queue listing. envelope is the result of control_object_describe(), or NULL
 * if the envelope is damaged. */
json_t *control_item_json(struct control *c, const struct mta_item *item,
                          const struct store_item *row, const json_t *envelope);

/* ---- item_command.c -------------------------------------------------------------------------- */

/* Runs a command on one item whose rows have been fetched, on behalf of done.user. Unless an error
 * is returned, done is called later. */
int queue_command_run(struct control *c, const struct admin_queue_order *command,
                      struct mta_done done);
/* Returns the error that queue_command_run() would return, as far as it can be predicted without
 * reading the item from the store. */
int queue_command_precheck(const struct control *c, const struct admin_queue_order *command,
                           const struct mta_item *item);
/* Returns a message that explains why a command failed and what the operator can do instead. */
const char *queue_command_refusal(const struct admin_queue_order *command, int error);
/* Validates the command's non-delivery codes. On failure, sends an error reply and returns
 * false. */
bool queue_command_check_codes(const struct admin_queue_order *command, struct admin_reply *reply);
/* Fetches the item, carries out the command, and answers when the result is durable. */
void control_queue_do(struct control *c, const struct admin_queue_order *command,
                      struct admin_reply *reply);

/* ---- bulk_job.c ------------------------------------------------------------------------------ */

/* Ends all jobs at shutdown. Unprocessed items remain in their current state. */
void control_end_jobs(struct control *c);
