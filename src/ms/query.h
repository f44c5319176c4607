/* SPDX-License-Identifier: Apache-2.0 */
/* A selector in the form in which a store works with it. Its range, and as much of its filter as
 * possible, become bounds that an index can find. The rest is tested entry by entry. */
#pragma once

#include "ms/entry.h"
#include "ms/refusal.h"

enum { MS_FILTER_DEPTH = 16, MS_FILTER_ITEMS = 256 };

struct ms_condition;

struct ms_query {
    int64_t first, last;        /* numbers; both ends are included */
    int64_t since_ms, until_ms; /* creation times, likewise */
    unsigned statuses;          /* the bit 1 << status for each that can match */
    bool with_children;
    const struct ms_condition *condition; /* NULL: all entries within the bounds match */
    int64_t limit;                        /* MS_UB_MESSAGES if there is none */
};

/* Selects all main entries. */
struct ms_query ms_query_all(void);
struct ms_query ms_query_of(struct ms_check *check, const struct ms_selector *selector);

/* NULL: the filter is absent, or is refused. */
const struct ms_condition *ms_condition_of(struct ms_check *check, const struct ms_filter *filter);
/* condition may be NULL. If that takes too much work, the entry gets the error X4_ELIMIT. */
bool ms_condition_holds(const struct ms_condition *condition, struct ms_entry *entry);
