/* SPDX-License-Identifier: Apache-2.0 */
/* The store: queue, contents, mailboxes, directory, tracking and events, behind a table of engine
 * functions (store/engine.h).
 *
 * Writing: changes are collected in a transaction and committed together with all other pending
 * transactions (group commit), so one flush serves many associations. With params.threaded the
 * commits run on the store's own thread, and store_dispatch() calls `done` on the caller's thread;
 * otherwise store_dispatch() does everything itself (simulator, tools).
 *
 * Reading: the functions wait for the disk or the database, and see what has been committed. So an
 * event loop calls them only through store/fetch.h, on another thread.
 *
 * Durability: when done() reports X4_OK, the transaction survives a crash of the process and of the
 * machine. After X4_EFULL or X4_EIO nothing of it is stored.
 *
 * All times are wall-clock milliseconds since 1970 UTC. Ids are never reused.
 *
 * Read this header first, then txn.c and writer.c. This folder has the interface and what all
 * engines share; the engines are in sqlite/ and postgresql/ (docs/internals/store.md). */
#pragma once

#include "base/arena.h"
#include "base/slice.h"

#include <stdbool.h>
#include <stdint.h>

struct engine;
struct store;
struct store_files;
struct store_txn;

extern const struct engine_ops engine_sqlite; /* a directory on disk */

struct store_params {
    const struct engine_ops *engine;
    const char *directory; /* sqlite: created with mode 0700 if missing; a database: its address */
    const char *owner;     /* this node's name, written into the lock for the other node to see */
    const char *vfs;       /* sqlite: name of a registered VFS, NULL = the system's (simulator) */
    /* sqlite: all other files (store/disk/files.h), NULL = the system's (simulator) */
    const struct store_files *files;
    const struct database_params *database; /* store/database.h; may be NULL */
    bool threaded;
    bool read_only; /* takes no lock and joins no cluster; all writes fail with X4_EDENIED */
    void (*wake)(
        void *ctx); /* threaded: called on the store's thread: call store_dispatch() soon */
    void *wake_ctx;
    /* May be NULL. Called by store_dispatch() when a transaction without a completion or the
     * store's own upkeep has failed, or when an I/O error made the store reopen its database; text
     * is valid during the call. */
    void (*fault)(void *ctx, int error, const char *text);
    void *fault_ctx;
    /* sqlite: the log is moved into the database when it has grown by so many pages; 0: default
     * (the simulator uses few, so that it happens often) */
    int checkpoint_pages;
    int64_t now_ms; /* wall clock at opening, 0: ask the system (simulator: virtual time) */
    /* Set by the store itself for its reading threads (store/fetch.h): the engine that they read
     * for, which outlives them, and which of them this is. */
    struct engine *parent;
    int lane;
    bool watch_directory; /* sqlite: see store/sqlite/directory.h */
};

/* Opens and locks the store, and deletes contents that belong to neither an object nor a
 * partial. X4_EBUSY: in use by another node, which text (size octets) names.
 * X4_ETIMEOUT: another program is writing to the database. X4_EUNSUPP: written by a newer version;
 * X4_ENOTFOUND: no such path, or read_only and no store there; X4_EDENIED: no
 * permission; X4_EREADONLY, X4_EFULL: it cannot be written. text explains every failure. */
int store_open(const struct store_params *params, struct store **out, char *text, size_t size);
/* Commits everything pending, runs the completions, then closes. A transaction that one of these
 * completions commits ends with X4_ESTATE; do not commit it again. */
void store_close(struct store **store);
/* Runs completions (and, not threaded, the commits). Returns how many transactions ended. */
unsigned store_dispatch(struct store *store);
/* The two halves of store_dispatch() if not threaded: the commits, and the completions. The
 * simulator lets other things happen in between, as they would with a thread. */
void store_write(struct store *store);
unsigned store_complete(struct store *store);
/* Commits everything that is pending at the call and runs its completions before it returns. */
void store_flush(struct store *store);
/* A new id, larger than all ids before, also those from before a crash. 0 if read-only. */
int64_t store_new_id(struct store *store);
/* Octets of transactions that have not ended yet, for back-pressure on receivers. */
size_t store_pending(const struct store *store);

/* ---- what is kept ---------------------------------------------------------------------------- */

enum store_kind { STORE_MESSAGE = 0, STORE_REPORT = 1, STORE_PROBE = 2, STORE_QUARANTINE = 3 };

