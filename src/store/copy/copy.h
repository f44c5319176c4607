/* SPDX-License-Identifier: Apache-2.0 */
/* Copies all that a store keeps into another one, of any engine, and verifies the copy. Ids and the
 * numbers of events and tracking records stay the same, so clients go on where they were. What only
 * describes running nodes is left behind. */
#pragma once

#include "store/store.h"

/* In the order in which they are copied. */
enum store_table {
    STORE_TABLE_OBJECTS, /* with their contents */
    STORE_TABLE_ITEMS,
    STORE_TABLE_DELIVERIES,
    STORE_TABLE_PARTIALS,
    STORE_TABLE_DIGESTS,
    STORE_TABLE_TRACK,
    STORE_TABLE_EVENTS,
    STORE_TABLE_NOTES,
    STORE_TABLE_ENTRIES,
    STORE_TABLES
};

struct store_copy {
    struct store *from, *to; /* both open for writing, and not threaded */
    /* May be NULL. Called when a table has been copied, and again when it has been verified. */
    void (*progress)(void *ctx, enum store_table table, int64_t rows, bool verified);
    void *ctx;
    /* After a failure: */
    bool in_original; /* it is `from` that has failed */
    bool has_begun;   /* `to` has been changed, and is marked as unfinished */
    char text[300];
};

/* X4_EEXIST: `to` is not empty. X4_EDAMAGED: a message in `from` is, and would look sound in the
 * copy. X4_ESTALE: the copy differs. X4_EBUSY: a node has used one of the two meanwhile. */
int store_copy(struct store_copy *copy);
/* X4_ESTATE: the store is a copy that has not been completed, so no MTA may run on it. */
int store_check_copy_finished(struct store *store);

/* ---- for engines ----------------------------------------------------------------------------- */

typedef bool store_digest_fn(void *ctx, struct slice digest, int64_t until_ms);
typedef bool store_note_fn(void *ctx, const struct store_note *note);

/* Reads as in store.h, in any order. */
struct engine_copy_ops {
    int (*scan_digests)(struct engine *engine, store_digest_fn *each, void *ctx);
    /* Of all topics but those that the engine keeps for itself. */
    int (*scan_notes)(struct engine *engine, store_note_fn *each, void *ctx);
    /* No id that this store has ever given out has a higher epoch. */
    int (*highest_epoch)(struct engine *engine, int64_t *out);
};

/* As store_put_track() and store_put_event(), but they keep their numbers. */
void store_copy_track(struct store_txn *txn, const struct store_track *track);
void store_copy_event(struct store_txn *txn, const struct store_event *event);
/* A shared store of which this node does the upkeep numbers a portion of its new events. */
void store_number_events(struct store_txn *txn);
/* From the next opening on, all new ids are of epochs above this one. */
void store_raise_ids(struct store_txn *txn, int64_t epoch);
