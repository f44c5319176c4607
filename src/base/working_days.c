/* SPDX-License-Identifier: Apache-2.0 */
/* Parses days of the week, and computes deadlines that skip the days off (working_days.h). */
#include "base/working_days.h"

#include "base/slice.h"
#include "base/units.h"

#include <assert.h>
#include <string.h>
#include <time.h>

enum { DAYS = 7, ALL_DAYS = (1 << DAYS) - 1, NAME_LEN = 3 };

static const char *const day_names[DAYS] = {"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

/* Reads the name of a day: 0..6, or -1. */
static int take_day(const char **text)
{
    for (int i = 0; i < DAYS; i++) {
        if (slice_starts_with_nocase(slice_str(*text), slice_make(day_names[i], NAME_LEN))) {
            *text += NAME_LEN;
            return i;
        }
    }
    return -1;
}

bool weekdays_take_range(const char **text, unsigned *first, unsigned *count)
{
    static const char daily[] = "daily";
    int from, to;

    if (strncasecmp(*text, daily, sizeof(daily) - 1) == 0) {
        *text += sizeof(daily) - 1;
        *first = 0;
        *count = DAYS;
        return true;
    }
    from = to = take_day(text);
    if (from >= 0 && **text == '-') {
        ++*text;
        to = take_day(text);
    }
    if (from < 0 || to < 0)
        return false;
    *first = (unsigned)from;
    *count = (unsigned)(to - from + DAYS) % DAYS + 1;
    return true;
}

bool working_days_parse(const char *text, struct working_days *out)
{
    unsigned days_off = ALL_DAYS;

    *out = (struct working_days){.days_off = 0};
    if (!text)
        return true;
    for (;;) {
        unsigned first, count;

        text += strspn(text, " ");
        if (!weekdays_take_range(&text, &first, &count))
            return false;
        for (unsigned i = 0; i < count; i++)
            days_off &= ~(1u << (first + i) % DAYS);
        text += strspn(text, " ");
        if (*text != ',')
            break;
        text++;
    }
    if (*text != '\0')
        return false;
    out->days_off = (uint8_t)days_off;
    return true;
}

static struct tm local_time(int64_t seconds)
{
    struct tm tm = {.tm_sec = 0};

    localtime_r(&(time_t){seconds}, &tm);
    return tm;
}

/* Returns the first second of the next day. Daylight saving time makes a day shorter or longer, and
 * in some zones it skips midnight itself. */
static int64_t next_day(int64_t seconds, const struct tm *today)
{
    const int elapsed = today->tm_hour * HOUR_S + today->tm_min * MINUTE_S + today->tm_sec;
    const int64_t usual = seconds + (elapsed < DAY_S ? DAY_S - elapsed : 1); /* a leap second */
    const int64_t shifted = usual + today->tm_gmtoff - local_time(usual).tm_gmtoff;
    const bool is_tomorrow = shifted > seconds && local_time(shifted).tm_wday != today->tm_wday;

    return is_tomorrow ? shifted : usual;
}

int64_t working_days_deadline(struct working_days days, int64_t from_ms, int64_t limit_ms)
{
    /* A damaged record may contain a time that has no date. */
    const bool has_date = from_ms >= 0 && from_ms / SECOND_MS <= UINT32_MAX;

    assert(days.days_off < ALL_DAYS);
    if (!days.days_off || limit_ms < 0 || !has_date)
        return from_ms + limit_ms;
    for (;;) {
        const struct tm today = local_time(from_ms / SECOND_MS);
        const int64_t tomorrow_ms = next_day(from_ms / SECOND_MS, &today) * SECOND_MS;
        const bool is_day_off = days.days_off & 1u << (today.tm_wday + DAYS - 1) % DAYS;
        const int64_t working_ms = is_day_off ? 0 : tomorrow_ms - from_ms;

        if (limit_ms < working_ms)
            return from_ms + limit_ms;
        limit_ms -= working_ms;
        from_ms = tomorrow_ms;
    }
}
