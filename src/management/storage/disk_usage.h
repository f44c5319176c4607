/* SPDX-License-Identifier: Apache-2.0 */
/* How much of the store is taken by queue, mailboxes, archive and records. A reading thread counts
 * that when somebody asks, but the request does not wait: it gets the figures of the previous
 * count. A large store is counted for at most a hundredth of the time. */
#pragma once

#include "management/common/common.h"

/* It is a task, which task_free() ends. NULL: out of memory. */
struct disk_usage *disk_usage_new(struct control *c);
/* Begins to count, unless the figures are new enough. */
void disk_usage_refresh(struct disk_usage *disk_usage);
/* Like disk_usage_refresh(), for when nobody has asked. It counts only if the store is small and
 * not shared. */
void disk_usage_keep_fresh(struct disk_usage *disk_usage);
/* Call this when much has been removed, so that the figures count as out of date. */
void disk_usage_invalidate(struct disk_usage *disk_usage);
/* Adds "used" and "counting" to the member "disk" of the API's status. */
void disk_usage_describe(const struct disk_usage *disk_usage, json_t *disk);
/* Writes which category takes the most space, as in "; the archive holds 12 MiB", or else "". */
void disk_usage_name_largest(const struct disk_usage *disk_usage, char *text, size_t size);