/* One APDU for which this MTA is responsible. Its content is kept in chunks of LIMIT_CHUNK. */
struct store_object {
    int64_t id;
    enum store_kind kind;
    int priority; /* X.411 values: 0 normal, 1 non-urgent, 2 urgent */
    int64_t arrival_ms;
    struct slice mts_id;   /* text form */
    struct slice source;   /* DN of the connector or mailbox that it came from; "": created here */
    struct slice envelope; /* BER as received, without the content (see p1/) */
    uint64_t content_len;
    struct slice
        content; /* put: the content if it fits into one chunk and none was put before; absent if
                    chunks were put. get: always absent, use store_read_content() */
};

/* What is durable of an APDU that is still being received. */
struct store_partial {
    int64_t object_id;
    uint32_t chunks;    /* full chunks of the content, */
    struct slice tail;  /* and up to LIMIT_CHUNK octets after them */
    struct slice frame; /* the APDU's other octets. put: from frame_at on, */
    uint32_t frame_at;  /* which is 0 or where an earlier put ended */
    struct slice state; /* opaque to the store */
    /* put, on a shared store: unless 0, it must exist under this id (X4_ESTALE), and moves with its
     * chunks to object_id, which is the same or new. So a node takes it away from another. */
    int64_t former_id;
    struct slice former_state; /* unless empty, it must have this still: a commit may come late */
};

enum store_item_state { STORE_READY = 0, STORE_HELD = 1, STORE_DEFERRED = 2 };

/* A copy of an object on its way to one next hop, for some of its recipients. */
struct store_item {
    int64_t id;
    int64_t object_id;
    enum store_item_state state;
    int attempts;
    int64_t next_ms; /* not before */
    int64_t expires_ms;
    struct slice queue;      /* DN of the connector */
    struct slice recipients; /* opaque to the store: which recipients, and their routing history */
    struct slice reason;     /* text: why it is in this state, "" */
};

/* What a scan of the queue gives. */
struct store_queued {
    struct store_item item;
    struct store_object object; /* without envelope and content */
};

/* A delivered object in a mailbox. */
struct store_delivery {
    int64_t id;
    int64_t object_id;
    struct slice mailbox; /* DN */
    int64_t delivered_ms;
    bool read;
    /* Not an envelope of X.411, but a label that is opaque to the store and may be "". In a user's
     * mailbox it has four octets, which say which recipient of the object this is. In a system
     * mailbox it is what its owner needs, mostly JSON. */
    struct slice envelope;
};

struct store_track {
    int64_t number; /* get only */
    int64_t time_ms;
    struct slice mts_id;
    struct slice action; /* "transfer-in", "delivered", ... */
    struct slice detail; /* JSON object */
};

struct store_event {
    int64_t seq; /* get only */
    int64_t time_ms;
    int number;
    int severity;
    struct slice json;
};

struct store_entry { /* directory */
    struct slice dn;
    struct slice class_name;
    struct slice json;
};

/* What administration keeps beside the mail: revisions, series of counters, acknowledgements. */
struct store_note {
    struct slice topic; /* "revision" */
    struct slice key;   /* text, unique within the topic; pad numbers so that they sort */
    int64_t until_ms;   /* store_expire() deletes it after this time; INT64_MAX: never */
    struct slice json;
};

/* ---- writing --------------------------------------------------------------------------------- */

/* Transactions are executed and end in the order in which they were committed. One fails as a
 * whole, with:
 *   X4_ENOMEM    out of memory
 *   X4_EINVAL    content and content_len disagree, a chunk is empty or too long, an id is not > 0,
 *                content_len is beyond INT64_MAX
 *   X4_ELIMIT    a DN, digest, key or MTS identifier is longer than LIMIT_ORADDR_TEXT
 *   X4_ENOTFOUND an item, a delivery or a shared content refers to an object that does not exist
 *   X4_EMISSING  the content of a changed object would not have its stated length (an earlier
 *                chunk failed), or would exist twice
 *   X4_EEXIST    store_claim_digest(): it is a duplicate; the object has a content already
 *   X4_EFULL     the disk is full; X4_EIO: a device failed; X4_EDENIED: opened read-only
 *   X4_EREADONLY the file system has become read-only
 *   X4_EBUSY     another program keeps the database locked */

