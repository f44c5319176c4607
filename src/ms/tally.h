/* SPDX-License-Identifier: Apache-2.0 */
/* Counts entries and the values of their attributes, for the result of summarize. */
#pragma once

#include "ms/entry.h"

struct ms_tally_column;

/* The caller fills in the first two members of a struct of zeros. */
struct ms_tally {
    const struct ms_wanted *wanted;
    struct arena *arena;
    int64_t count;
    struct ms_span span;
    struct ms_tally_column *columns; /* one for each wanted attribute */
};

/* Counts an entry, which stands for `count` alike ones with numbers from its own up to highest.
 * Nothing is counted if the entry fails. X4_ELIMIT: there are too many different values. */
int ms_tally_add(struct ms_tally *tally, struct ms_entry *entry, int64_t count, int64_t highest);
/* Appends the SummarizeResult. next is 0 if no entry was left out. */
int ms_tally_put(const struct ms_tally *tally, int64_t next, struct buf *out);
