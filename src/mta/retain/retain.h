/* SPDX-License-Identifier: Apache-2.0 */
/* What the MTA keeps of a message outside the queues: tracking records (track.h), the archive
 * (archive.h), and entries of system mailboxes.
 *
 * A system mailbox is a mailbox of the store whose name is not a DN, so that no user can reach it.
 * An entry keeps its object in the store, and has a JSON label instead of a recipient. Sweeps
 * (sweep.h) go through such a mailbox in the background. Whatever this room writes is part of the
 * caller's transaction, and so becomes durable together with the step that it records. It runs on
 * the event loop, except for stored_mail.h and the read functions of sweeps. */
#pragma once

#include "mta/core/core.h"

#include <jansson.h>

struct mta_system_entry {
    const char *mailbox;
    int64_t object_id;
    json_t *label;    /* is stored as text in the `envelope` of the row */
    bool is_attached; /* to the delivery before it in the transaction, see store_attach() */
};
/* Puts an object into a system mailbox. Takes over the reference to the label. X4_OK, X4_ENOMEM. */
int mta_system_mailbox_put(struct mta *mta, struct store_txn *txn, struct mta_system_entry entry);
/* NULL: out of memory. */
json_t *mta_system_mailbox_label(const struct store_delivery *row);
