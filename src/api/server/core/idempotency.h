/* SPDX-License-Identifier: Apache-2.0 */
/* A client can attach a memo to its Idempotency-Key. x400d stores the memo, and returns it if the
 * key is reused with another digest. x400-admin uses it to recognise a reformatted retry. */
#pragma once

struct admin_reply;

/* Returns the header X400-Request-Memo, or NULL if it is absent, too long or not ASCII. */
const char *admin_reply_memo(const struct admin_reply *reply);
