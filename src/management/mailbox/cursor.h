/* SPDX-License-Identifier: Apache-2.0 */
/* The cursor with which an application lists the new entries of a mailbox.
 *
 * Deliveries become visible in the order of their IDs, even in a cluster, so the last ID is almost
 * enough. However, entries that are moved in from another mailbox keep their old IDs, and IDs can
 * go back after a restore. A cursor therefore also contains the mailbox's generation, which changes
 * in both cases. If the generations differ, the listing starts again with the oldest entry. */
#pragma once

#include "management/common/common.h"

struct mailbox_cursor {
    int64_t after;
    uint64_t generation;
};

bool mailbox_cursor_parse(const char *text, struct mailbox_cursor *out);
json_t *mailbox_cursor_json(struct mailbox_cursor cursor);

/* Runs on a reader thread. Read the generation before the entries, so that the next listing detects
 * a move that is committed between the two reads. */
int mailbox_read_generation(struct store *reader, const struct directory *directory, const char *dn,
                            uint64_t *generation);
/* Moves the entries that are stored under another name into a mailbox, and changes the mailbox's
 * generation. */
void mailbox_move_in(struct store_txn *txn, const struct directory *directory, struct slice from,
                     const char *dn);

/* An application that keeps its entries cannot mark them as read. For collect-alarm, the entries
 * before the cursor that it has last presented therefore count as collected. The cursors are saved
 * periodically, so that a listing does not cost a commit. */
void mailbox_note_collected(struct control *c, const struct conf_object *mailbox,
                            struct mailbox_cursor cursor);
void mailbox_save_collected(struct control *c);
/* Sets *after to the ID of the last entry that counts as collected, or 0. Runs on a reader thread.
 */
int mailbox_read_collected(struct store *reader, const struct directory *directory, const char *dn,
                           int64_t *after);
