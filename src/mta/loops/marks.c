/* SPDX-License-Identifier: Apache-2.0 */
/* Stores the marks of loop detection, and builds counters from them (marks.h). */
#include "mta/loops/marks.h"

#include "base/units.h"
#include "mta/work/lookups.h"

enum { PERIOD_MS = 10 * MINUTE_MS };

struct mta_mark mta_mark_of(struct mta_work *w, const char *word, struct slice subject,
                            const char *first, const char *second)
{
    const struct slice parts[] = {slice_str(word), subject, slice_str(first), slice_str(second)};
    struct mta_mark mark = {.memory_ms = DAY_MS};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), mark.key))
        w->error = X4_ENOMEM;
    return mark;
}

bool mta_mark_is_set(struct mta_work *w, struct mta_mark mark)
{
    return mta_lookup_mark(mta_work_lookups(w), mark.key);
}

void mta_mark_set(struct mta_work *w, struct mta_mark mark)
{
    mta_lookups_use(mta_work_lookups(w), mark.key, MTA_DIGEST_PUT,
                    mta_wall(w->mta) + mark.memory_ms);
}

static struct mta_mark nth(struct mta_mark counter, unsigned n)
{
    counter.key[0] = (uint8_t)n;
    return counter;
}

/* The marks are set in order, so the first free one is found by a binary search. Most counters are
 * 0. For the others all marks are looked up first, so that one fetch gets them; otherwise the
 * decision would have to be repeated for each step of the search. */
static unsigned value_of(struct mta_work *w, struct mta_mark counter, unsigned limit)
{
    unsigned low = 0, high = limit;

    for (unsigned n = limit && mta_mark_is_set(w, nth(counter, 0)) ? 1 : limit; n < limit; n++)
        (void)mta_mark_is_set(w, nth(counter, n));
    while (low < high) {
        const unsigned n = low ? (low + high) / 2 : 0;

        if (mta_mark_is_set(w, nth(counter, n)))
            low = n + 1;
        else
            high = n;
    }
    return low;
}

bool mta_mark_count(struct mta_work *w, struct mta_mark counter, unsigned limit)
{
    const unsigned value = value_of(w, counter, limit);

    if (value < limit)
        mta_mark_set(w, nth(counter, value));
    return value < limit;
}

bool mta_mark_count_slowly(struct mta_work *w, struct mta_mark counter, unsigned limit)
{
    const unsigned value = value_of(w, counter, limit);

    if (value == limit)
        return false;
    for (unsigned n = 0; n <= value; n++)
        mta_mark_set(w, nth(counter, n));
    return true;
}

static struct mta_mark in_period(struct mta_mark counter, int64_t period)
{
    for (size_t i = 0; i < sizeof(period); i++)
        counter.key[1 + i] ^= (uint8_t)(period >> 8 * i);
    return counter;
}

bool mta_mark_count_recent(struct mta_work *w, struct mta_mark counter, unsigned limit)
{
    const int64_t period = mta_wall(w->mta) / PERIOD_MS;

    return mta_mark_count(w, in_period(counter, period),
                          limit - value_of(w, in_period(counter, period - 1), limit));
}
