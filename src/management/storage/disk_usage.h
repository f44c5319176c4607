/* SPDX-License-Identifier: Apache-2.0 */
/* How much of the store is taken by queue, mailboxes, archive and records. A reading thread counts
 * that when somebody asks, and the one who asks gets the figures of the count before. A large store
 * is counted for at most a hundredth of the time. */
#pragma once

#include "management/common/common.h"

/* It is a task, which task_free() ends. NULL: out of memory. */
struct disk_usage *disk_usage_new(struct control *c);
/* Begins to count, unless the figures are new enough. */
void disk_usage_refresh(struct disk_usage *disk_usage);
/* The same although nobody asks, but only if the store is small. */
void disk_usage_keep_fresh(struct disk_usage *disk_usage);
/* Much has been removed, so the figures are too old. */
void disk_usage_invalidate(struct disk_usage *disk_usage);
/* Adds "used" and "counting" to the disk of a Status. */
void disk_usage_describe(const struct disk_usage *disk_usage, json_t *disk);
/* Writes "; the archive holds 12 MiB" of what holds most, or "". */
void disk_usage_name_largest(const struct disk_usage *disk_usage, char *text, size_t size);