/* NULL: out of memory. All slices are copied before return. Operations run in the given order; if
 * one cannot be added for lack of memory, the commit fails with X4_ENOMEM. */
struct store_txn *store_begin(struct store *store);
/* Creates or changes an object; a change has no content and keeps the existing one. content_len
 * must be the length of the content, except for a STORE_PROBE, which may have none. */
void store_put_object(struct store_txn *txn, const struct store_object *object);
/* seq counts from 0; every chunk but the last has LIMIT_CHUNK octets. Chunks may be committed
 * before their object; they are durable when the object is. */
void store_put_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq, struct slice data);
/* The same, but takes the octets over instead of copying them, and leaves *data empty. */
void store_give_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq, struct buf *data);
/* Deletes chunks and partial of an object that will not be put; its id must not be used again. */
void store_drop_chunks(struct store_txn *txn, int64_t object_id);
/* Creates or changes a partial. Its chunks must have been put (X4_EMISSING) and become durable;
 * later ones are dropped. While it has them, putting them again or putting their object fails with
 * X4_EEXIST. */
void store_put_partial(struct store_txn *txn, const struct store_partial *partial);
/* Its chunks stay, as if they had just been put. */
void store_delete_partial(struct store_txn *txn, int64_t object_id);
/* Gives an object the content of another one without copying it (returned content of a report).
 * Both must have been put, the new one without content and with content_len set. The content is
 * deleted with the last object that has it. */
void store_share_content(struct store_txn *txn, int64_t from, int64_t to);
void store_put_item(struct store_txn *txn, const struct store_item *item); /* creates or changes */
/* An object is deleted when at the end of a transaction no item and no delivery refers to it any
 * more. So an item may be deleted and another one put for the same object in any order. Deleting
 * something that does not exist is no error. */
void store_delete_item(struct store_txn *txn, int64_t item_id, int64_t object_id);
void store_put_delivery(struct store_txn *txn, const struct store_delivery *delivery);
void store_delete_delivery(struct store_txn *txn, int64_t id, int64_t object_id);
void store_set_read(struct store_txn *txn, int64_t delivery_id, bool read);
/* Remembers a digest until that time, to detect duplicates. */
void store_put_digest(struct store_txn *txn, struct slice digest, int64_t until_ms);
/* The same, but if the digest exists, the whole transaction fails with X4_EEXIST. This also detects
 * duplicates of pending transactions, which no read can see. */
void store_claim_digest(struct store_txn *txn, struct slice digest, int64_t until_ms);
void store_put_track(struct store_txn *txn, const struct store_track *track);
/* Replaces the detail of the record with track->number, if that still exists. */
void store_redact_track(struct store_txn *txn, const struct store_track *track);
void store_put_event(struct store_txn *txn, const struct store_event *event);
void store_put_entry(struct store_txn *txn, const struct store_entry *entry);
void store_delete_entry(struct store_txn *txn, struct slice dn);
void store_put_note(struct store_txn *txn, const struct store_note *note); /* creates or changes */
void store_delete_note(struct store_txn *txn, struct slice topic, struct slice key);
/* Deletes tracking, events, digests and notes older than these times, except the newest event and
 * tracking record. Large numbers are deleted in parts after the transaction has ended, so that
 * others do not have to wait. */
void store_expire(struct store_txn *txn, int64_t track_before_ms, int64_t events_before_ms,
                  int64_t now_ms);

/* Lets the commit fail with this error, because something that belongs to it cannot be added. */
void store_fail(struct store_txn *txn, int error);
/* Marks the transaction as lazy: no caller waits for it, so it may be delayed for some milliseconds
 * to share a flush with others. Its completion is called as usual. */
void store_set_lazy(struct store_txn *txn);
/* Commits the transaction. done may be NULL, which also makes it lazy, and is never called from
 * within this function. Consumes *txn. */
void store_commit(struct store_txn **txn, void (*done)(void *ctx, int result), void *ctx);
void store_abandon(struct store_txn **txn);

/* ---- reading --------------------------------------------------------------------------------- */
/* Slices in results are in the arena, or valid during the callback. A callback that returns false
 * ends the scan; it may read and commit, but must not call store_dispatch() or store_flush().
 * Results: X4_OK, X4_ENOTFOUND, X4_EIO, X4_ENOMEM. */
