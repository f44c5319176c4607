/* SPDX-License-Identifier: Apache-2.0 */
/* Submissions with an Idempotency-Key. One that is repeated, at any node, gets the first answer and
 * sends nothing, because the key is claimed in the transaction of the message. */
#pragma once

#include "control/internal.h"
#include "mta/inbound.h"

/* Has this request's key been used? Then it needs neither room nor an envelope that is still valid.
 * X4_EEXIST if so; X4_OK; errors of the store. */
int once_check(struct control *c, const struct admin_reply *reply);
/* Ends a submission that has a key, and replies. *in is NULL after X4_EEXIST; if it is not
 * consumed, the caller drops it. */
void once_end(struct control *c, struct mta_in **in, struct admin_reply *reply);
