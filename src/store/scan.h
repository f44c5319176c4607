/* SPDX-License-Identifier: Apache-2.0 */
/* A scan is a query whose rows are records. The read functions in store.h and related headers
 * describe the query in a struct scan, and document its results. An engine only provides a
 * statement for each kind of scan, and passes each row to scan_row(), which builds the record and
 * invokes the callback. */
#pragma once

#include "store/arrivals.h"
#include "store/engine.h"
#include "store/record.h"

/* The comments name the members of struct scan that select the rows. */
enum scan_kind {
    SCAN_OBJECT,   /* id */
    SCAN_ITEM,     /* id */
    SCAN_DELIVERY, /* id */
    SCAN_OBJECTS,  /* id */
    SCAN_PARTIALS,
    SCAN_ITEMS,
    SCAN_DELIVERIES_AFTER,  /* name, id */
    SCAN_DELIVERIES_BEFORE, /* name, id */
    SCAN_MAILBOXES,         /* name, limit */
    SCAN_SELECTED,          /* selection */
    SCAN_BY_NUMBERS,        /* name, ids, count */
    SCAN_TRACK_AFTER,       /* name, id */
    SCAN_TRACK_BEFORE,      /* id */
    SCAN_ARRIVALS,          /* id, with_others */
    SCAN_EVENTS,            /* events */
    SCAN_HAS_DIGEST,        /* name; only in an engine without batch.h */
    SCAN_ENTRIES,
    SCAN_NOTES, /* notes; notes->last must be set */
    /* These are for a copy of the store, and may return their rows in any order. */
    SCAN_COUNTERS,
    SCAN_DIGESTS,
    SCAN_ALL_NOTES, /* all topics except the engine's internal ones */
    /* Only a shared engine has these. */
    SCAN_QUEUE, /* page */
    SCAN_IDS,   /* ids, count */
    SCAN_LENGTHS,
    SCAN_REQUESTS,
    SCAN_DIRECTORY_VERSION,
    SCAN_HIGHEST_EPOCH, /* the highest epoch in any id that the store has assigned */
};

struct scan {
    enum scan_kind kind;
    void *ctx; /* the callback's context, or the output record if the kind has no callback */
    union {
        store_object_summary_fn *object;
        store_partial_fn *partial;
        store_queued_fn *queued;
        store_delivery_fn *delivery;
        store_name_fn *mailbox;
        store_numbered_fn *numbered;
        store_counter_fn *counter;
        store_track_fn *track;
        store_arrival_fn *arrival;
        store_event_fn *event;
        store_entry_fn *entry;
        store_note_fn *note;
        store_request_fn *request;
        store_length_fn *pair; /* a queue and its length, or a digest and its time */
    } each;

    int64_t id, limit;
    struct slice name;
    const int64_t *ids;
    size_t count;
    const struct store_selection *selection;
    const struct store_event_filter *events;
    const struct store_note_range *notes;
    const struct store_page *page;
    bool with_others;

    struct arena *arena;             /* for the octets of a single record */
    struct checksummer *checksummer; /* the engine sets this for SCAN_OBJECT */
    int result;                      /* what the scan returns if the engine has no error */
    bool has_ended;                  /* the caller wants no further row */
};

/* X4_EUNSUPP: the engine has no such scan. */
int store_scan(struct store *store, struct scan *scan);

/* Fills a record from the next columns of an engine's row, and returns it. */
typedef void *scan_take_fn(void *row, const struct record_shape *shape, void *record);
/* Processes one row. Returns false if the scan should stop. */
bool scan_row(struct scan *scan, scan_take_fn *take, void *row);

/* Each method of selecting events has its own statement. scan_event_way() chooses the method, and
 * sets *bound to its sequence number or limit. */
enum event_way { EVENTS_AFTER, EVENTS_BEFORE, EVENTS_LAST, EVENT_WAYS };
enum event_way scan_event_way(const struct store_event_filter *filter, int64_t *bound);
