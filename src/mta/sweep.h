/* SPDX-License-Identifier: Apache-2.0 */
/* A shelf is a mailbox of the MTA's own, whose name is no DN: its deliveries keep objects in the
 * store, and no user can reach them. A sweep goes through one in the background, oldest first, in
 * portions that are read ahead. */
#pragma once

#include "mta/mta.h"

/* Puts an object on a shelf. Takes the reference to label. X4_OK, X4_ENOMEM. */
int mta_shelve(struct mta *mta, struct store_txn *txn, const char *shelf, int64_t object_id,
               json_t *label);
/* The same by store_attach(). */
int mta_shelve_attached(struct mta *mta, struct store_txn *txn, const char *shelf,
                        int64_t object_id, json_t *label);
/* NULL: out of memory. */
json_t *mta_shelf_label(const struct store_delivery *row);

enum mta_swept {
    MTA_SWEPT_REMOVE, /* the sweep deletes the row */
    MTA_SWEPT_KEEP,
    MTA_SWEPT_BUSY,   /* mta_sweep_done() will be called for it */
    MTA_SWEPT_FAILED, /* it needs another pass, later */
    MTA_SWEPT_END,    /* of this pass */
};

struct mta_sweep_ops {
    const char *shelf;
    unsigned portion; /* rows */
    bool content;     /* is read ahead too */
    /* Adds what it has decoded to *octets, which may end the portion. */
    enum mta_swept (*each)(struct mta *mta, const struct store_delivery *row, size_t *octets);
    void (*end)(struct mta *mta); /* of a pass; may be NULL */
};

struct mta_sweep;
struct mta_sweep *mta_sweep_new(struct mta *mta, const struct mta_sweep_ops *ops);
void mta_sweep_free(struct mta_sweep **sweep);
/* Begins a pass, unless there is one. */
void mta_sweep_start(struct mta_sweep *sweep);
/* A transaction that has not ended puts a row: passes are repeated until one must have seen it. */
void mta_sweep_expect(struct mta_sweep *sweep);
void mta_sweep_done(void *sweep, int result);
