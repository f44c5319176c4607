/* SPDX-License-Identifier: Apache-2.0 */
/* Selected times: when a connector may open associations, in this machine's local time. A change of
 * the clock (daylight saving) changes nothing about what the times say: 02:30 that does not exist
 * is not waited for, 02:30 that comes twice counts twice. */
#pragma once

#include "conf/schema/week.h"

/* The last result, and the period for which it is valid. */
struct schedule_cache {
    bool open;
    int64_t from, until; /* wall, ms */
};

/* Is wall_ms within the times? times->until becomes the moment at which to look again: no later
 * than the next change. */
bool schedule_is_open(struct schedule_cache *times, const struct conf_week *week, int64_t wall_ms);
/* Returns when the times that include wall_ms began, or 0 if they have no gap. */
int64_t schedule_open_since(const struct conf_week *week, int64_t wall_ms);
