/* SPDX-License-Identifier: Apache-2.0 */
/* The retries of a transfer that come before its interval, and do not count. */
#pragma once

#include "mta/queue/queue.h"

/* 0: the item has had its early retries, or gets none. Of the refusals of a distress message only
 * one in each interval counts, or it would use up any limit within seconds. */
static inline int64_t mta_early_retry_ms(struct mta_item *item, const struct mta_failed *f)
{
    static const int64_t delays_ms[] = {5000, 25000};

    if (item->is_distress) {
        if (!f->refused && !f->dropped)
            return MTA_DISTRESS_RETRY_MS;
        if ((int64_t)++item->early_retries * MTA_DISTRESS_RETRY_MS >= f->delay_ms)
            item->early_retries = 0;
        return item->early_retries ? MTA_DISTRESS_RETRY_MS : 0;
    }
    if (!f->early || f->uncounted || item->early_retries >= sizeof(delays_ms) / sizeof(*delays_ms))
        return 0;
    return delays_ms[item->early_retries++];
}
