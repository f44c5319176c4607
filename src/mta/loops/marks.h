/* SPDX-License-Identifier: Apache-2.0 */
/* Marks and counters in the store's table of digests, which outlast a restart and are valid for all
 * nodes. A counter is a series of marks. Two transactions may set the same mark, so a counter may
 * miss an event; a loop then lasts one round longer. */
#pragma once

#include "mta/work/work.h"

struct mta_mark {
    uint8_t key[MTA_DIGEST];
    int64_t memory_ms;
};

/* Returns a mark that is remembered for one day. The word names its kind, and goes into stored
 * digests. first and second may be NULL. */
struct mta_mark mta_mark_of(struct mta_work *work, const char *word, struct slice subject,
                            const char *first, const char *second);
/* Marks that this transaction has set do not count. */
bool mta_mark_is_set(struct mta_work *work, struct mta_mark mark);
void mta_mark_set(struct mta_work *work, struct mta_mark mark);

/* Increments a counter, or returns false if it has reached the limit, which is at most 256. */
bool mta_mark_count(struct mta_work *work, struct mta_mark counter, unsigned limit);
/* The same for a counter that is remembered from its last increment instead of its first. */
bool mta_mark_count_slowly(struct mta_work *work, struct mta_mark counter, unsigned limit);
/* The same for a counter that covers only the current 10-minute period and the previous one. */
bool mta_mark_count_recent(struct mta_work *work, struct mta_mark counter, unsigned limit);
