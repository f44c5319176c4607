/* SPDX-License-Identifier: Apache-2.0 */
/* Notes are small values in the store, for state that has no table of its own. These functions
 * write and load those that hold JSON. */
#pragma once

#include "mta/core/core.h"

#include <jansson.h>

/* Writes a note that is kept until that time (wall clock). Takes over the reference to the value.
 * If that is NULL, or memory is short, the transaction fails. On any thread. */
void mta_note_put(struct store_txn *txn, struct slice topic, struct slice key, int64_t until_ms,
                  json_t *value);
/* For a reading thread. *out is NULL if there is no such note, and else a new reference. */
int mta_note_read(struct store *reader, struct slice topic, struct slice key, json_t **out);
/* Calls each() for every note of a topic. It waits for the store, so use it only at the start. */
int mta_notes_load(struct mta *mta, struct slice topic,
                   void (*each)(struct mta *mta, struct slice json));
