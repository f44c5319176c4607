/* SPDX-License-Identifier: Apache-2.0 */
/* What a storage engine is: a small table of functions. The front (store.c, writer.c) owns the
 * queue of transactions, the thread and the grouping; an engine executes operations and answers
 * reads. Functions under "writing" are called on the writer's thread only, those under "reading"
 * on the caller's thread only, both at the same time. */
#pragma once

#include "base/error.h"
#include "base/list.h"
#include "store/batch.h"
#include "store/database.h"
#include "store/inspect.h"
#include "store/numbered.h"
#include "store/shared.h"
#include "store/txn.h"

enum {
    ENGINE_TEXT = 256,                  /* the size of an error's text */
    TXN_OCTETS_MAX = 192 * 1024 * 1024, /* all operations of one transaction, with their octets */
    EXPIRE_PORTION = 2000,              /* rows of a table deleted at a time */
    SQL_GRAVE = 2,                      /* events of this severity and above have an index */
};

/* The operations, in the order of the functions in store.h. */
enum op_kind {
    OP_PUT_OBJECT,
    OP_PUT_CHUNK,
    OP_DROP_CHUNKS,
    OP_PUT_PARTIAL,
    OP_DELETE_PARTIAL,
    OP_SHARE_CONTENT,
    OP_PUT_ITEM,
    OP_DELETE_ITEM,
    OP_PUT_DELIVERY,
    OP_DELETE_DELIVERY,
    OP_SET_READ,
    OP_MOVE_DELIVERIES,
    OP_PUT_DIGEST,
    OP_EXPECT_ABSENT,
    OP_PUT_TRACK,
    OP_REDACT_TRACK,
    OP_PUT_EVENT,
    OP_PUT_ENTRY,
    OP_DELETE_ENTRY,
    OP_PUT_NOTE,
    OP_DELETE_NOTE,
    OP_EXPIRE,
    OP_BACKUP,
    /* Those of numbered.h, and their members of op.u: */
    OP_SET_COUNTER,     /* counter: fails unless its version is above the stored one */
    OP_PUT_NUMBERED,    /* numbered */
    OP_RAISE_STATUS,    /* numbered: mailbox, number, status */
    OP_RENAME_NUMBERED, /* move; OP_MOVE_DELIVERIES follows */
    OP_SKIP_NUMBERS,    /* number: the time */
    /* Those for a copy, see txn.h: */
    OP_COPY_TRACK,    /* track, which keeps its number */
    OP_COPY_EVENT,    /* event, likewise */
    OP_NUMBER_EVENTS, /* nothing */
    OP_RAISE_IDS,     /* number */
    /* Those of shared.h, which only a shared engine gets, and their members of op.u: */
    OP_NOTIFY,         /* notification */
    OP_SET_ITEM,       /* item */
    OP_END_ITEM,       /* gone */
    OP_ADD_DELIVERY,   /* addition; other engines get it too, with its id filled in */
    OP_EXPECT,         /* number */
    OP_SET_NODE,       /* node.state */
    OP_TAKE_NODE,      /* node: epoch, session, heartbeat */
    OP_FORGET_NODE,    /* number */
    OP_ADD_QUEUE,      /* queue: dn, id */
    OP_MOVE_QUEUE,     /* queue: dn, id and moves as seen, the new home */
    OP_SET_QUEUE,      /* queue: dn, state */
    OP_DROP_QUEUE,     /* queue.dn */
    OP_TAKE_CALL,      /* call */
    OP_END_CALL,       /* number */
    OP_PUT_REQUEST,    /* request */
    OP_ANSWER_REQUEST, /* request: id, answer */
    OP_DELETE_REQUEST, /* number */
    OP_COUNT
};

struct op_chunk {
    int64_t object_id; /* the only member of OP_DROP_CHUNKS and OP_DELETE_PARTIAL */
    uint32_t seq;
    struct slice data;
};

struct op_share {
    int64_t from;
    int64_t to;
};

struct op_delete {
    int64_t id;
    int64_t object_id;
};

/* See deliver.h. */
struct op_addition {
    struct store_delivery row; /* first */
    enum { ADD_DELIVERED, ADD_ATTACHED, ADD_UNORDERED } how;
    struct store_quota quota;
};

struct op_move {
    struct slice from, to;
    int64_t revision; /* of OP_RENAME_NUMBERED */
};

struct op_read {
    int64_t id;
    bool read;
};

struct op_digest {
    struct slice digest;
    int64_t until_ms;
    bool claim; /* fail if it exists */
};

struct op_expire {
    int64_t track_before_ms;
    int64_t events_before_ms;
    int64_t now_ms;
};

