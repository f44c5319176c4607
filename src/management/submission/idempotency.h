/* SPDX-License-Identifier: Apache-2.0 */
/* Submissions with an Idempotency-Key, which are safe to repeat (mta/accept/idempotency.h). */
#pragma once

#include "management/common/common.h"
#include "mta/accept/inbound.h"

/* Ends a submission that has a key, and replies. If *in is not consumed, the caller drops it. */
void idempotency_submit(struct control *c, struct mta_in **in, struct admin_reply *reply);
/* Ends a submission that has a key but cannot be accepted. It gets this error only if its key is
 * new, and is otherwise answered as a repetition. */
void idempotency_refuse(struct control *c, int error, const char *why, struct admin_reply *reply);
