/* SPDX-License-Identifier: Apache-2.0 */
/* The members of struct store, for the files of this folder and its sub-folders. They include the
 * state of its writers and, in a shared store, of the node's lease. Users of the store see only a
 * pointer. */
#pragma once

#include "store/fetcher.h"
#include "store/writer.h"

/* This node's heartbeat as seen by a poll, and the time at which the poll was requested. The lease
 * is measured from that time (shared.c). */
struct observation {
    struct heartbeat heartbeat;
    int64_t asked_ms;
};

struct sharing {
    struct store_listener *listeners;
    int64_t (*now)(void *ctx);
    void *now_ctx;
    int64_t lease;
    /* The latest observation, and the last one that differed from it. Both are needed because a
     * poll can show a commit before its completion has run. */
    struct observation observations[2];
    int64_t poll_asked_ms;
    bool polling;
    bool heartbeat_pending; /* an empty transaction is pending */
    bool fenced;
};

/* A writer and the counts of its transactions, which end in the order of their commits. A shared
 * store has a second lane for bulk.h. */
struct lane {
    struct writer writer; /* has no engine if the lane is unused */
    uint64_t handed;      /* transactions submitted to the writer */
    uint64_t completed;   /* transactions whose completion has run, or is running */
    size_t pending;       /* size of the transactions submitted but not yet completed */
};

enum { WATCH_BUCKETS = 256 };

/* See mailbox_watch.c. */
struct watches {
    struct list buckets[WATCH_BUCKETS]; /* struct store_watch */
    struct list of_all_mailboxes;
    struct store_listener listener;
    size_t living; /* number of live nodes at the last poll */
    int64_t highest_epoch;
};

struct store {
    struct engine *engine;
    struct lane main, bulk;
    struct fetcher fetcher;
    struct list ended; /* struct store_txn whose completion has not run */
    int64_t last_id;
    bool read_only;
    bool closing;
    void (*fault)(void *ctx, int error, const char *text);
    void *fault_ctx;
    struct writer_fault write_fault; /* the write fault most recently returned to the caller */
    struct sharing sharing;
    struct watches watches;
    struct list streams;
    size_t stream_octets; /* total size of the streams' read-ahead windows */
};

/* For a shared store. The first is called when a transaction is handed to the writer, the second
 * just before its completion runs. */
void sharing_handed(struct store *store, struct store_txn *txn);
void sharing_ended(struct store *store, const struct store_txn *txn);
/* Passes polls and notifications on to the listeners. */
void sharing_deliver_results(struct store *store);
/* Detaches all streams from a store that is being closed, because they may outlive it. */
void streams_close(struct store *store);

void watches_open(struct store *store);
void watches_tell_committed(struct store *store, const struct store_txn *txn);
void watches_close(struct store *store);
