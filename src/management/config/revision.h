/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the history of the configuration, and reads it back. Each change is a revision, and is
 * stored in notes (small values in the store). One note is the record of who made the change, when
 * and why. Further notes hold its difference, the list of changed objects, in parts that are small
 * enough to be read one at a time. Parts are numbered consecutively across all revisions, and
 * beyond a fixed count each new one removes the oldest, which bounds the size of the history. */
#pragma once

#include "management/common/common.h"

/* The counters of the history. They are kept in a note that never expires, so that no number is
 * used twice. */
struct revision_head {
    int64_t revision; /* in force */
    int64_t part;     /* the next free number */
};
int revision_read_head(struct store *store, struct revision_head *head);

/* Adds the revision to the transaction of its change, and advances *part. Runs on any thread.
 * X4_OK, X4_ENOMEM. */
int revision_put(struct store_txn *txn, const struct admin_change *change, int64_t *part);

/* Notes of one topic that were read together. */
struct revision_window {
    int64_t low, high; /* It has all notes whose numbers lie in this range. */
    struct buf notes;
};

/* Reads revisions one after the other, but takes many from the store at once. */
struct revision_reader {
    struct store *store; /* of the reading thread; set it for each portion */
    size_t work;         /* octets read and parsed; set it to 0 for each portion */
    bool backward;       /* It goes from newer revisions to older ones. */
    struct revision_head head;
    struct revision_window records, parts;
};
enum { REVISION_PORTION = 512 * 1024 }; /* the work of one portion, in octets */

/* Call this on the event loop. The functions that read run on a reading thread. */
void revision_reader_init(struct revision_reader *r, const struct control *c, bool backward);
void revision_reader_free(struct revision_reader *r);

/* Finds the record of that revision or, going backward, of the newest one up to it. Sets
 * *difference so that its parts can be read. X4_ENOTFOUND: there is none. */
int revision_find(struct revision_reader *r, int64_t revision, json_t **record,
                  struct admin_difference *difference);
/* Replaces difference->changes by the next part. */
int revision_read_part(struct revision_reader *r, struct admin_difference *difference);
/* Like revision_read_part(), but first finds the revision if that has not been done. X4_ENOTFOUND:
 * its difference is not kept. */
int revision_read_difference(struct revision_reader *r, struct admin_difference *difference);
/* Says in words why a revision or its difference cannot be read. */
void revision_explain(const struct revision_reader *r, int64_t revision, int error, char *text,
                      size_t size);
