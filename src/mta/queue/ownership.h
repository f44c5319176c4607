/* SPDX-License-Identifier: Apache-2.0 */
/* Whose a queue is, on a shared store. All zeros: it is ours, as on a store of our own. */
#pragma once

#include "store/shared.h"

struct mta;

/*   AWAY -- a look says that it is ours --> LOADING -- last page --> OURS
 *    ^  \-- we take it --> MOVING <-- we give it away ---------------/
 *    \---- the commit has ended --/                                    */
enum mta_holding { MTA_OURS, MTA_LOADING, MTA_MOVING, MTA_AWAY };

struct mta_ownership {
    struct mta *mta; /* NULL: the store is not shared */
    enum mta_holding holding;

    /* its row, as last seen */
    int64_t row; /* the id; 0: it has none */
    int64_t home, moves;
    int activation; /* negative: not told */
    size_t length;
    uint64_t poll;           /* number of the last look that had the row */
    bool needs_row;          /* it has items */
    int64_t held_at;         /* moves when we had it last */
    int64_t known_profile;   /* mta_profile_pack() of what the other nodes know */
    int64_t row_profile;     /* the same of the row, */
    uint64_t row_hash;       /* when its JSON had this hash */
    bool is_profile_unsaved; /* the peer has shown us something that the row has yet to have */

    /* at its home */
    bool reading;     /* its items, page by page */
    bool reads_again; /* afterwards */
    struct store_place read_to;
    int64_t read_at;        /* monotonic: not before, as the last page had an error; else 0 */
    int64_t doubt_until_ms; /* what arrived up to then, an earlier home may have sent */
    size_t undeleted;       /* items that were sent, and are still in the store */
    size_t ceiling;         /* items that the audit may find */
    int64_t last_used;      /* monotonic: when it had a connector or items */
    bool leaving;
    int64_t successor; /* 0: nobody */
};

static inline bool mta_ownership_is_ours(const struct mta_ownership *t)
{
    return t->holding == MTA_OURS || t->holding == MTA_LOADING;
}

static inline struct mta_ownership mta_ownership_unknown(struct mta *mta)
{
    return (struct mta_ownership){.mta = mta, .holding = MTA_AWAY, .activation = -1};
}
