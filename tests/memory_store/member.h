/* SPDX-License-Identifier: Apache-2.0 */
/* Inside of the shared engine: one memory engine is the database, and each store has a member in
 * front of it. shared.c has the connections, shared_write.c the operations, shared_read.c the
 * answers. Tables besides those of memory.h:
 * - n epoch: struct store_node
 * - q dn: struct store_queue
 * - c id: struct store_call
 * - o id: struct store_request
 * - l object: int64_t, the epoch that last put a chunk of it
 * - d 0: int64_t, the last id of a delivery
 * - v 0: int64_t, the directory's version */
#pragma once

#include "memory_store/memory.h"
#include "memory_store/shared.h"

enum { MEMBER_OCTETS_MAX = 64 * 1024 * 1024 };

struct memory_database {
    struct engine_ops ops; /* first: open() finds the database by it */
    struct memory_database *self;
    struct engine_shared_ops shared;
    struct engine_memory *tables; /* its lock also guards the members */
    struct list members;
    struct memory_hooks hooks;
    const char *damaged; /* queue */
    int64_t last_epoch;
};

enum member_poll { POLL_NONE, POLL_TAKEN, POLL_FAILED };

/* They come in pairs; the second is for bulk, and in no list. */
struct member {
    struct engine base; /* first; epoch 0: read-only */
    struct list link;
    struct memory_database *db;
    void (*wake)(void *ctx);
    void *wake_ctx;
    unsigned faults;
    int64_t heartbeat; /* of the last group that is known to be stored */
    bool in_group;
    struct buf ops;   /* struct op: of the group */
    struct buf inbox; /* struct store_notification */
    bool missed;
    enum member_poll polling;
    struct store_poll poll;
    struct arena poll_arena;
    char text[ENGINE_TEXT];
};

static inline struct member *member_of(struct engine *engine)
{
    return (struct member *)engine;
}

/* ---- shared_write.c; the lock is held -------------------------------------------------------- */
extern const struct record_shape member_call;
struct memory_key member_key_of_queue(struct slice dn);
int member_apply(struct engine *engine, const struct op *op);
int member_settle(struct engine *engine, const struct op *op);
int member_put_node(struct engine_memory *e, const struct store_node *node);
/* Marks it dead, and deletes what only it had use for. */
int member_bury(struct engine_memory *e, const struct store_node *node);

/* ---- shared_read.c --------------------------------------------------------------------------- */
/* The next record of a table, or NULL; as memory_next(). */
const void *member_next(const struct engine_memory *e, char table, struct kv_entry *at);
int64_t member_queue_length(const struct engine_memory *e, struct slice dn);
int64_t member_directory(const struct engine_memory *e);
void member_add_reads(struct engine_ops *ops, struct engine_shared_ops *shared);
