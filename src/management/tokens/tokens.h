/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, lists, revokes and verifies the tokens with which applications use the mail API.
 *
 * A token is a note (a key-value record in the store) under its ID. It is not a configuration
 * object, because reverting a revision or applying an old file must not revive a revoked token.
 * Every verification reads the store, so a revocation applies at once on all nodes. The last use is
 * a separate note, so that recording it cannot undo a concurrent revocation. A revocation leaves a
 * note of the topic TOKENS_REVOKED, from which a restore repeats it in the restored store.
 *
 * The record has the DNs that the mailboxes had when the token was created, and the revision of
 * that time. The history of those names leads to the same mailboxes today, and never to a new
 * mailbox that has reused a name. */
#pragma once

#include "management/common/common.h"

enum { TOKENS_MAX = 1000, TOKEN_MAILBOXES_MAX = 100, TOKEN_NAME_MAX = 64 };

/* Appends all tokens to an array, in the form of the API's type Token. Runs on a reader thread. */
int tokens_read(struct store *reader, const struct directory *directory, int64_t now_ms,
                json_t *tokens);

#define TOKENS_REVOKED "token-revoked"
void tokens_revoke(struct store_txn *txn, struct slice id);
