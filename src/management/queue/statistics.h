/* SPDX-License-Identifier: Apache-2.0 */
/* Figures about the items of each queue by priority and age, for the status and the list of what
 * needs attention. A few items are counted at once. Many are counted in the background at a fixed
 * pace, so that asking costs the same however long the queues are; the figures are then a little
 * older. */
#pragma once

#include "management/common/common.h"

/* It is a task, which task_free() ends. NULL: out of memory. */
struct queue_statistics *queue_statistics_new(struct control *c);
/* Counts at once if the items are few, and else begins a count in the background. */
void queue_statistics_refresh(struct queue_statistics *statistics);
/* When the last count ended; 0: none has. */
int64_t queue_statistics_time(const struct queue_statistics *statistics);
/* The figures of all queues together. */
const struct mta_census *queue_statistics_total(const struct queue_statistics *statistics);

/* Returns the counts as the API's type ByPriority. */
json_t *queue_statistics_json(const struct mta_census *counts);
