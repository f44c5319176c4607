/* SPDX-License-Identifier: Apache-2.0 */
/* Revisions of the directory, as notes in the store. Each has a record (who, when, why) and its
 * difference, in parts that are small enough to be read on the event loop. Parts are numbered
 * through all revisions, and each new one removes the oldest: that bounds the size of the history.
 */
#pragma once

#include "control/internal.h"

/* Where the history goes on. It outlives the revisions, so that no number is used twice. */
struct revision_head {
    int64_t revision; /* in force */
    int64_t part;     /* the next free number */
};
int revision_read_head(struct store *store, struct revision_head *head);

/* Adds the revision to the transaction of its change, and advances *part. count: of objects, by
 * enum directory_change. Runs on any thread. X4_OK, X4_ENOMEM. */
int revision_put(struct store_txn *txn, const struct admin_change *change, const unsigned *count,
                 int64_t *part);

/* The record of the newest revision up to that number; *difference is set to read its parts.
 * X4_ENOTFOUND: there is none. */
int revision_find(struct control *c, int64_t newest, json_t **record,
                  struct admin_difference *difference);
/* Replaces difference->changes by the next part. */
int revision_read_part(struct control *c, struct admin_difference *difference);
/* Why a revision or its difference cannot be read. */
void revision_explain(struct control *c, int64_t revision, int error, char *text, size_t size);
