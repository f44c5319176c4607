/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps an object in the store while it is being sent to a user agent. A PDU that has begun cannot
 * be taken back, and meanwhile anybody at any node may delete the entry. A pin is an entry of a
 * system mailbox. One that a crash or a stop leaves behind is removed after a day. */
#pragma once

#include "mta/retain/sweep.h"

#define MTA_PINNED "(pinned)"

/* Adds a pin to the transaction, and returns its number. The commit fails with X4_ENOTFOUND if the
 * object is gone already. */
int64_t mta_pin(struct mta *mta, struct store_txn *txn, int64_t object_id);
/* Removes a pin whose commit has ended, in the background, and sets *pin to 0. It may be 0. */
void mta_unpin(struct mta *mta, int64_t *pin);

extern const struct mta_sweep_ops mta_pin_expiry;
