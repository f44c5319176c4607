/* SPDX-License-Identifier: Apache-2.0 */
/* What the store holds beside queues and mailboxes, and its upkeep by operators: the archive, the
 * mail of removed mailboxes, the use of the disk, checks for damage, and backups.
 *
 * Work that grows with the store is done in portions on a reading thread, and a long request
 * answers with a cursor at which the client goes on. Mail is deleted only at an operator's request,
 * and each such request leaves an event.
 *
 * Each file stands by itself; removed_mailboxes.h and name_history.h explain how the MTA tells a
 * mailbox or connector from an earlier one of the same name. */
#pragma once

#include "management/common/common.h"
#include "store/store.h"

#include <stdio.h>

/* For x400d --check: prints the command that removes an entry, if there is one. */
void control_advise_on_entry(const struct store_delivery *entry, FILE *to);

/* Returns the key of this node's note BACKUP_FAILED, which may be written into the buffer. */
const char *control_backup_failure_key(const struct control *c, char key[CONTROL_TEXT]);
