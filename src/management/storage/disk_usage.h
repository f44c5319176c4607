/* SPDX-License-Identifier: Apache-2.0 */
/* What fills the store. A reading thread counts it when somebody has asked, who gets the figures of
 * the count before. Many objects are counted for at most a hundredth of the time. */
#pragma once

#include "management/common/common.h"

struct usage;

/* It is a task, which task_free() ends. NULL: out of memory. */
struct usage *usage_new(struct control *c);
/* Begins to count, unless the figures are new enough. */
void usage_refresh(struct usage *usage);
/* The same while nobody asks, if the objects are few. */
void usage_keep_fresh(struct usage *usage);
/* Much has been removed, so the figures are too old. */
void usage_outdate(struct usage *usage);
/* Adds "used" and "counting" to the disk of a Status. */
void usage_describe(const struct usage *usage, json_t *disk);
/* Writes "; the archive holds 12 MiB" of what holds most, or "". */
void usage_name_largest(const struct usage *usage, char *text, size_t size);
