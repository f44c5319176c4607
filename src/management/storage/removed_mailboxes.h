/* SPDX-License-Identifier: Apache-2.0 */
/* Orphans are the entries of a mailbox that has been removed. A new mailbox of the same name must
 * not show them. So the transaction that removes a mailbox moves its entries to a system mailbox
 * named "(removed in REVISION)DN". Only a revert of that revision, or an operator, takes them from
 * there. The functions add these moves to a change of the configuration, and tell orphans from the
 * mail of an existing mailbox. */
#pragma once

#include "management/common/common.h"

#define ORPHANS_PREFIX "(removed "
enum { ORPHANS_NAME_MAX = CONF_DN_MAX + sizeof(ORPHANS_PREFIX "before 9223372036854775807)") };
/* The name of that system mailbox. when is "in", or "before" if the removal is not known. */
struct slice orphans_name(const char *when, int64_t revision, const char *dn,
                          char out[ORPHANS_NAME_MAX]);

/* These add to the transaction of a change what has to happen to the entries of a mailbox that it
 * removes or adds. */
void orphans_set_aside(struct store_txn *txn, const struct admin_change *change, const char *dn);
void orphans_settle_for_new_mailbox(struct store_txn *txn, const struct admin_change *change,
                                    const char *dn);

/* After the commit of a change with a target mailbox: logs whose entries that mailbox has got. */
void orphans_log_given(struct control *c, const struct conf_diff *diff, const char *target,
                       const struct admin_reply *reply);

/* Whether the entries under this name are orphans, and not the mail of a mailbox. directory is the
 * version that the store had after they were read. It is needed because another node may have made
 * a mailbox that this one does not know yet. */
bool orphans_are_under(const struct control *c, const char *name, int64_t directory);
