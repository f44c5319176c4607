/* SPDX-License-Identifier: Apache-2.0 */
/* Store maintenance for operators: the archive, the mail of removed mailboxes, disk usage,
 * integrity checks and backups.
 *
 * Work that grows with the store is done in batches on a reader thread, and a long request returns
 * a cursor from which the client continues. Mail is deleted only at an operator's request, and each
 * such request is logged.
 *
 * The files can be read independently. removed_mailboxes.h and name_history.h explain how the MTA
 * distinguishes a mailbox or connector from an earlier one with the same name. */
#pragma once

#include "filter/filter.h"
#include "management/common/common.h"
#include "store/store.h"

#include <stdio.h>

/* For x400d --check: prints the command that removes an entry, if there is one. */
void control_advise_on_entry(const struct store_delivery *entry, FILE *to);

/* Returns the key of the note that records this node's backup failure. The result may point into
 * key. */
const char *control_backup_failure_key(const struct control *c, char key[CONTROL_TEXT]);
/* Copies the reason for a failure as one line of ASCII. The text may quote damaged data or be cut
 * within a character, which JSON would not accept. */
void control_copy_backup_reason(char to[CONTROL_TEXT], const char *text);
