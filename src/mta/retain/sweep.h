/* SPDX-License-Identifier: Apache-2.0 */
/* A sweep goes through a system mailbox, such as the archive (retain.h), in the background. It
 * fetches the entries in portions, oldest first, and asks a callback whether to keep or remove
 * each. In a cluster only one node sweeps, the one that does the upkeep. */
#pragma once

#include "mta/retain/retain.h"

enum mta_swept {
    MTA_SWEPT_REMOVE, /* the sweep deletes the row */
    MTA_SWEPT_KEEP,
    MTA_SWEPT_BUSY,   /* mta_sweep_done() will be called for it */
    MTA_SWEPT_FAILED, /* it needs another pass, later */
    MTA_SWEPT_END,    /* this mailbox ends here */
};

struct mta_sweep_portion {
    struct arena arena;
    struct store_delivery *rows;
    size_t count;
    void *facts;   /* what read() has found out */
    void *carried; /* what read() keeps for later portions of the pass */
};

struct mta_sweep_ops {
    const char *mailbox;
    /* Instead of that, for the mailboxes of users: returns the DN of the one after this, of the
     * first after "", or NULL at the end. */
    const char *(*next_mailbox)(struct mta *mta, const char *dn);
    unsigned portion; /* rows */
    /* Reads further facts about the entries, on the reading thread. It may be NULL.
     * When it has read enough for one fetch, it may lower portion->count, but not to 0. */
    int (*read)(struct store *reader, struct mta_sweep_portion *portion);
    enum mta_swept (*each)(struct mta *mta, const struct mta_sweep_portion *portion, size_t n);
    void (*free_carried)(void *carried); /* at the end of a pass */
};

struct mta_sweep;
struct mta_sweep *mta_sweep_new(struct mta *mta, const struct mta_sweep_ops *ops);
void mta_sweep_free(struct mta_sweep **sweep);
/* Begins a pass, unless there is one. */
void mta_sweep_start(struct mta_sweep *sweep);
/* Announces a new entry whose transaction has not ended yet. Passes are repeated until one of them
 * is certain to have seen it. */
void mta_sweep_expect(struct mta_sweep *sweep);
/* Ends the work on an entry for which each() has returned MTA_SWEPT_BUSY. */
void mta_sweep_done(void *sweep, int result);
/* For each(): what becomes of a row in a mailbox that keeps its entries for so long. */
enum mta_swept mta_sweep_by_age(struct mta *mta, const struct store_delivery *row, int64_t keep_ms);
