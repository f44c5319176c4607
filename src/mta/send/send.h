/* SPDX-License-Identifier: Apache-2.0 */
/* Gives connectors the copies that they send, and acts on the result of each transfer. Connectors
 * use outbound.h, the file to read first.
 *
 * An item is deleted only after the next hop has acknowledged it. If the connection breaks before
 * that, the next hop may have the copy or not: the item is then "in doubt", and is offered to the
 * same MTA again, with the same octets. This module uses no protocol below P1, and expects a
 * connector to report the result of each copy exactly once. It runs on the event loop; contents are
 * read and converted on a reader thread.
 *
 * A transfer that fails ends in mta_out_failed(), which rewrites the item's row if it has to wait
 * for a retry. An association that cannot be opened also counts as an attempt, but it is recorded
 * once for the whole queue (mta/queue/failed_opens.h). */
#pragma once

#include "mta/retain/sweep.h"
#include "mta/send/outbound.h"

struct mta_send {
    struct list unfinished_deletes; /* pending deletions of sent items; see item_delete.c */
    int64_t retry_deletes_at;       /* wall clock */
    bool is_migrated; /* A pass since the start has found no kept copy; see migration.c. */
};

/* ---- prefetch.c ------------------------------------------------------------------------------ */

/* Part of housekeeping: lets a queue try again after a fetch has failed. */
void mta_prefetch_review(struct mta_queue *queue);

/* ---- peer_check.c ---------------------------------------------------------------------------- */

/* Checks whether a copy can be made for this peer. If not, *decided is true, and the work holds the
 * decision that replaces the transfer. For *converted and X4_EAGAIN see mta_content_open(). */
int mta_peer_check(struct mta_work *w, const struct mta_peer *peer, struct mta_content **converted,
                   bool *decided);

/* ---- courtesy_copy.c ------------------------------------------------------------------------- */

/* Converts *stored, the stored envelope of a copy for a forwarding recipient, to the form in which
 * it is sent. The result is allocated in the work's arena. */
int mta_courtesy_copy_form(struct mta_work *w, struct slice *stored);

/* ---- encoding_test.c ------------------------------------------------------------------------- */

/* Returns true if the work's item has to wait until the peer's encoding of extensions is known. The
 * item is then back in its queue, and a test message has been queued if one was due. */
bool mta_awaits_encoding(struct mta_work *w, const struct mta_peer *peer);

/* ---- migration.c ----------------------------------------------------------------------------- */

/* Called when the copy of an item is about to be made. Returns true if the item is of an old format
 * and must not be sent. The work then holds what replaces it. */
bool mta_migrate_item(struct mta_work *w, const struct mta_peer *peer,
                      const struct mta_content *converted);
/* Part of housekeeping: sweeps the mailbox of kept copies until it is empty. */
void mta_migrate_kept_copies(struct mta *mta);
extern const struct mta_sweep_ops mta_kept_copies;

/* ---- item_delete.c --------------------------------------------------------------------------- */

/* The tracking record of a confirmed transfer. It owns its members. */
struct mta_transfer_record {
    char *mts_id;
    json_t *recipients, *detail;
};

/* Writes the record and deletes the sent item in this transaction, and commits it. If the commit
 * fails, both are retried later. Takes ownership of the record. */
void mta_delete_sent(struct mta *mta, const struct mta_item *item,
                     struct mta_transfer_record record, struct store_txn **txn);
void mta_retry_deletes(struct mta *mta);
void mta_free_deletes(struct mta *mta);
