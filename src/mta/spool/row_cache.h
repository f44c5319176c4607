/* SPDX-License-Identifier: Apache-2.0 */
/* Caches the database rows of queue items, so that the event loop can use them without waiting for
 * the store. Rows stay as long as they have users: a request (row_fetch.h), a work, a transfer, or
 * a change that is not yet committed. Rows that will be needed soon may also "linger" for some
 * seconds without another user.
 *
 * Only the node that serves a queue changes its items, and only while they are cached. The changed
 * rows then stay until the commit has ended. So no fetch overlaps a change, and what is cached is
 * never older than the store. */
#pragma once

#include "base/list.h"
#include "store/batch.h"
#include "store/txn.h"

struct mta;
struct mta_envelope;
struct mta_item;

struct mta_rows {
    struct mta *mta;
    unsigned users;
    int64_t id, object_id; /* the second is 0 for an item of another node */
    struct mta_item *item; /* whose rows they are; NULL: none in memory, or no longer */
    enum store_part part;
    bool is_loaded; /* else it is a placeholder, and the following are empty */
    int error;      /* of reading the item's row */
    struct store_item *row;
    int object_error;
    struct mta_envelope *envelope; /* also after X4_EDAMAGED */
    size_t octets;                 /* memory that is charged to these rows */
    struct list wanted;            /* of mta_row_cache */
    struct list lingering;
    int64_t lingers_since; /* monotonic */
    struct list changing;
    uint64_t commit; /* of the last change */
};

struct mta_row_cache {
    struct list requests;
    struct list wanted;          /* placeholders that wait for the next fetch */
    struct mta_row_fetch *fetch; /* only one is under way, so the next serves all who wait */
    struct mta_request *calling; /* its done() is running */
    struct list lingering;       /* rows that will be needed soon, oldest first */
    struct list changing;        /* in the order of their commits */
    size_t octets;               /* of all rows */
    size_t content_octets;       /* of the long contents in memory */
    int64_t sent_at;             /* monotonic: when a transfer began last; 0: never */
};

/* ---- row_cache.c ----------------------------------------------------------------------------- */

void mta_row_cache_init(struct mta_row_cache *all);
/* Call this only after all other users have released their rows. */
void mta_row_cache_free(struct mta *mta);
/* Lets go of the rows whose changes are committed, and of those that began to linger before that
 * time (monotonic). */
void mta_row_cache_trim(struct mta *mta, int64_t since_ms);
/* While the cache is full, only what is needed at once is fetched, and new items are not cached. */
bool mta_row_cache_is_full(const struct mta *mta);

/* Makes an empty placeholder with one user. item may be NULL. Returns NULL if memory is short. */
struct mta_rows *mta_rows_new(struct mta *mta, int64_t id, struct mta_item *item);
/* Fills a placeholder. It takes ownership of row, which must come from record_clone(), and becomes
 * a user of the envelope. */
void mta_rows_fill(struct mta_rows *rows, struct store_item *row, struct mta_envelope *envelope);
/* These add and remove a user. rows may be NULL, and so may *rows. */
struct mta_rows *mta_rows_use(struct mta_rows *rows);
void mta_rows_release(struct mta_rows **rows);
/* X4_OK, or what keeps the item from being loaded: X4_ENOTFOUND, X4_EDAMAGED, X4_EIO. */
int mta_rows_error(const struct mta_rows *rows);
/* Replaces the cached row by the one that the next commit writes. X4_ENOMEM. */
int mta_rows_change(struct mta_rows *rows, const struct store_item *row);

/* The first keeps the item's rows cached for some seconds without another user. The second ends
 * that early. */
void mta_item_linger(struct mta_item *item);
void mta_item_end_lingering(struct mta_item *item);
/* Detaches the item from its rows, so that it is no longer cached. Other users keep them. */
void mta_item_forget_rows(struct mta_item *item);

/* ---- row_fetch.c ----------------------------------------------------------------------------- */

/* Lends the cached rows of an item. They may also be those of another node's item, while the done()
 * of a request for it is running. NULL: they are not cached. */
struct mta_rows *mta_rows_find(const struct mta *mta, int64_t id);
/* Within the done() of a request: lets its first `count` items linger. */
void mta_request_let_linger(struct mta *mta, size_t count);
void mta_requests_free(struct mta *mta);
