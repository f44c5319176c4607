/* SPDX-License-Identifier: Apache-2.0 */
/* Reads many rows of the store in one call: queue items and mailbox entries with their messages,
 * digests, tracking records, and notes (small values under a key). A database
 * server may have high latency, so each call takes one round trip, or a few if the rows are long.
 * Callbacks come in the order of the request, and may end the read as in store.h. */
#pragma once

#include "base/limits.h"
#include "store/store.h"
#include "store/totals.h"

/* ---- items or deliveries, with their objects ------------------------------------------------- */

/* What is read besides the row of the item or delivery. A head is the first chunk of a content. */
enum store_part {
    STORE_PART_OBJECT,     /* the object, including its envelope */
    STORE_PART_HEAD,       /* the object and its head */
    STORE_PART_SHORT_HEAD, /* the object, and its head if that is the whole content */
    STORE_PART_NONE,
};

struct store_rows_wanted {
    enum { STORE_OF_ITEMS, STORE_OF_DELIVERIES, STORE_OF_OBJECTS } table;
    const int64_t *ids;
    size_t count;
    enum store_part part;
    const enum store_part *parts; /* if not NULL, one value per id, overriding `part` */
    /* If non-zero, the read stops after the row at which the total size of recipients, envelopes
     * and heads reaches this limit. */
    size_t octets;
    bool past_errors; /* an error in one row, such as X4_EIO, does not end the read */
};

static inline enum store_part store_part_of(const struct store_rows_wanted *wanted, size_t index)
{
    return wanted->parts ? wanted->parts[index] : wanted->part;
}

static inline bool store_part_has_head(enum store_part part, const struct store_object *object)
{
    if (object->kind == STORE_PROBE)
        return false;
    if (part == STORE_PART_SHORT_HEAD)
        return object->content_len <= LIMIT_CHUNK;
    return part == STORE_PART_HEAD;
}

struct store_row {
    size_t index; /* position in store_rows_wanted.ids */
    /* X4_ENOTFOUND if the row does not exist, X4_EMISSING if its object is missing, or X4_EDAMAGED
     * as in store_get_object(). Other errors occur only with past_errors. */
    int error;
    struct store_item item; /* item and delivery have the id 0 if they were not read */
    struct store_delivery delivery;
    struct store_object object;
    struct slice head;
    bool head_is_damaged;    /* with past_errors, also set if the head is unreadable */
    bool head_is_unreadable; /* a read error, such as a failing device, rather than bad data */
};
typedef bool store_row_fn(void *ctx, const struct store_row *row);
/* Calls each() for every id. With a size limit the read may stop early, but it always returns the
 * first row. */
int store_get_rows(struct store *store, const struct store_rows_wanted *wanted, store_row_fn *each,
                   void *ctx);

/* ---- digests --------------------------------------------------------------------------------- */

/* Sets stored[n] to whether the store has digests[n]. */
int store_find_digests(struct store *store, const struct slice *digests, size_t count,
                       bool *stored);

/* ---- tracking -------------------------------------------------------------------------------- */

struct store_tracks_wanted {
    const struct slice *mts_ids;
    size_t count;
    int64_t after; /* for the first identifier, skip records up to this number */
};
typedef bool store_tracks_fn(void *ctx, size_t index, const struct store_track *track);
/* As store_scan_track_after() for one identifier after the other. */
int store_scan_tracks(struct store *store, const struct store_tracks_wanted *wanted,
                      store_tracks_fn *each, void *ctx);
/* Finds the record number that corresponds to time_ms: exactly the older tracking records have
 * lower numbers. The result is INT64_MAX if all records are older. Assumes that the clock was not
 * set back. */
int store_find_track_since(struct store *store, int64_t time_ms, int64_t *number);

/* ---- notes ----------------------------------------------------------------------------------- */

struct store_notes_wanted {
    const struct store_note_range *ranges; /* each range must have both first and last set */
    size_t count;
    int64_t most; /* maximum number of notes per range */
};
typedef void store_notes_fn(void *ctx, size_t index, const struct store_note *note);
int store_scan_note_ranges(struct store *store, const struct store_notes_wanted *wanted,
                           store_notes_fn *each, void *ctx);

/* ---- for engines ----------------------------------------------------------------------------- */

/* Optional engine operations that save round trips. An engine with local reads need not implement
 * them. They are never called with a count of 0. */
struct engine_batch_ops {
    int (*get_rows)(struct engine *engine, const struct store_rows_wanted *wanted,
                    store_row_fn *each, void *ctx);
    int (*find_digests)(struct engine *engine, const struct slice *digests, size_t count,
                        bool *stored);
    int (*scan_tracks)(struct engine *engine, const struct store_tracks_wanted *wanted,
                       store_tracks_fn *each, void *ctx);
    int (*find_track_since)(struct engine *engine, int64_t time_ms, int64_t *number);
    int (*get_totals)(struct engine *engine, struct store_total *totals, size_t count);
    bool (*lacks_totals)(struct engine *engine);
    int (*scan_note_ranges)(struct engine *engine, const struct store_notes_wanted *wanted,
                            store_notes_fn *each, void *ctx);
};
