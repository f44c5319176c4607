/* SPDX-License-Identifier: Apache-2.0 */
/* What removed mailboxes have left. A name is no identity, so the transaction that removes a
 * mailbox moves its entries to a shelf (mta/retain/sweep.h) named "(removed in REVISION)DN". Only a
 * revert of that revision, or an operator, takes them from there. */
#pragma once

#include "management/common/common.h"

#define REMAINS_PREFIX "(removed "

/* Adds to the transaction of a change what it means for the entries of this mailbox. */
void remains_set_aside(struct store_txn *txn, const struct admin_change *change, const char *dn);
void remains_settle_for_new_mailbox(struct store_txn *txn, const struct admin_change *change,
                                    const char *dn);

/* Are the entries under this name remains, and not the mail of a mailbox? directory: the version
 * that the store had after they were read, because another node may be ahead of this one. */
bool remains_are_under(const struct control *c, const char *name, int64_t directory);
