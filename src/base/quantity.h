/* SPDX-License-Identifier: Apache-2.0 */
/* The shared parser for the durations, times and sizes that users enter in options, filters,
 * parameters and attributes. TIMES in x400ctl(1) lists the accepted formats. Callers differ only in
 * their defaults for a missing unit, time zone or sign. */
#pragma once

#include <stdint.h>

/* Parses a quantity and converts it to `unit`, such as "s", "KiB" or "s/KiB". The text may be a
 * bare number or use compatible units: 5400, 90m and "1 h 30 min" are equal. Returns false unless
 * the result is a whole number of `unit`, except that a size in a larger unit is rounded. */
bool quantity_read(const char *text, const char *unit, int64_t *out);
/* Returns true if the name is a unit of time or size. */
bool quantity_is_unit(const char *name);
/* Parses a duration. The unit is required. */
bool duration_read(const char *text, int64_t *ms);

#define INSTANT_EXAMPLES "yesterday, -2h, +2h, 2026-11-22 or 2026-11-22T19:30+01:00"

enum {
    INSTANT_LOCAL = 1, /* A time without a zone is local time (default: UTC). */
    INSTANT_AHEAD = 2, /* A duration without a sign points to the future (default: the past). */
};

struct instant {
    bool is_valid;
    int64_t ms;       /* milliseconds since 1970 */
    bool is_day;      /* Only a date was given; ms is the start of that day. */
    bool lacks_zone;  /* No time zone was given, so the default was used. */
    bool is_storable; /* The text means the same on any day, and to every release. */
    /* The text has the form "6M", which is parsed as minutes but may have been meant as months.
     * Commands that delete data must reject it. */
    bool may_mean_months;
};
struct instant instant_read(const char *typed, int64_t now_ms, unsigned assumed);
