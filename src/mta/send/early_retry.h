/* SPDX-License-Identifier: Apache-2.0 */
/* Early retries of a failed transfer. They happen before the retry interval has passed, and do not
 * count as attempts. */
#pragma once

#include "base/units.h"
#include "mta/queue/queue.h"

/* Returns the delay until the next early retry, or 0 if the item has no early retries left. For a
 * distress message, only one rejection per retry interval counts as an attempt; otherwise any limit
 * would be exhausted within seconds. An item in a sequence keeps others waiting, so its delay
 * starts at a second, and doubles until it reaches the interval. */
static inline int64_t mta_early_retry_ms(struct mta_item *item, const struct mta_failed *failure)
{
    enum { DOUBLINGS_MAX = 16 };
    static const int64_t delays_ms[] = {5000, 25000};

    if (item->is_distress) {
        if (!failure->refused && !failure->dropped)
            return MTA_DISTRESS_RETRY_MS;
        item->early_retries++;
        if ((int64_t)item->early_retries * MTA_DISTRESS_RETRY_MS >= failure->delay_ms)
            item->early_retries = 0;
        return item->early_retries ? MTA_DISTRESS_RETRY_MS : 0;
    }
    if (item->sequence && !failure->uncounted && item->early_retries < DOUBLINGS_MAX) {
        const int64_t delay_ms = (int64_t)SECOND_MS << item->early_retries;

        if (delay_ms >= failure->delay_ms)
            return 0;
        item->early_retries++;
        return delay_ms;
    }
    if (!failure->early || failure->uncounted ||
        item->early_retries >= sizeof(delays_ms) / sizeof(*delays_ms))
        return 0;
    return delays_ms[item->early_retries++];
}
