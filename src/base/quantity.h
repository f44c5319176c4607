/* SPDX-License-Identifier: Apache-2.0 */
/* The one reader of the durations and times that people type, in options, filters,
 * parameters and attributes, and of sizes with units. TIMES in x400ctl(1) lists the spellings.
 * Places differ only in what they assume where a text leaves out its unit, zone or sign. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Reads a number of a unit such as "s", "KiB" or "s/KiB", alone or with any units of that kind:
 * 5400, 90m and "1 h 30 min" are the same. False: it is no whole number of the unit. */
bool quantity_read(const char *text, const char *unit, int64_t *out);
/* Is it a unit of time or of size? */
bool quantity_is_unit(const char *name);
/* Reads a duration that must name its unit. */
bool duration_read(const char *text, int64_t *ms);

#define INSTANT_EXAMPLES "yesterday, -2h, +2h, 2026-11-22 or 2026-11-22T19:30+01:00"

enum {
    INSTANT_LOCAL = 1, /* A time without a zone is local; otherwise it is UTC. */
    INSTANT_AHEAD = 2, /* A duration without a sign is ahead of now; otherwise it is ago. */
};

struct instant {
    bool is_valid;
    int64_t ms;           /* since 1970 */
    bool is_day;          /* A whole day was named, and ms is its beginning. */
    bool lacks_zone;      /* It depends on the zone that was assumed. */
    bool is_storable;     /* The text means the same on any day, and to every release. */
    bool may_mean_months; /* as "6M" does, although it is minutes. Who deletes must refuse it. */
};
struct instant instant_read(const char *text, int64_t now_ms, unsigned assumed);
