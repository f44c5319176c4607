/* SPDX-License-Identifier: Apache-2.0 */
/* The queue. Rows of api/spec/routes.inc. */

#define QUEUE_PARAMETER(name, placeholder, words, doc, fits) {name, "string", doc},
#define SOME_ITEMS QUEUE_FILTERS(QUEUE_PARAMETER) {"all", "boolean", "all items, when no filter is given"}

ROUTE(GET, "/v1/queue", VIEW, NONE, JSON, admin_get_queue,
      "Messages, probes and reports in the queue",
      QUEUE_FILTERS(QUEUE_PARAMETER){"limit", "integer",
                               "maximum number to return, 1..10000; default 100"},
      {"sort", "string", "number (default), priority, age, size or expires; a leading - reverses"},
      {"cursor", "string", "next of the previous page"},
      {"after", "integer", "only items with a higher number"})
ROUTE(GET, "/v1/queue/{id}", VIEW, NONE, JSON, admin_get_queue_item,
      "One item with its envelope", NO_PARAMS)
ROUTE(POST, "/v1/queue/{id}/hold", OPERATE, NONE, JSON, admin_hold_item, "Hold an item",
      NO_PARAMS)
ROUTE(POST, "/v1/queue/{id}/release", OPERATE, NONE, JSON, admin_release_item,
      "Release an item, or retry it at once",
      {"now", "boolean", "also before its deferred delivery time"})
ROUTE(POST, "/v1/queue/{id}/return", OPERATE, NONE, JSON, admin_return_item,
      "Return an item to its originator with a non-delivery report",
      {"reason", "integer", "X.411 non-delivery-reason-code, default 1 (unable-to-transfer)"},
      {"diagnostic", "integer", "X.411 non-delivery-diagnostic-code; default none"})
ROUTE(DELETE, "/v1/queue/{id}", OPERATE, NONE, JSON, admin_delete_item,
      "Delete an item without a report", NO_PARAMS)
ROUTE(POST, "/v1/queue/hold", OPERATE, NONE, JSON, admin_hold_item,
      "Hold all matching items; returns how many were held and how many could not be",
      SOME_ITEMS)
ROUTE(POST, "/v1/queue/release", OPERATE, NONE, JSON, admin_release_item,
      "Release all matching items, or retry them at once", SOME_ITEMS,
      {"now", "boolean", "also before their deferred delivery times"})
ROUTE(POST, "/v1/queue/return", OPERATE, NONE, JSON, admin_return_item,
      "Return all matching items to their originators with non-delivery reports", SOME_ITEMS,
      {"reason", "integer", "X.411 non-delivery-reason-code, default 1 (unable-to-transfer)"},
      {"diagnostic", "integer", "X.411 non-delivery-diagnostic-code; default none"})
ROUTE(DELETE, "/v1/queue", OPERATE, NONE, JSON, admin_delete_item,
      "Delete all matching items without reports", SOME_ITEMS)
CALL(GET, "/v1/queue/fields", VIEW, NONE, JSON, queue_fields, "Fields of the queue's filter", NO_PARAMS)
CALL(POST, "/v1/queue/orders", OPERATE, JSON, JSON, orders,
     "Begin a job that holds, releases, deletes, returns, reroutes or reorders many items",
     {"dry-run", "boolean", "only select the items, and describe them"})
CALL(GET, "/v1/jobs", VIEW, NONE, JSON, jobs, "Jobs that run, or have ended lately", NO_PARAMS)
CALL(GET, "/v1/jobs/{id}", VIEW, NONE, JSON, job, "Progress of a job", NO_PARAMS)
CALL(DELETE, "/v1/jobs/{id}", OPERATE, NONE, JSON, stop_job,
     "Stop a job; items that it has held for deletion go back to their former state", NO_PARAMS)
CALL(GET, "/v1/codes", VIEW, NONE, JSON, codes, "Reasons and diagnostics of X.411", NO_PARAMS)
