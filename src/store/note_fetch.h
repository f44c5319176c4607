/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a range of notes (small values in the store, under a topic and a key) on a reading thread,
 * and hands them to the event loop. It is for topics that are small enough to be held in memory as
 * a whole. Unlike a plain fetch (store/fetch.h) it owns its memory, so that its caller can cancel
 * it. */
#pragma once

#include "store/store.h"

struct store_note_fetch;

/* Valid during the call that gets them. */
struct store_notes {
    const struct store_note *note; /* in the order of the range */
    size_t count;                  /* 0 after an error */
};

/* The result is that of a fetch (store/fetch.h). Finding no note is not an error. */
typedef void store_note_fetch_fn(void *ctx, int result, struct store_notes notes);

/* Copies the range. *handle must be NULL and stay where it is; it is set while the fetch is
 * pending, and is NULL again when done() is called. X4_ENOMEM: done() will not be called. */
int store_fetch_notes(struct store *store, const struct store_note_range *range,
                      store_note_fetch_fn *done, void *ctx, struct store_note_fetch **handle);
/* done() will not be called. *handle may be NULL. */
void store_cancel_note_fetch(struct store_note_fetch **handle);
