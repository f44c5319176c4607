/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of some mailboxes, counted in as many fetches as they need. */
#pragma once

#include "store/batch.h"

enum { TALLIES_MAX = 64, TALLIES_ENTRIES_AT_ONCE = 8 * STORE_TALLY_STEP };

/* Begin with zeros. */
struct tallies {
    struct slice mailbox[TALLIES_MAX];
    struct store_tally tally[TALLIES_MAX];
    size_t count;
    size_t complete; /* the first so many */
};

static inline void tallies_add(struct tallies *t, struct slice mailbox)
{
    t->mailbox[t->count++] = mailbox;
}

/* On a reading thread. */
static inline int tallies_count_on(struct tallies *t, struct store *reader)
{
    const struct store_tallies_wanted rest = {t->mailbox + t->complete, t->tally + t->complete,
                                              t->count - t->complete, TALLIES_ENTRIES_AT_ONCE};
    const int error = store_tally_mailboxes(reader, &rest);

    while (t->complete < t->count && t->tally[t->complete].complete)
        t->complete++;
    return error;
}