typedef bool store_partial_fn(void *ctx, const struct store_partial *partial);
typedef bool store_queued_fn(void *ctx, const struct store_queued *queued);
typedef bool store_delivery_fn(void *ctx, const struct store_delivery *delivery);
typedef bool store_track_fn(void *ctx, const struct store_track *track);
typedef bool store_event_fn(void *ctx, const struct store_event *event);
typedef bool store_entry_fn(void *ctx, const struct store_entry *entry);
typedef bool store_note_fn(void *ctx, const struct store_note *note);

/* X4_EDAMAGED: the envelope is not what was put; *out is filled all the same, to name it. */
int store_get_object(struct store *store, int64_t id, struct arena *arena,
                     struct store_object *out);
/* Reads up to len octets of the content; *got is less only at its end. X4_ENOTFOUND: no such object
 * (chunks alone cannot be read). X4_EDAMAGED: a chunk is missing, or is not what was put. */
int store_read_content(struct store *store, int64_t object_id, uint64_t offset, void *to,
                       size_t len, size_t *got);
int store_get_partial(struct store *store, int64_t object_id, struct arena *arena,
                      struct store_partial *out);
/* Reads chunk seq of a partial into LIMIT_CHUNK octets; the tail follows the last chunk. */
int store_read_partial(struct store *store, int64_t object_id, uint32_t seq, void *to, size_t *got);
/* By id, without tail and frame. */
int store_scan_partials(struct store *store, store_partial_fn *each, void *ctx);
int store_get_item(struct store *store, int64_t id, struct arena *arena, struct store_item *out);
/* Calls read(), which may do what the callback of a scan may. Its lookups share one lock of the
 * database, which costs more than a lookup does. */
void store_read_together(struct store *store, void (*read)(void *ctx), void *ctx);
/* By id. The objects also lack mts_id and source. */
int store_scan_items(struct store *store, store_queued_fn *each, void *ctx);
/* Oldest first, for ids greater than after. */
int store_scan_deliveries_after(struct store *store, struct slice mailbox, int64_t after,
                                store_delivery_fn *each, void *ctx);
/* Newest first, for ids less than before, which is above 0. */
int store_scan_deliveries_before(struct store *store, struct slice mailbox, int64_t before,
                                 store_delivery_fn *each, void *ctx);
int store_get_delivery(struct store *store, int64_t id, struct arena *arena,
                       struct store_delivery *out);
/* The part after the first ';' of an MTS identifier in text form, "EX1.1]"; the whole text if there
 * is none. */
struct slice store_local_id(struct slice mts_id);
/* Records of all messages whose identifiers have the same local part as mts_id, in the order in
 * which they were put, for numbers greater than after. */
int store_scan_track_after(struct store *store, struct slice mts_id, int64_t after,
                           store_track_fn *each, void *ctx);
/* Records of all messages with number < before, newest first. */
int store_scan_track_before(struct store *store, int64_t before, store_track_fn *each, void *ctx);
/* Events with seq > after, oldest first; with after 0 the newest limit events. */
int store_scan_events(struct store *store, int64_t after, unsigned limit, store_event_fn *each,
                      void *ctx);
/* The same for events of at least that severity. */
struct store_event_filter {
    int64_t after;
    unsigned limit;
    int least;
    int64_t before; /* not 0: instead those with seq < before, newest first */
};
int store_scan_events_of(struct store *store, const struct store_event_filter *filter,
                         store_event_fn *each, void *ctx);
/* Ordered by the octets of the DN: parents come before children. */
int store_scan_entries(struct store *store, store_entry_fn *each, void *ctx);
/* Notes of a topic with first <= key <= last, in the order of the keys' octets or backward. */
struct store_note_range {
    struct slice topic;
    struct slice first, last; /* absent: no limit */
    bool backward;
};
int store_scan_notes(struct store *store, const struct store_note_range *range, store_note_fn *each,
                     void *ctx);

/* ---- the disk -------------------------------------------------------------------------------- */

/* Text of the disk error that keeps the store from being written (that of the last commit), or
 * NULL. Each call also tries to write again, so the error disappears with its cause. *error: as for
 * store_commit(). Valid until the next call of the store. */
const char *store_write_fault(struct store *store, int *error);
/* Free octets on the store's disk, or below its database's limit; INT64_MAX: unlimited. */
int64_t store_free_space(struct store *store);
/* Full integrity check, for tools and tests; text says what is wrong. */
int store_check(struct store *store, char *text, size_t size);
