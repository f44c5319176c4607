/* SPDX-License-Identifier: Apache-2.0 */
/* Filters the queued items, either for a page of the queue listing or to select the items of a bulk
 * job. Item state belongs to the event loop and must not be accessed by a reader thread, so the
 * loop copies a few thousand items at a time for that thread to test. Items that are added or
 * removed during a search may or may not be found. */
#pragma once

#include "management/queue/queue.h"
#include "management/search/search.h"

/* A copy of a queued item that the reader thread can safely use. */
struct queue_row {
    int64_t id; /* must be first, for search_load_stored() */
    int64_t arrival_ms, expires_ms;
    int64_t content_len;
    const char *connector; /* the connector's DN */
    int attempts;
    uint8_t kind, rank, place;
    /* The item's row has changed, so its cached hold or deferral reason may be stale. */
    bool is_rewritten;
    bool is_read;                    /* The texts have just been read from the store. */
    const struct queue_texts *texts; /* set while the filter is evaluated; NULL if not loaded yet */
};

typedef void queue_found_fn(void *job, const struct mta_item *item);

/* The state of a queue search. The paged listing embeds it as the first member of its own
 * struct. */
struct queue_search {
    struct search search;
    /* Called on the reader thread for each matching item, in no particular order. */
    void (*found)(struct queue_search *q, const struct queue_row *row);
    /* Called on the event loop, like search_pass.next(); may be NULL. */
    const struct search_pass *(*next)(struct queue_search *q);
    /* number of matching items in each state, ignoring the state filter */
    size_t by_place[MTA_PLACE_TAKEN + 1];

    const char *connector, *state; /* the requested connector and state; NULL matches any */
    struct mta_item_scan scan;
    bool is_scanned;
    json_t *rules;      /* {lasting name: current DN} of the mail rules, if the filter needs them */
    json_t *connectors; /* the DNs that rows point to */
    const char *last_connector;
    struct buf copies; /* the current batch, an array of struct queue_row */
    size_t judged;     /* number of copies that have been tested against the filter */
    struct buf unread; /* rows whose texts must be read from the store */
    struct queue_cache *cache;
    struct arena texts;
    /* The following members are used by queue_select(). */
    struct task *job;
    queue_found_fn *select;
    struct buf selected; /* IDs of the matching items in the current batch */
};

extern const struct filter_field queue_fields[];

/* Like search_new(). The source must have queue_fields as its fields, and its clear() must call
 * queue_search_clear(). */
void *queue_search_new(struct control *c, const struct search_source *source,
                       const struct admin_queue_filter *filter, struct admin_reply *reply);
void queue_search_clear(struct search *s);
/* Returns the first pass, for a search that has ended and is to visit all items once more. */
const struct search_pass *queue_search_rewind(struct queue_search *q);
/* Returns true if the filter has a term that only mail held by a rule can match. */
bool queue_search_names_rule(const struct search *s);

/* Selects the items for a job, and returns the running search; NULL after an error reply. found()
 * and ended() are called on the event loop with the job's task. ended() is also called after an
 * error, but not if the search has been abandoned. ended() must call selection_refuse(). */
struct search *queue_select(struct task *job, const struct admin_queue_filter *filter,
                            queue_found_fn *found, task_result_fn *ended);
