/* SPDX-License-Identifier: Apache-2.0 */
/* Helpers that all modules of management/ use to answer API requests. This header provides access
 * to the MTA, the store and the clock, formats addresses, texts and IDs as JSON, sums the
 * statistics of nodes, and defines batch sizes.
 *
 * A handler receives a reply object and must finish it exactly once, immediately or later. Handlers
 * run on the event loop and must not block. They use task.h to read the store, commit, and stream a
 * long response, and cluster_view.h to get the state of other cluster nodes.
 *
 * Code outside management/ may include a header that is named after its module, such as this one,
 * and sees struct control as an opaque type. The struct is defined in context.h, which is private
 * to management/. Read that file first. */
#pragma once

#include "api/server/admin.h"
#include "base/json.h"
#include "connector/common/common.h"
#include "mta/mta.h"

enum {
    /* memory limit for one request, enough for a decoded envelope */
    CONTROL_ARENA = 128 * 1024 * 1024,
    /* size limit for a content that is loaded into memory */
    CONTROL_CONTENT_MAX = CONTROL_ARENA / 2,
    CONTROL_TEXT = 512,
};

/* Work that grows with the store, a queue or the directory is done in batches of these sizes. A
 * batch takes a few milliseconds, so it delays neither the event loop nor a reader thread. */
enum {
    CONTROL_PRINTED_AT_ONCE = 64,         /* elements of a JSON list */
    CONTROL_ROWS_AT_ONCE = 256,           /* small rows that are read, counted or deleted */
    CONTROL_DECODED_AT_ONCE = 64 * 1024,  /* envelope octets decoded on the event loop */
    CONTROL_OCTETS_AT_ONCE = 1024 * 1024, /* octets of contents that are checked or sent */
};

struct control;

struct control_params {
    struct mta *mta;
    struct connectors *connectors;
    const char *version;
    const char *node;
    const char *store_path;
    int64_t started_ms;
    const char *trace_directory; /* NULL: protocol traces are not available */
    /* The node that last used this SQLite store, if it did not stop in order; otherwise NULL. */
    const char *crashed_node;
    int64_t store_device; /* the file system that holds an SQLite store (st_dev); otherwise 0 */
};

struct mta *control_mta(const struct control *c);
struct store *control_store(const struct control *c);
const char *control_node_name(const struct control *c);
int64_t control_now(const struct control *c); /* monotonic, in milliseconds */

#define CONTROL_EVENT(c, number, ...)                                                              \
    LOG_EVENT(mta_log(control_mta(c)), mta_wall(control_mta(c)), number, __VA_ARGS__)

/* These functions format values for the API. They return NULL if out of memory. */
json_t *control_string_of(struct buf *text, const char *otherwise); /* frees the buffer */
json_t *control_address(const struct or_address *address);
json_t *control_text(struct slice s); /* with control characters escaped */
/* IDs are sent as strings, because JavaScript would round a 64-bit number. */
json_t *control_id(int64_t id);
/* Parses an ID that was sent as a string. Returns 0 if the value is not a string of digits. */
int64_t control_read_id(const json_t *text);
/* Increases the named counter in a JSON object, creating the counter if necessary. */
void control_count(json_t *counts, const char *name, size_t by);
/* Recursively adds one node's statistics to the matching members of sum. Members named "oldest-ms"
 * are timestamps, so the earlier value is kept instead. */
void control_add_figures(json_t *sum, const json_t *more);

/* Returns the connector's name without a leading "to ". */
const char *partner_name(const char *connector_name);
