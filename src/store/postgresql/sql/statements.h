/* SPDX-License-Identifier: Apache-2.0 */
/* The statements that write. Each operation of a transaction becomes one or more rows of values for
 * these statements, which group.h collects and sends. */
#pragma once

#include "store/postgresql/sql/sql.h"

/* The fence, which ends each commit: it changes a row of the node whose epoch is $1 and yields the
 * heartbeat, or fails the transaction if the node has been taken for dead. */
#define PG_FENCE(change, heartbeat)                                                                \
    "WITH f AS (" change " RETURNING " heartbeat " AS beat) SELECT MAX(beat)," PG_UNLESS(          \
        "COUNT(*) = 0", PG_EFENCED, "taken for dead: node", "$1") "FROM f"
/* The name of the row in meta that fences the node's bulk connection. */
#define PG_BULK_ROW "'bulk ' || $1"

/* In the order in which they are sent, which is the same on all nodes so that their locks do not
 * cross. */
enum pg_statement_id {
    STMT_LOCK_OBJECTS,
    STMT_LOCK_COUNTERS,
    STMT_DELETE_PARTIAL,
    STMT_PUT_CHUNKS,
    STMT_MOVE_CHUNKS,
    STMT_MOVE_PARTIAL,
    STMT_MOVE_FRAME,
    STMT_PUT_PARTIAL,
    STMT_PUT_FRAME,
    STMT_DROP_CHUNKS,
    STMT_NEW_OBJECTS,
    STMT_PUT_OBJECT,
    STMT_SET_ITEMS,
    STMT_END_ITEMS,
    STMT_PUT_ITEMS,
    STMT_PUT_DELIVERIES,
    STMT_ADD_DELIVERIES,
    STMT_DELETE_ITEMS,
    STMT_SET_READ,
    STMT_DELETE_DELIVERIES,
    STMT_MOVE_DELIVERIES,
    STMT_ADOPT,
    STMT_SHARE,
    STMT_DELETE_UNUSED,
    STMT_DELETE_SENT,
    STMT_PUT_TRACK,
    STMT_PUT_EVENTS,
    STMT_COPY_TRACK,
    STMT_COPY_EVENTS,
    STMT_RAISE_EPOCH,
    STMT_PUT_ENTRIES,
    STMT_DELETE_ENTRY,
    STMT_PUT_NOTE,
    STMT_DELETE_NOTE,
    STMT_PUT_DIGESTS,
    STMT_CLAIM_DIGESTS,
    STMT_EXPECT_ABSENT,
    STMT_ADVISORY_LOCK,
    STMT_NUMBER_EVENTS,
    STMT_EXPIRE,
    STMT_EXPECT,
    STMT_SET_NODE,
    STMT_REFUSE_IF_COMMITTING,
    STMT_TAKE_NODE,
    STMT_FENCE_BULK,
    STMT_CLEAN_UP_NODE,
    STMT_FORGET_NODE,
    STMT_ADD_QUEUE,
    STMT_MOVE_QUEUE,
    STMT_SET_QUEUE,
    STMT_DROP_QUEUE,
    STMT_TAKE_CALL,
    STMT_END_CALL,
    STMT_PUT_REQUEST,
    STMT_ANSWER_REQUEST,
    STMT_DELETE_REQUEST,
    STMT_COUNT
};

/* The values of STMT_NEW_OBJECTS include those of an item, whose id is 0 if there is none. Its id
 * is at this place, and its columns follow. */
enum { PG_NEW_ITEM_AT = 5 };

struct pg_write_statement {
    /* A letter for each of the first values, which says what it names: o an object, i an item, d a
     * delivery, g a digest, e an entry, n a note, s the seq of a chunk. Rows that name the same
     * thing keep their order; with a capital letter they also get separate statements. NULL: the
     * row keeps its order with all others. */
    const char *keys;
    struct pg_statement statement; /* if it takes arrays, it serves many rows at once */
    size_t rows_max;               /* for one statement; 0: any number */
};
extern const struct pg_write_statement pg_write_statements[STMT_COUNT];
