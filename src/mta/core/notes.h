/* SPDX-License-Identifier: Apache-2.0 */
/* Notes are small values in the store, for state that has no table of its own. These functions
 * save those that hold JSON, and read them as one map from keys to values: at the start, in the
 * background, or whenever another node may have changed them. */
#pragma once

#include "mta/core/core.h"

#include <jansson.h>

/* Writes a note that is kept until that time (wall clock). Takes over the reference to the value.
 * If that is NULL, or memory is short, the transaction fails. On any thread. */
void mta_note_put(struct store_txn *txn, struct slice topic, struct slice key, int64_t until_ms,
                  json_t *value);
/* These have a transaction of their own, for which nobody waits, and which may fail unnoticed. */
void mta_note_save(struct mta *mta, struct slice topic, struct slice key, int64_t until_ms,
                   json_t *value);
void mta_note_delete(struct mta *mta, struct slice topic, struct slice key);

/* ---- for a reading thread, or at the start --------------------------------------------------- */

/* *by_key is a new object in the order of the range, or NULL after an error. A note that cannot be
 * parsed is JSON null there, so that it does not pass for absent. */
int mta_notes_scan(struct store *reader, struct store_note_range range, json_t **by_key);
/* Adds those notes of a topic that can be parsed to an object. */
int mta_notes_read(struct store *reader, const char *topic, json_t *by_key);
/* *out is NULL if there is no such note, and else a new reference. */
int mta_note_read(struct store *reader, struct slice topic, struct slice key, json_t **out);

/* ---- for the event loop ---------------------------------------------------------------------- */

/* Is lent the result of mta_notes_scan(). An error may also be that of a fetch (store/fetch.h). */
typedef void mta_notes_fn(void *ctx, int result, json_t *by_key);

/* It begins as zeros, and must stay where it is while a fetch is under way. */
struct mta_notes {
    struct mta_notes_fetch *fetch; /* under way, or NULL */
    size_t limit;                  /* A fetch reads at most this many notes; 0: all. */
    bool is_stale; /* The last fetch has failed, or the owner has heard of a change since it began.
                    */
};

/* Calls take() at once. It waits for the store, so use it only at the start. */
int mta_notes_load(struct mta *mta, struct store_note_range range, mta_notes_fn *take, void *ctx);
/* Copies the range, and calls take() later, unless the result is X4_ENOMEM. */
int mta_notes_fetch(struct mta *mta, struct store_note_range range, mta_notes_fn *take, void *ctx,
                    struct mta_notes *notes);
/* Fetches a whole topic if the notes are stale, and no fetch is under way. */
void mta_notes_follow(struct mta *mta, struct slice topic, mta_notes_fn *take, void *ctx,
                      struct mta_notes *notes);
/* If a fetch is under way, its take() will not be called. */
void mta_notes_cancel(struct mta_notes *notes);
