/* SPDX-License-Identifier: Apache-2.0 */
/* The priorities and the filing time of ATS messages. */
#include "ipm/types/ats.h"

#include "base/scan.h"
#include "base/units.h"
#include "mts/time.h"

enum { DAY_IN_UTCTIME = 4, DAYS_BETWEEN_31STS = 62 };

const struct ats_priority_row ats_priorities[ATS_SS + 1] = {
    [ATS_NONE] = {"", "", MTS_NORMAL, -1, 0},
    [ATS_KK] = {"KK", "administrative", MTS_NON_URGENT, 14, 53},
    [ATS_GG] = {"GG", "weather, regularity or NOTAM", MTS_NON_URGENT, 28, 53},
    [ATS_FF] = {"FF", "flight safety", MTS_NORMAL, 57, 53},
    [ATS_DD] = {"DD", "urgency", MTS_NORMAL, 71, 53},
    [ATS_SS] = {"SS", "distress", MTS_URGENT, 107, 48},
};

/* 1.3.27.8.0.0 */
const struct slice ats_precedence_policy = {(const uint8_t *)"\x2b\x1b\x08\x00\x00", 5};

enum ats_priority ats_priority_find(struct slice indicator)
{
    enum ats_priority p = ATS_SS;

    while (p && !slice_eq_nocase(indicator, slice_str(ats_priorities[p].indicator)))
        p--;
    return p;
}

static int64_t two_digits(struct slice text, size_t at)
{
    return (text.p[at] - '0') * 10 + text.p[at + 1] - '0';
}

bool ats_is_filing_time(struct slice text)
{
    if (text.len != ATS_TIME || !scan_all(text, ascii_is_digit))
        return false;
    /* Annex 10 calls the end of a day 2400. */
    return two_digits(text, 0) >= 1 && two_digits(text, 0) <= 31 && two_digits(text, 4) < 60 &&
           two_digits(text, 2) * 100 + two_digits(text, 4) <= 2400;
}

void ats_file_at(struct ats *ats, int64_t ms)
{
    char utctime[MTS_UTCTIME_LEN + 1];

    mts_utctime_print(ms, utctime);
    memcpy(ats->filing_time, &utctime[DAY_IN_UTCTIME], ATS_TIME);
    ats->filing_time[ATS_TIME] = '\0';
    ats->filed_ms = ms;
}

int64_t ats_filing_moment(struct slice filing_time, int64_t now_ms)
{
    const int64_t in_day =
        two_digits(filing_time, 2) * HOUR_MS + two_digits(filing_time, 4) * MINUTE_MS;
    int64_t midnight = (now_ms + DAY_MS / 2 - in_day) / DAY_MS * DAY_MS;

    for (int n = 0; n < DAYS_BETWEEN_31STS; n++, midnight -= DAY_MS) {
        struct ats day;

        ats_file_at(&day, midnight);
        if (memcmp(day.filing_time, filing_time.p, 2) == 0)
            break;
    }
    return midnight + in_day;
}
