/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a user agent cancel a message that waits for its deferred delivery time (X.411 8.2.1.3). */
#pragma once

#include "mta/accept/inbound.h"

struct mta_work;

/* Cancels the message with this identifier, at any node. The agent's texts must stay until done is
 * called, with one of these or with an error of the store:
 *   X4_OK         it is gone for good
 *   X4_ENOTFOUND  the user agent of this mailbox has not submitted it, or has cancelled it before
 *   X4_ETIMEOUT   it is too late
 * After X4_ENOMEM, done is not called. */
int mta_cancel_deferred(struct mta *mta, const struct mta_user_agent *agent, const char *mts_id,
                        struct mta_done done);

/* If the work of a submission has deferred it, notes its item for a cancellation. */
void mta_cancel_prepare(struct mta_work *work, const char *mailbox);
/* The row of this item has been deleted by a cancellation, so it leaves memory too. */
void mta_cancel_follow(struct mta *mta, int64_t item);
