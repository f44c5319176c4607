/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the items of each queue by priority and age (mta_queue.census). Few items are counted at
 * once. Many are counted in the background at a fixed pace, so that asking costs the same however
 * long the queues are; the figures are then a little older. */
#pragma once

#include "mta/mta.h"

struct census;

struct census *queue_statistics_new(struct mta *mta); /* NULL: out of memory */
void queue_statistics_free(struct census **census);
/* Counts, or begins to. */
void queue_statistics_refresh(struct census *census);
/* When the last count ended; 0: none has. */
int64_t queue_statistics_time(const struct census *census);
/* Of all queues together. */
const struct mta_census *queue_statistics_total(const struct census *census);

/* A ByPriority of the API. */
json_t *queue_statistics_json(const struct mta_census *counts);
