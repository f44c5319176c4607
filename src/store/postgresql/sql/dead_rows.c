/* SPDX-License-Identifier: Apache-2.0 */
/* Decides how far back a search begins in a table that is emptied in the order of its ids. Mostly
 * it goes back only a little, to skip the dead rows that the server has not removed yet. Sometimes
 * it goes further, and seldom to the start, to find rows that were committed late (dead_rows.h). */
#include "store/postgresql/sql/dead_rows.h"

enum { NEAR_IDS = 128, FAR_IDS = 8192, FAR_MS = 1000, WHOLE_MS = 5 * 60 * 1000 };

int64_t pg_lookback(struct pg_lookback *lookback, int64_t now_ms)
{
    if (now_ms < lookback->far_ms)
        return NEAR_IDS;
    lookback->far_ms = now_ms + FAR_MS;
    if (now_ms < lookback->whole_ms)
        return FAR_IDS;
    lookback->whole_ms = now_ms + WHOLE_MS;
    return INT64_MAX;
}
