/* SPDX-License-Identifier: Apache-2.0 */
/* Submissions with an Idempotency-Key. A client that has lost its connection does not know whether
 * its message was accepted, so it repeats the request. At any node that gets the first answer and
 * sends nothing, because the key is claimed in the transaction of the message. */
#pragma once

#include "management/common/common.h"
#include "mta/accept/inbound.h"

/* Ends a submission that has a key, and replies. If *in is not consumed, the caller drops it. */
void idempotency_submit(struct control *c, struct mta_in **in, struct admin_reply *reply);
/* The same for one that cannot be accepted: it gets this error only if its key is new. */
void idempotency_refuse(struct control *c, int error, const char *why, struct admin_reply *reply);
