/* SPDX-License-Identifier: Apache-2.0 */
/* Monitors the age of the last backup, and reports the period lost in a restore. Both are recorded
 * in the store (store/backup/backup.h), and are read in the background because rules must not
 * block. */
#pragma once

#include "management/common/common.h"

/* Starts the task that monitors backups. Free it with task_free(). Returns NULL if out of
 * memory. */
struct backup_watch *backup_watch_new(struct control *c);
/* Reads the lost period again if a further loss of commits has been reported. w may be NULL. */
void backup_watch_follow_losses(struct backup_watch *w);
/* Returns the value of last-backup-ms for the status, or NULL if it has not been read yet. */
json_t *backup_last_time(const struct control *c);
void backup_metrics(const struct control *c, struct admin_metrics *out);
