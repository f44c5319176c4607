/* SPDX-License-Identifier: Apache-2.0 */
/* UTCTime (rules of section 11). */
#include "mts/time.h"

#include "base/cursor.h"
#include "base/scan.h"
#include "base/units.h"

#include <string.h>
#include <time.h>

enum {
    TM_BASE_YEAR = 1900,
    CENTURY_YEARS_AHEAD = 40, /* R11.5 */
};

/* Any 64-bit number of milliseconds has a year that fits into struct tm. */
static struct tm calendar_of(int64_t ms)
{
    const time_t seconds = ms / SECOND_MS - (ms % SECOND_MS < 0 ? 1 : 0);
    struct tm tm = {0};

    (void)gmtime_r(&seconds, &tm);
    return tm;
}

/* ---- reading --------------------------------------------------------------------------------- */

static int two_digits(struct cursor *c)
{
    unsigned tens = cursor_u8(c);
    unsigned ones = cursor_u8(c);

    if (c->error || !ascii_is_digit((uint8_t)tens) || !ascii_is_digit((uint8_t)ones)) {
        cursor_fail(c, X4_ESYNTAX);
        return 0;
    }
    return (int)((tens - '0') * 10 + (ones - '0'));
}

static unsigned peek(const struct cursor *c)
{
    return cursor_left(c) ? c->in.p[c->pos] : 0;
}

static int read_seconds(struct cursor *c)
{
    int second = 0;

    if (ascii_is_digit((uint8_t)peek(c)))
        second = two_digits(c);
    if (peek(c) == '.' || peek(c) == ',') {
        do
            c->pos++;
        while (ascii_is_digit((uint8_t)peek(c)));
    }
    return second == 60 ? 59 : second; /* a leap second */
}

/* Minutes to be taken off to get UTC (R11.4). */
static int read_zone(struct cursor *c)
{
    unsigned sign = peek(c);
    int hours, minutes;

    if (cursor_left(c) == 0)
        return 0;
    c->pos++;
    if (sign == 'Z' || sign == 'z')
        return 0;
    hours = two_digits(c);
    minutes = two_digits(c);
    if ((sign != '+' && sign != '-' && sign != ' ') || hours > 23 || minutes > 59)
        cursor_fail(c, X4_ESYNTAX);
    return (hours * 60 + minutes) * (sign == '-' ? -1 : 1);
}

/* Reads two digits as the year from 59 before to 40 after now (R11.5), or reads four digits. */
static int read_year(struct cursor *c, bool has_century, int64_t now_ms)
{
    const int last = calendar_of(now_ms).tm_year + TM_BASE_YEAR + CENTURY_YEARS_AHEAD;
    int year = two_digits(c);

    if (!has_century) {
        year += last / 100 * 100;
        return year > last ? year - 100 : year;
    }
    year = year * 100 + two_digits(c);
    /* Old programs put "19" before any two digits. Believing that would expire their mail at
     * once. */
    if (year <= last - 100 || year >= last + 100)
        cursor_fail(c, X4_ESYNTAX);
    return year;
}

/* timegm() carries a field that is out of range into the next one, as in 30 February. */
static bool was_normalised(const struct tm *given, const struct tm *result)
{
    return given->tm_mon != result->tm_mon || given->tm_mday != result->tm_mday ||
           given->tm_hour != result->tm_hour || given->tm_min != result->tm_min;
}

bool mts_utctime_has_century(struct slice text)
{
    return scan_span(text, SCAN_DIGITS) == strlen("YYYYMMDDhhmmss");
}

int mts_utctime_parse(struct slice text, int64_t now_ms, int64_t *out)
{
    struct cursor c = cursor_make(text);
    struct tm given = {0}, result;
    time_t seconds;
    int offset;

    *out = MTS_NO_TIME;
    given.tm_year = read_year(&c, mts_utctime_has_century(text), now_ms) - TM_BASE_YEAR;
    given.tm_mon = two_digits(&c) - 1;
    given.tm_mday = two_digits(&c);
    given.tm_hour = two_digits(&c);
    given.tm_min = two_digits(&c);
    given.tm_sec = read_seconds(&c);
    offset = read_zone(&c);
    result = given;
    seconds = timegm(&result);
    if (c.error || cursor_left(&c) != 0 || was_normalised(&given, &result))
        return X4_ESYNTAX;
    *out = (int64_t)seconds * SECOND_MS - (int64_t)offset * MINUTE_MS;
    return X4_OK;
}

/* ---- writing --------------------------------------------------------------------------------- */

static char *put_two(char *to, int v)
{
    *to++ = (char)('0' + v / 10 % 10);
    *to++ = (char)('0' + v % 10);
    return to;
}

struct slice mts_utctime_print(int64_t ms, char text[MTS_UTCTIME_LEN + 1])
{
    const struct tm tm = calendar_of(ms);
    char *to = put_two(text, (tm.tm_year % 100 + 100) % 100);

    to = put_two(to, tm.tm_mon + 1);
    to = put_two(to, tm.tm_mday);
    to = put_two(to, tm.tm_hour);
    to = put_two(to, tm.tm_min);
    to = put_two(to, tm.tm_sec);
    *to++ = 'Z';
    *to = '\0';
    return slice_make(text, MTS_UTCTIME_LEN);
}

void mts_time_print_iso(int64_t ms, char text[24])
{
    const struct tm tm = calendar_of(ms);

    if (!strftime(text, 24, "%F %TZ", &tm))
        *text = '\0';
}

void mts_utctime_explain(struct slice text, int64_t now_ms, struct buf *out)
{
    char iso[24];
    int64_t ms;

    if (mts_utctime_parse(text, now_ms, &ms))
        return;
    mts_time_print_iso(ms, iso);
    buf_printf(out, " (%s)", iso);
}
