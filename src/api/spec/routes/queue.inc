/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that list queued items and act on them, either at once or in jobs that run
 * in the background. ../routes.inc explains the rows. */

#define QUEUE_PARAMETER(name, placeholder, words, doc, fits) {name, "string", doc, 0, 0, words},
#define SOME_ITEMS \
    QUEUE_FILTERS(QUEUE_PARAMETER) {"all", "boolean", "select all items if there is no filter"}
#define RETURN_CODES \
    {"reason", "integer", "X.411 non-delivery-reason-code, default 1 (unable-to-transfer)", \
     0, INT16_MAX}, \
    {"diagnostic", "integer", "X.411 non-delivery-diagnostic-code; default none", 0, INT16_MAX}

CALL(GET, "/v1/queue", VIEW, NONE, JSON, queue, AT(ALL_QUEUES, pages, STORE),
     "List queued messages, probes and reports",
     PARAMS(QUEUE_FILTERS(QUEUE_PARAMETER)
            {"limit", "integer", "maximum number to return, 1..10000; default 100", 1, 10000},
            {"sort", "string",
             "number (default), priority, age, size or expires; prefix - to reverse"},
            {"cursor", "string", "the 'next' value from the previous page"},
            {"after", "integer", "only items with a higher number"},
            {"check-only", "boolean", NULL})) /* for the nodes of a cluster */
CALL(GET, "/v1/queue/{id}", VIEW, NONE, JSON, queue_show, AT(ITEM_HOME, first, STORE),
     "Get a queue item with its envelope")
CALL(POST, "/v1/queue/{id}/hold", OPERATE, NONE, JSON, hold_item, AT(ITEM_HOME, first, STORE),
     "Hold an item")
CALL(POST, "/v1/queue/{id}/release", OPERATE, NONE, JSON, release_item, AT(ITEM_HOME, first, STORE),
     "Release an item, or retry it immediately",
     PARAMS({"now", "boolean", "override the deferred delivery time"}))
CALL(POST, "/v1/queue/{id}/return", OPERATE, NONE, JSON, return_item, AT(ITEM_HOME, first, STORE),
     "Return an item to its originator with a non-delivery report", PARAMS(RETURN_CODES))
CALL(DELETE, "/v1/queue/{id}", OPERATE, NONE, JSON, delete_item, AT(ITEM_HOME, first, STORE),
     "Delete an item without a report")
CALL(POST, "/v1/queue/hold", OPERATE, NONE, JSON, hold_items, AT(ALL_QUEUES, sums, STORE),
     "Hold all matching items; returns how many were held and how many could not be",
     PARAMS(SOME_ITEMS))
CALL(POST, "/v1/queue/release", OPERATE, NONE, JSON, release_items, AT(ALL_QUEUES, sums, STORE),
     "Release all matching items, or retry them immediately",
     PARAMS(SOME_ITEMS,
            {"now", "boolean", "override deferred delivery times"}))
CALL(POST, "/v1/queue/return", OPERATE, NONE, JSON, return_items, AT(ALL_QUEUES, sums, STORE),
     "Return all matching items to their originators with non-delivery reports",
     PARAMS(SOME_ITEMS, RETURN_CODES))
CALL(DELETE, "/v1/queue", OPERATE, NONE, JSON, delete_items, AT(ALL_QUEUES, sums, STORE),
     "Delete all matching items without reports", CONFIRM(DELETING),
     PARAMS(SOME_ITEMS))
CALL(GET, "/v1/queue/fields", VIEW, NONE, JSON, queue_fields, HERE(ALWAYS),
     "List the filter fields for the queue")
CALL(POST, "/v1/queue/orders", OPERATE, JSON, JSON, orders, AT(ALL_NODES, job, STORE),
     "Start a job that holds, releases, deletes, bounces, reroutes or reorders items in bulk",
     CONFIRM(DELETING_MANY),
     PARAMS({"dry-run", "boolean", "describe the selected items without changing them"}))
CALL(GET, "/v1/jobs", VIEW, NONE, JSON, jobs, AT(AVAILABLE_NODES, jobs, ALWAYS),
     "List running and recently finished jobs")
CALL(GET, "/v1/jobs/{id}", VIEW, NONE, JSON, job, AT(ALL_NODES, job, ALWAYS),
     "Get the progress of a job")
CALL(DELETE, "/v1/jobs/{id}", OPERATE, NONE, JSON, stop_job, AT(ALL_NODES, job, STORE),
     "Stop a job; items held for deletion return to their previous state")
CALL(GET, "/v1/codes", VIEW, NONE, JSON, codes, HERE(ALWAYS),
     "List the X.411 reason and diagnostic codes")
