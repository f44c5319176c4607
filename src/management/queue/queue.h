/* SPDX-License-Identifier: Apache-2.0 */
/* The queues: listing, searching and counting their items, and the commands of operators about one
 * item or many.
 *
 * The items are in the MTA's memory, which only the event loop may touch, while their envelopes are
 * in the store. So work that grows with a queue alternates between the loop and a reading thread,
 * in portions. A command is answered and logged when its result is durable. In a cluster this code
 * sees only the queues that this node serves, and api/forwarding/ merges the answers of all nodes.
 *
 * Read item_columns.c for what is shown, and item_command.c for what can be done. */
#pragma once

#include "api/spec/columns.h"
#include "management/common/common.h"

/* Which items a listing or a command is about. */
struct admin_queue_filter {
    const char *value[QUEUE_FILTER_COUNT]; /* of each of QUEUE_FILTERS; NULL: all */
};

enum admin_queue_action {
    ADMIN_QUEUE_HOLD,
    ADMIN_QUEUE_RELEASE,
    ADMIN_QUEUE_DELETE, /* without report */
    ADMIN_QUEUE_RETURN, /* non-delivery report with reason and diagnostic */
    ADMIN_QUEUE_REROUTE,
    ADMIN_QUEUE_PRIORITY,
};

/* A command of an operator about one item, or about all that fit a filter. */
struct admin_queue_order {
    int64_t item;
    enum admin_queue_action action;
    int reason;     /* RETURN: X.411 non-delivery-reason-code */
    int diagnostic; /* RETURN: non-delivery-diagnostic-code, -1 = none */
    bool now;       /* RELEASE: also before a deferred delivery time */
    const char *to; /* REROUTE: DN of a connector; NULL: by the address spaces */
    bool in_doubt;  /* REROUTE: also if the peer may have it already */
    int rank;       /* PRIORITY: 0 urgent, 1 normal, 2 non-urgent */
    struct admin_queue_filter filter;
};

/* ---- queue.c --------------------------------------------------------------------------------- */

/* "ready", "held", "deferred", "sending" */
const char *control_place_name(enum mta_place place);
const char *control_rank_name(enum mta_rank rank);
/* The filter in the parameters of a request. Its texts are those of the query. */
struct admin_queue_filter control_queue_filter(const struct admin_query *query);

/* ---- item_columns.c -------------------------------------------------------------------------- */

/* Finds the queue of an item whose rows have been fetched (mta/spool/row_fetch.h), even if another
 * node serves it. Returns false if the item is gone. *out is NULL if this node knows no such
 * queue. */
bool control_find_queue_of(const struct control *c, int64_t item, const struct mta_queue **out);
/* A row of the list. envelope: from control_object_describe(); NULL if it is damaged. */
json_t *control_item_json(struct control *c, const struct mta_item *item,
                          const struct store_item *row, const json_t *envelope);

/* ---- item_command.c -------------------------------------------------------------------------- */

/* Carries out a command about one item whose rows have been fetched, in the name of done.user.
 * Calls done later, unless it returns an error. */
int queue_command_run(struct control *c, const struct admin_queue_order *command,
                      struct mta_done done);
/* The error that queue_command_run() would return, as far as that is known without reading the
 * item. */
int queue_command_obstacle(const struct control *c, const struct admin_queue_order *command,
                           const struct mta_item *item);
/* Says why a command has failed, and what the operator can do instead. */
const char *queue_command_refusal(const struct admin_queue_order *command, int error);
/* False after an error reply. */
bool queue_command_check_codes(const struct admin_queue_order *command, struct admin_reply *reply);
/* Fetches the item, carries out the command, and answers when the result is durable. */
void control_queue_do(struct control *c, const struct admin_queue_order *command,
                      struct admin_reply *reply);

/* ---- bulk_job.c ------------------------------------------------------------------------------ */

/* The MTA stops: ends all jobs. What they have not carried out stays as it is. */
void control_end_jobs(struct control *c);
