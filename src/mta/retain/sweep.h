/* SPDX-License-Identifier: Apache-2.0 */
/* A shelf is a mailbox of the MTA's own, whose name is no DN: its deliveries keep objects in the
 * store, and no user can reach them. A sweep goes through one in the background, oldest first, in
 * portions that are fetched. */
#pragma once

#include "mta/retain/retain.h"

enum mta_swept {
    MTA_SWEPT_REMOVE, /* the sweep deletes the row */
    MTA_SWEPT_KEEP,
    MTA_SWEPT_BUSY,        /* mta_sweep_done() will be called for it */
    MTA_SWEPT_FAILED,      /* it needs another pass, later */
    MTA_SWEPT_NEEDS_FACTS, /* it needs facts: the next portion begins with it, and has them */
    MTA_SWEPT_END,         /* of this pass */
};

struct mta_sweep_portion {
    struct arena arena;
    struct store_delivery *rows;
    size_t count;
    void *facts;   /* what read() has found out; NULL: it has not run */
    void *carried; /* by read(), for later portions of the pass */
};

struct mta_sweep_ops {
    const char *mailbox;
    unsigned portion; /* rows */
    /* On the reading thread, if each() has asked for it. It lowers the count, but not to 0, when it
     * has read enough for one fetch. */
    int (*read)(struct store *reader, struct mta_sweep_portion *portion);
    enum mta_swept (*each)(struct mta *mta, const struct mta_sweep_portion *portion, size_t n);
    void (*free_carried)(void *carried); /* at the end of a pass */
    bool always_reads;                   /* every row needs facts, so each() need not ask */
};

struct mta_sweep;
struct mta_sweep *mta_sweep_new(struct mta *mta, const struct mta_sweep_ops *ops);
void mta_sweep_free(struct mta_sweep **sweep);
/* Begins a pass, unless there is one. */
void mta_sweep_start(struct mta_sweep *sweep);
/* A transaction that has not ended puts a row: passes are repeated until one must have seen it. */
void mta_sweep_expect(struct mta_sweep *sweep);
void mta_sweep_done(void *sweep, int result);
