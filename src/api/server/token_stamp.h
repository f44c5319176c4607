/* SPDX-License-Identifier: Apache-2.0 */
/* Lets x400-admin submit a message without verifying the sender's token again. A verification
 * returns a stamp, which stays the same until the configuration changes, a token is revoked on this
 * node, or x400d restarts. A submission that presents an outdated stamp is refused with 412. */
#pragma once

struct admin_reply;

enum { ADMIN_STAMP_TEXT = 48 };

void admin_reply_token_stamp(const struct admin_reply *reply, char stamp[ADMIN_STAMP_TEXT]);
/* Changes the stamp. Call it after the commit of a revocation, and before the response. */
void admin_reply_note_revocation(const struct admin_reply *reply);
/* Sends the error reply if the request presents an outdated stamp. */
void admin_check_token_stamp(struct admin_reply *reply);
