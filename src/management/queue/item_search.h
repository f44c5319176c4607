/* SPDX-License-Identifier: Apache-2.0 */
/* Searches the queued items with a filter, for a page of the queue's list or to select the items of
 * a command about many (a job). Their state is in the event loop's memory, which a reading thread
 * must not touch, so the loop copies a few thousand items at a time for that thread to test. Items
 * that come or go during a search may be found or not. */
#pragma once

#include "management/queue/queue.h"
#include "management/search/search.h"

/* The copy of an item. */
struct queue_row {
    int64_t id; /* first, for search_load_stored() */
    int64_t arrival_ms, expires_ms;
    int64_t content_len;
    const char *connector; /* DN */
    int attempts;
    uint8_t kind, rank, place;
    bool is_rewritten;               /* The reason in the cache may be out of date. */
    bool is_read;                    /* The texts have just been read from the store. */
    const struct queue_texts *texts; /* set while it is judged; NULL: not known yet */
};

typedef void queue_found_fn(void *job, const struct mta_item *item);

/* The search for a page has this as the first member of its struct. */
struct queue_search {
    struct search search;
    /* On the reading thread, for each item that matches, in any order. */
    void (*found)(struct queue_search *q, const struct queue_row *row);
    /* On the loop, as next() of a pass; or NULL. */
    const struct search_pass *(*next)(struct queue_search *q);
    size_t by_place[MTA_PLACE_TAKEN + 1]; /* matching items, whatever state is wanted */

    const char *connector, *state; /* that are wanted; NULL: any */
    struct mta_item_scan scan;
    bool is_scanned;
    json_t *connectors; /* the DNs that rows point to */
    const char *last_connector;
    struct buf copies; /* the struct queue_row of this portion */
    size_t judged;     /* how many of them have been judged */
    struct buf unread; /* those that need the store */
    struct queue_cache *cache;
    struct arena texts;
    /* For queue_select(): */
    struct task *job;
    queue_found_fn *select;
    struct buf selected; /* the ids that this portion has found */
};

extern const struct filter_field queue_fields[];

/* Like search_new(). The source must have queue_fields as its fields, and its clear() must call
 * queue_search_clear(). */
void *queue_search_new(struct control *c, const struct search_source *source,
                       const struct admin_queue_filter *filter, struct admin_reply *reply);
void queue_search_clear(struct search *s);

/* Selects the items for a job, and returns the running search; NULL after an error reply. found()
 * and ended() are called on the event loop with the job's task. ended() is also called after an
 * error, but not if the search has been abandoned. */
struct search *queue_select(struct task *job, const struct admin_queue_filter *filter,
                            queue_found_fn *found, task_result_fn *ended);
