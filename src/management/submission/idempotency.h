/* SPDX-License-Identifier: Apache-2.0 */
/* Submissions with an Idempotency-Key. A client that has lost its connection does not know whether
 * its message was accepted, so it repeats the request. Whichever node receives the repetition gives
 * the first answer again and sends no second message, because the key was stored in the same
 * transaction as the message. */
#pragma once

#include "management/common/common.h"
#include "mta/accept/inbound.h"

/* Ends a submission that has a key, and replies. If *in is not consumed, the caller drops it. */
void idempotency_submit(struct control *c, struct mta_in **in, struct admin_reply *reply);
/* Ends a submission that has a key but cannot be accepted. It gets this error only if its key is
 * new, and is otherwise answered as a repetition. */
void idempotency_refuse(struct control *c, int error, const char *why, struct admin_reply *reply);