struct op_call {
    int64_t id;
    struct slice queue;
    int limit;
};

/* One operation of a transaction; the octets lie in the transaction's arena. */
struct op {
    struct op *next;
    enum op_kind kind;
    union {
        struct store_object object;
        struct op_chunk chunk;
        struct store_partial partial;
        struct op_share share;
        struct store_item item;
        struct op_delete gone;
        struct store_delivery delivery;
        struct op_addition addition;
        struct op_read flag;
        struct op_move move;
        struct store_counter counter;
        struct store_numbered numbered;
        struct op_digest digest;
        struct store_digests digests;
        struct store_track track;
        struct store_event event;
        struct store_entry entry; /* OP_DELETE_ENTRY: dn only */
        struct store_note note;   /* OP_DELETE_NOTE: topic and key only */
        struct op_expire expire;
        struct store_snapshot *snapshot;
        struct store_notification notification;
        struct store_node node;
        struct store_queue queue;
        struct op_call call;
        struct store_request request;
        int64_t number;
    } u;
};

/* The two numbers in a node's row by which the others see that it lives. */
struct heartbeat {
    int64_t session, number;
};

struct store_txn {
    struct list link; /* writer's queue, then the list of ended ones */
    struct arena arena;
    struct store *store;
    struct op *first;
    struct op **last;
    struct op *first_addition;
    struct announcement *announcements; /* see mailbox_watch.c; the last one first */
    struct content_buffer *content; /* has the octets of a chunk, see content_buffer.h; or NULL */
    uint64_t number;                /* in the order of store_commit(), within its lane */
    int64_t handed_ms;              /* shared: when, for the lease */
    struct heartbeat heartbeat;     /* shared: as its commit has found the node's row */
    int result;                     /* while it is built: the first error of adding an operation */
    bool lazy;                      /* no caller waits for it */
    bool bulk;                      /* see bulk.h */
    bool is_culprit;                /* see find_culprits() */
    void (*done)(void *ctx, int result);
    void *ctx;
};

/* Appends an operation whose octets, if any, the transaction has already. */
void txn_add(struct store_txn *txn, const struct op *operation);
/* Appends an operation whose argument is a record. */
struct record_shape;
void txn_add_record(struct store_txn *txn, enum op_kind kind, const struct record_shape *shape,
                    const void *record);

static inline bool txn_has_op(const struct store_txn *txn, enum op_kind kind)
{
    for (const struct op *op = txn->first; op; op = op->next) {
        if (op->kind == kind)
            return true;
    }
    return false;
}

/* Where a read of content goes. */
struct content_span {
    uint64_t offset;
    uint8_t *to;
    size_t len;
    size_t got;
};

/* How much of an object's content exists, for content_is_complete(). */
struct content_size {
    enum store_kind kind;
    uint64_t stated; /* content_len */
    bool is_inside;  /* in the object itself */
    uint64_t inside; /* its length there */
    uint64_t sum;    /* sum of the chunks' lengths */
    uint64_t end;    /* where the last chunk ends */
};

/* Chunks have at most LIMIT_CHUNK octets, so both sum and end equal the content's length only if no
 * chunk is missing and all but the last are full. */
static inline bool content_is_complete(const struct content_size *size)
{
    if (size->is_inside)
        return size->inside == size->stated && size->sum == 0;
    if (size->kind == STORE_PROBE && size->sum == 0)
        return true; /* a probe has a length but no content */
    return size->sum == size->stated && size->end == size->stated;
}

/* Is it the last of several successive chunks of one object? Only that one has to be settled. */
static inline bool op_is_last_chunk(const struct op *op)
{
    return !op->next || op->next->kind != OP_PUT_CHUNK ||
           op->next->u.chunk.object_id != op->u.chunk.object_id;
}

/* Engines embed this as their first member. */
struct engine {
    const struct engine_ops *ops;
    bool awaited;  /* transactions wait during upkeep: postpone what can be postponed */
    int64_t epoch; /* ids of this opening start at epoch << 32; larger than any epoch before */
    int64_t former_schema;
    struct store_truncated cut;
    struct heartbeat heartbeat; /* shared: as the last group that is stored has found the row */
};

/* The further functions of an engine that several nodes share, see shared.h.
 *
 * Its commit() ends with the fence, also if there was no operation, and then sends the
 * notifications. Errors of operations may come as late as from commit(). Each function from begin()
 * to commit() may return X4_EFENCED or X4_ELOST; rollback() follows as after any error. */
