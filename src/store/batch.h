/* SPDX-License-Identifier: Apache-2.0 */
/* Reads of many rows at once, for lists. A database answers each in one round trip, or in a few if
 * the rows are long. Callbacks come in the order of the request, and as in store.h may end the
 * read. */
#pragma once

#include "store/store.h"

/* ---- items or deliveries, with their objects ------------------------------------------------- */

struct store_rows_wanted {
    enum { STORE_OF_ITEMS, STORE_OF_DELIVERIES, STORE_OF_OBJECTS } table;
    const int64_t *ids;
    size_t count;
    bool heads; /* also the first chunk of each content */
};

struct store_row {
    size_t index; /* in ids */
    /* X4_ENOTFOUND: there is no such row. X4_EMISSING: it has lost its object.
     * X4_EDAMAGED: as in store_get_object(). */
    int error;
    struct store_item item;
    struct store_delivery delivery;
    struct store_object object;
    struct slice head;
    bool head_is_damaged;
};
typedef bool store_row_fn(void *ctx, const struct store_row *row);
/* Calls each() for every id. */
int store_get_rows(struct store *store, const struct store_rows_wanted *wanted, store_row_fn *each,
                   void *ctx);

/* ---- tracking -------------------------------------------------------------------------------- */

struct store_tracks_wanted {
    const struct slice *mts_ids;
    size_t count;
    int64_t after; /* of the first identifier, only records with greater numbers */
};
typedef bool store_tracks_fn(void *ctx, size_t index, const struct store_track *track);
/* As store_scan_track() for one identifier after the other. */
int store_scan_tracks(struct store *store, const struct store_tracks_wanted *wanted,
                      store_tracks_fn *each, void *ctx);
/* The number that separates records from before that time (below it) from later ones; INT64_MAX if
 * there are no later ones. It assumes that the clock was not set back. */
int store_find_track_since(struct store *store, int64_t time_ms, int64_t *number);

/* ---- mailboxes ------------------------------------------------------------------------------- */

struct store_tallies_wanted {
    const struct slice *mailboxes;
    struct store_tally *tallies; /* all but the first are zeros */
    size_t count;
    int64_t most; /* deliveries that one call counts, roughly */
};
/* Counts on from the first mailbox. Call it again from the first tally that is not complete. */
int store_tally_mailboxes(struct store *store, const struct store_tallies_wanted *wanted);

/* ---- notes ----------------------------------------------------------------------------------- */

struct store_notes_wanted {
    const struct store_note_range *ranges; /* each with first and last */
    size_t count;
    int64_t most; /* notes of each range */
};
typedef void store_notes_fn(void *ctx, size_t index, const struct store_note *note);
int store_scan_note_ranges(struct store *store, const struct store_notes_wanted *wanted,
                           store_notes_fn *each, void *ctx);

/* ---- for engines ----------------------------------------------------------------------------- */

/* An engine for which a single read costs no round trip needs none of this. */
struct engine_batch_ops {
    int (*get_rows)(struct engine *engine, const struct store_rows_wanted *wanted,
                    store_row_fn *each, void *ctx);
    int (*scan_tracks)(struct engine *engine, const struct store_tracks_wanted *wanted,
                       store_tracks_fn *each, void *ctx);
    int (*find_track_since)(struct engine *engine, int64_t time_ms, int64_t *number);
    int (*tally_mailboxes)(struct engine *engine, const struct store_tallies_wanted *wanted);
    int (*scan_note_ranges)(struct engine *engine, const struct store_notes_wanted *wanted,
                            store_notes_fn *each, void *ctx);
};
