/* SPDX-License-Identifier: Apache-2.0 */
/* How the event loop reads from the store. A read may wait for a disk or a database, and an event
 * loop must not. So it hands a function to one of the store's reading threads, and gets back what
 * that function has found. Such a read is called a fetch.
 *
 * A fetch sees every commit whose completion had run when it was handed over, and perhaps later
 * ones. Its result can therefore be out of date when it arrives: the completion of a later commit
 * may have run in between. */
#pragma once

#include "base/list.h"
#include "store/store.h"

/* Each lane has a thread and a connection of its own, and runs its fetches in the order in which
 * they were handed over. So a search or a long content never holds up the mail. */
enum store_fetch_lane {
    STORE_FETCH_MAIL,    /* short reads that a message waits for */
    STORE_FETCH_CONTENT, /* portions of long contents */
    STORE_FETCH_ADMIN,   /* for operators and upkeep, in portions of about 50 ms at most */
    STORE_FETCH_BACKUP,  /* only with SQLite: compacts a backup, which may take minutes */
    STORE_FETCH_LANES
};

/* The caller fills in the first four members, and keeps the struct and all that read() uses until
 * done() is called. A fetch cannot be cancelled: an owner that loses interest notes that, and lets
 * done() free them. */
struct store_fetch {
    enum store_fetch_lane lane;
    /* Runs on the lane's thread, or not at all. It may use the reading functions with `reader`, and
     * must touch nothing that the event loop can change meanwhile. */
    int (*read)(struct store *reader, void *ctx);
    /* Called exactly once, by store_dispatch(). The result is that of read(), or else says why
     * read() has not run: X4_EAGAIN, the store does not answer now; X4_ENOMEM; X4_ESTATE, the store
     * is being closed, so that asking again is useless. */
    void (*done)(void *ctx, int result);
    void *ctx;
    /* The store's own: */
    struct list link;
    int result;
};

/* Never calls done() itself. */
void store_fetch(struct store *store, struct store_fetch *fetch);
/* The number of fetches whose done() has not been called. */
unsigned store_fetches_pending(const struct store *store);
/* False from the time when a fetch of that lane ends with X4_EAGAIN until one ends otherwise. */
bool store_lane_answers(const struct store *store, enum store_fetch_lane lane);
/* Runs read() of the waiting fetches in a store without threads. store_write() calls it. */
void store_run_fetches(struct store *store);
/* Waits for the reads that are running, and calls done() of all fetches. From then on every fetch
 * ends with X4_ESTATE. */
void store_stop_fetching(struct store *store);

/* Says whether an event loop is running on the caller's thread. While one is, a read that is not
 * part of a fetch is a bug: with X400_STRICT_READS=1 in the environment it fails an assertion. */
void store_set_serving(struct store *store, bool serving);