struct engine_shared_ops {
    /* -- writing -- */
    /* Called after X4_ELOST, before any other writing. Tries once to make a new connection, and
     * makes sure that the old one can commit nothing more. *committed: the transaction that got
     * X4_ELOST is stored, and its notifications are sent now. After any error but X4_EFENCED it is
     * called again. */
    int (*reconnect)(struct engine *engine, bool *committed);
    /* May be NULL. Called when the transactions from one link up to another have failed together.
     * Sets is_culprit in those that are known to have that error, so that the others can run again
     * as one. */
    void (*find_culprits)(struct engine *engine, int error, struct list *from,
                          const struct list *to);

    /* -- on the caller's thread -- */
    /* Returns the part of the engine that takes the transactions of bulk.h, on a thread of their
     * own. It has only the functions for writing, and no upkeep(). Its commits are no
     * heartbeats. */
    struct engine *(*bulk)(struct engine *engine);
    /* Starts a poll without waiting for it. It is not called again before deliver_results() has
     * given the answer. */
    void (*ask_poll)(struct engine *engine);
    /* Passes polls and notifications that have arrived to the listener, which may read, commit and
     * ask for a poll. The engine calls params.wake when there is something to pass. */
    void (*deliver_results)(struct engine *engine, const struct store_listener *to);
    int (*poll_now)(struct engine *engine, struct arena *arena, struct store_poll *out);
    void (*set_upkeep)(struct engine *engine, bool ours);
    /* May be NULL. From now on no read waits long for a silent server, on any thread. */
    void (*stop_reading)(struct engine *engine);
    /* May be NULL. See store_has_condition(). */
    bool (*condition)(struct engine *engine, enum database_condition condition, char *text,
                      size_t size);
};

struct scan;

struct engine_ops {
    const struct engine_shared_ops *shared; /* NULL: one node has the store for itself */
    /* text: ENGINE_TEXT octets, filled on failure. */
    int (*open)(const struct store_params *params, struct engine **out, char *text);
    void (*close)(struct engine **engine);

    /* -- writing: begin, operations, then commit or rollback. After X4_EIO the next begin() first
     * makes the storage consistent, see recover(). An engine that needs no begin(), settle()
     * or recover() leaves them NULL. -- */
    int (*begin)(struct engine *engine);
    int (*apply)(struct engine *engine, const struct op *op);
    /* May be NULL. X4_EEXIST if apply() would now refuse the operation with that; writes nothing.
     */
    int (*test)(struct engine *engine, const struct op *op);
    /* Called for every operation after all have been applied, for checks that are only possible
     * then: does anything refer to the object, is its content complete? */
    int (*settle)(struct engine *engine, const struct op *op);
    int (*commit)(struct engine *engine);
    void (*rollback)(struct engine *engine);
    /* After X4_EIO: makes sure that nothing of the failed transaction can reappear, because X4_EIO
     * means that nothing was stored. If it fails, begin() tries again. */
    int (*recover)(struct engine *engine);
    /* A limited part of the upkeep; *more: there is more to do. */
    int (*upkeep)(struct engine *engine, bool *more);
    /* Text of the last error of the writer. */
    const char *(*text)(const struct engine *engine);

    /* -- reading, as in store.h -- */
    int (*scan)(struct engine *engine, struct scan *scan); /* see scan.h */
    int (*read_content)(struct engine *engine, int64_t object_id, struct content_span *span);
    int (*get_partial)(struct engine *engine, int64_t object_id, struct arena *arena,
                       struct store_partial *out);
    int (*read_partial)(struct engine *engine, int64_t object_id, uint32_t seq, void *to,
                        size_t *got);
    void (*read_together)(struct engine *engine, void (*read)(void *ctx), void *ctx); /* or NULL */
    /* These two are as in numbered.h. Their results are zeros when they are called. */
    int (*find_unnumbered)(struct engine *engine, struct slice mailbox,
                           struct store_unnumbered *out);
    int (*count_numbered)(struct engine *engine, const struct store_selection *selection,
                          struct store_span *out);
    const struct engine_batch_ops *batch; /* see batch.h; NULL: single reads serve instead */
    int (*get_total)(struct engine *engine, struct store_total *total); /* its numbers are zeros */
    int (*check)(struct engine *engine, char *text, size_t size);
    int64_t (*free_space)(struct engine *engine); /* octets, INT64_MAX: not limited */
    int64_t (*capacity)(struct engine *engine);   /* may be NULL */
    int64_t (*used_space)(struct engine *engine); /* may be NULL */
    /* These serve space.h, and may be 0 or NULL. review_space() returns true if upkeep is due. */
    int64_t allocation_step;
    int64_t (*stranded_space)(struct engine *engine);
    bool (*review_space)(struct engine *engine, int64_t reserve, int64_t now_ms);
};
