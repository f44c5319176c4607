/* SPDX-License-Identifier: Apache-2.0 */
/* Reads numbers with units, and times. */
#include "base/quantity.h"

#include "base/scan.h"
#include "base/units.h"
#include "base/words.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#define YEAR_10000_MS INT64_C(253402300800000)

enum kind { TIME = 1, SIZE = 2 };

static const struct unit {
    const char *names;
    enum kind kind;
    int64_t factor;
} units[] = {
    {"ms", TIME, 1},
    {"s|sec|second|seconds", TIME, SECOND_MS},
    {"m|min|minute|minutes", TIME, MINUTE_MS},
    {"h|hour|hours", TIME, HOUR_MS},
    {"d|day|days", TIME, DAY_MS},
    {"w|week|weeks", TIME, INT64_C(7) * DAY_MS},
    {"B|octets|bytes", SIZE, 1},
    {"K|KB|KiB", SIZE, KIB},
    {"M|MB|MiB", SIZE, MIB},
    {"G|GB|GiB", SIZE, INT64_C(1024) * MIB},
};

/* Case does not count, so only the kind tells minutes from mebibytes. */
static const struct unit *find_unit(const char *name, size_t len, unsigned kinds)
{
    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
        if (units[i].kind & kinds && words_find(units[i].names, slice_make(name, len)) >= 0)
            return &units[i];
    }
    return NULL;
}

bool quantity_is_unit(const char *name)
{
    return find_unit(name, strlen(name), TIME | SIZE) != NULL;
}

/* Returns what follows the number and its blanks, or NULL. */
static const char *read_number(const char *text, int64_t *number)
{
    char *end;

    errno = 0;
    *number = strtoll(text, &end, 10);
    return errno || !ascii_is_digit((uint8_t)text[*text == '-']) ? NULL : end + strspn(end, " ");
}

/* Adds up numbers with units, in milliseconds or octets. They may have two decimals, but not
 * three, because 1.000 is a thousand in many countries. */
static bool read_sum(const char *text, enum kind kind, int64_t *sum)
{
    int64_t part;

    *sum = 0;
    while (*text != '-' && (text = read_number(text, &part)) != NULL) {
        const struct unit *unit;
        int64_t scale = 1;
        size_t len;

        if (*text == '.' && text[-1] != ' ' && ascii_is_digit((uint8_t)text[1])) {
            for (text++; ascii_is_digit((uint8_t)*text) && part < INT32_MAX && scale < 100;
                 scale *= 10)
                part = part * 10 + (*text++ - '0');
            text += strspn(text, " ");
        }
        len = strcspn(text, " " SCAN_DIGITS);
        unit = find_unit(text, len, kind);
        if (!unit || part > (INT64_MAX - *sum) / unit->factor || part * unit->factor % scale != 0)
            return false;
        *sum += part * unit->factor / scale;
        if (!text[len])
            return true;
        text += len + strspn(text + len, " ");
    }
    return false;
}

bool quantity_read(const char *text, const char *unit, int64_t *out)
{
    const struct unit *own = find_unit(unit, strcspn(unit, "/"), TIME | SIZE);
    const char *rest = read_number(text, out);

    if (rest && (!*rest || scan_is(slice_str(rest), unit)))
        return true;
    if (!own || !read_sum(text, own->kind, out) || *out % own->factor != 0)
        return false;
    *out /= own->factor;
    return true;
}

bool duration_read(const char *text, int64_t *ms)
{
    return read_sum(text, TIME, ms);
}

/* ---- times ----------------------------------------------------------------------------------- */

/* If the text begins with this form of strptime(), this moves *text behind it. */
static bool take(const char **text, const char *form, struct tm *tm)
{
    struct tm read = *tm;
    const char *rest = strptime(*text, form, &read);

    if (rest) {
        *text = rest;
        *tm = read;
    }
    return rest != NULL;
}

/* Takes a date, or a word for a day. The days around today are not always 24 hours away. */
static bool take_day(const char **text, time_t now, bool is_local, struct tm *tm)
{
    const size_t len = strcspn(*text, " ");
    const int word = words_find("yesterday|today|tomorrow", slice_make(*text, len));

    if (word < 0 || !(is_local ? localtime_r : gmtime_r)(&now, tm))
        return take(text, "%F", tm);
    *text += len;
    *tm = (struct tm){
        .tm_year = tm->tm_year, .tm_mon = tm->tm_mon, .tm_mday = tm->tm_mday + word - 1};
    return timegm(tm) != -1;
}

static struct instant read_calendar(const char *text, int64_t now_ms, bool is_local)
{
    struct instant at = {.is_storable = !ascii_is_alpha((uint8_t)*text) && !strpbrk(text, ".U")};
    struct tm tm = {0}, zone = {0};
    int day;

    if (!take_day(&text, now_ms / SECOND_MS, is_local, &tm))
        return at;
    at.is_day = !take(&text, "T%R", &tm) && !take(&text, " %R", &tm);
    if (!at.is_day && take(&text, ":%S", &tm) && *text == '.') {
        for (int64_t worth = SECOND_MS / 10; ascii_is_digit((uint8_t) * ++text); worth /= 10)
            at.ms += (*text - '0') * worth;
    }
    at.lacks_zone = !take(&text, " UTC", &zone) && !take(&text, at.is_day ? "Z" : "%z", &zone);
    at.is_storable &= !at.is_day || at.lacks_zone;
    day = tm.tm_mday;
    tm.tm_isdst = -1;
    at.ms += ((int64_t)(is_local && at.lacks_zone ? mktime(&tm) : timegm(&tm)) - zone.tm_gmtoff) *
             SECOND_MS;
    at.is_valid = !*text && tm.tm_mday == day; /* 30 February has become a day of March. */
    return at.is_valid ? at : (struct instant){.is_valid = false};
}

struct instant instant_read(const char *text, int64_t now_ms, unsigned assumed)
{
    const bool has_sign = *text == '+' || *text == '-';
    const bool is_ahead = has_sign ? *text == '+' : (assumed & INSTANT_AHEAD) != 0;
    const char *rest = has_sign ? text + 1 + strspn(text + 1, " ") : text;
    int64_t span = 0;

    if (!scan_is(slice_str(text), "now") && !duration_read(rest, &span))
        return read_calendar(text, now_ms, assumed & INSTANT_LOCAL);
    if (is_ahead && span >= YEAR_10000_MS - now_ms)
        return (struct instant){.is_valid = false};
    return (struct instant){.is_valid = true,
                            .ms = is_ahead        ? now_ms + span
                                  : span < now_ms ? now_ms - span
                                                  : 0,
                            .may_mean_months =
                                scan_is(slice_str(rest + strspn(rest, " " SCAN_DIGITS)), "m")};
}
