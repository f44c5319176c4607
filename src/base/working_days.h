/* SPDX-License-Identifier: Apache-2.0 */
/* The days of the week on which a site expects mail to be sent and collected. Time limits for
 * collection and silence run only on these days. A day lasts from midnight to midnight in the
 * host's time zone, like the days of a connector's schedule. */
#pragma once

#include <stdint.h>

/* A zeroed struct means that every day is a working day. */
struct working_days {
    uint8_t days_off; /* Bit 0 is Monday. At least one of the seven bits is clear. */
};

#define WORKING_DAYS_EXPECTED "expected days without times, such as mon-fri or mon,wed-sat"

/* Parses a comma-separated list of days and ranges, in any case. NULL means every day. If the text
 * is invalid, returns false and sets *out to every day. */
bool working_days_parse(const char *text, struct working_days *out);

/* Returns the wall-clock time at which limit_ms of working time have passed since from_ms. The
 * result does not depend on the current time, so a missed deadline stays missed on a day off. The
 * result is never on a day off, even if limit_ms is 0. */
int64_t working_days_deadline(struct working_days days, int64_t from_ms, int64_t limit_ms);

/* Reads "mon", "mon-fri", "sat-mon" or "daily", and advances *text. Stores the first day, where
 * Monday is 0, and the number of days. Schedules use the same syntax. */
bool weekdays_take_range(const char **text, unsigned *first, unsigned *count);
