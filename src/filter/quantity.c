/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the values of a filter that are not texts, as people type them: numbers, sizes such as 5M,
 * durations such as 10m, and instants such as -2h, yesterday or 2026-12-01. */
#include "base/ascii.h"
#include "base/words.h"
#include "filter/term.h"

#include <stdlib.h>
#include <time.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, DAY = 24 * HOUR };

struct unit {
    const char *names;
    int64_t factor;
};

static const struct unit none[] = {{NULL, 0}};
static const struct unit sizes[] = {
    {"b", 1}, {"k|kb|kib", 1 << 10}, {"m|mb|mib", 1 << 20}, {"g|gb|gib", 1 << 30}, {NULL, 0}};
static const struct unit durations[] = {{"s", SECOND}, {"m|min", MINUTE},       {"h", HOUR},
                                        {"d", DAY},    {"w", INT64_C(7) * DAY}, {NULL, 0}};

/* A duration needs its unit: nobody knows whether 10 means seconds or minutes. */
static bool read_scaled(const char *text, const struct unit *units, int64_t *out)
{
    char *end;

    if (!ascii_is_digit((uint8_t)*text))
        return false;
    *out = strtoll(text, &end, 10);
    if (!*end)
        return units != durations && *out < INT64_MAX;
    while (units->names && words_index(units->names, end) < 0)
        units++;
    return units->names && !__builtin_mul_overflow(*out, units->factor, out);
}

bool filter_read_date(const char *text, bool is_local, int64_t *out)
{
    static const char *const forms[] = {"%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M",
                                        "%Y-%m-%d %H:%M", "%Y-%m-%d"};

    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        struct tm tm = {.tm_isdst = -1};
        const char *end = strptime(text, forms[i], &tm);
        const int day = tm.tm_mday;

        if (end && (!*end || strcmp(end, "Z") == 0)) {
            *out = (int64_t)(is_local && !*end ? mktime(&tm) : timegm(&tm)) * SECOND;
            return tm.tm_mday == day; /* timegm() turns 30 February into 2 March */
        }
    }
    return false;
}

static bool read_instant(const char *text, int64_t now_ms, int64_t *out)
{
    const int64_t days_ago = words_index("today|yesterday", text);
    int64_t ago;

    if (days_ago >= 0)
        *out = now_ms - now_ms % DAY - days_ago * DAY;
    else if (read_scaled(text + (*text == '-'), durations, &ago))
        *out = now_ms - ago;
    else
        return filter_read_date(text, false, out);
    return true;
}

bool filter_read_quantity(enum filter_type type, const char *text, int64_t now_ms, int64_t *out)
{
    switch (type) {
    case FILTER_NUMBER: return read_scaled(text, none, out);
    case FILTER_SIZE: return read_scaled(text, sizes, out);
    case FILTER_DURATION: return read_scaled(text, durations, out);
    default: return read_instant(text, now_ms, out);
    }
}
