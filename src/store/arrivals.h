/* SPDX-License-Identifier: Apache-2.0 */
/* Scans the tracking records with which a message's history begins. Each can come with the text of
 * the message's other records, so that a search can rule the message out without a further read. */
#pragma once

#include "store/store.h"

/* For the engines' statements. The limits keep a row small if a message has many recipients. */
#define SQL_IS_ARRIVAL   "action IN ('transfer-in', 'submitted', 'refused', 'report-made')"
#define SQL_OTHER_RECORD "CASE mts_id WHEN a.mts_id THEN action ELSE '?' || action END || detail"
#define SQL_OTHERS_COUNT "32"
#define SQL_OTHERS_BYTES "8192" /* only for PostgreSQL, whose pages hold many rows */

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
