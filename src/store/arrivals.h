/* SPDX-License-Identifier: Apache-2.0 */
/* Scans the tracking records with which a message's history begins. Each can come with the text of
 * the message's other records, so that a search can rule the message out without a further read. */
#pragma once

#include "store/store.h"

#define SQL_IS_ARRIVAL "action IN ('transfer-in', 'submitted', 'refused', 'report-made')"

/* An arrival comes with fewer other records than this, because a message with many recipients can
 * have hundreds of both. A shared store sends many arrivals at once, so its limit is lower. */
enum { STORE_OTHERS_LIMIT = 1024, STORE_SHARED_OTHERS_LIMIT = 32 };

struct store_arrival {
    struct store_track record;
    /* One line with the action and the detail for each other record with the same store_local_id(),
     * in any order. A line begins with "?" if its MTS identifier differs, because it may be about
     * another message. */
    struct slice others;
    bool has_all_others; /* false if they were not requested, or exceed the limits */
};

typedef bool store_arrival_fn(void *ctx, const struct store_arrival *arrival);
/* Newest first, for numbers less than before. */
int store_scan_arrivals(struct store *store, int64_t before, bool with_others,
                        store_arrival_fn *each, void *ctx);
