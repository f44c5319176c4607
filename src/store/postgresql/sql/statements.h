/* SPDX-License-Identifier: Apache-2.0 */
/* The statements that write. An operation becomes one or more rows of values, each for a step. */
#pragma once

#include "store/postgresql/connection/connection.h"

/* Changes a row of the node whose epoch is $1, or fails. Yields the beat. */
#define PG_FENCE(change, heartbeat)                                                                \
    "WITH f AS (" change " RETURNING " heartbeat " AS beat) SELECT MAX(beat)," PG_UNLESS(          \
        "COUNT(*) = 0", PG_EFENCED, "taken for dead: node", "$1") "FROM f"
/* The name in meta of the row that fences its bulk line. */
#define PG_BULK_ROW "'bulk ' || $1"

/* In the order in which they are sent, which is the same on all nodes so that their locks do not
 * cross. */
enum pg_step_id {
    STEP_LOCK_OBJECTS,
    STEP_LOCK_COUNTERS,
    STEP_DELETE_PARTIAL,
    STEP_PUT_CHUNKS,
    STEP_MOVE_CHUNKS,
    STEP_MOVE_PARTIAL,
    STEP_MOVE_FRAME,
    STEP_PUT_PARTIAL,
    STEP_PUT_FRAME,
    STEP_DROP_CHUNKS,
    STEP_NEW_OBJECTS,
    STEP_PUT_OBJECT,
    STEP_SET_ITEMS,
    STEP_END_ITEMS,
    STEP_PUT_ITEMS,
    STEP_PUT_DELIVERIES,
    STEP_ADD_DELIVERIES,
    STEP_DELETE_ITEMS,
    STEP_SET_READ,
    STEP_DELETE_DELIVERIES,
    STEP_MOVE_DELIVERIES,
    STEP_ADOPT,
    STEP_SHARE,
    STEP_REAP,
    STEP_DELETE_AND_REAP,
    STEP_PUT_TRACK,
    STEP_PUT_EVENTS,
    STEP_COPY_TRACK,
    STEP_COPY_EVENTS,
    STEP_RAISE_EPOCH,
    STEP_PUT_ENTRIES,
    STEP_DELETE_ENTRY,
    STEP_PUT_NOTE,
    STEP_DELETE_NOTE,
    STEP_PUT_DIGESTS,
    STEP_CLAIM_DIGESTS,
    STEP_EXPECT_ABSENT,
    STEP_TURN,
    STEP_NUMBER_EVENTS,
    STEP_EXPIRE,
    STEP_EXPECT,
    STEP_SET_NODE,
    STEP_SPARE_NODE,
    STEP_TAKE_NODE,
    STEP_SHUT_BULK,
    STEP_BURY_NODE,
    STEP_FORGET_NODE,
    STEP_ADD_QUEUE,
    STEP_MOVE_QUEUE,
    STEP_SET_QUEUE,
    STEP_DROP_QUEUE,
    STEP_TAKE_CALL,
    STEP_END_CALL,
    STEP_PUT_REQUEST,
    STEP_ANSWER_REQUEST,
    STEP_DELETE_REQUEST,
    STEP_COUNT
};

/* The values of STEP_NEW_OBJECTS end with those of an item, whose id is 0 if there is none. */
enum { PG_NEW_ITEM_AT = 11, PG_NEW_ITEM_VALUES = 8 };

struct pg_step {
    /* What each of the first values names: o object, i item, d delivery, g digest, e entry, n note,
     * s seq of a chunk. Rows that name the same keep their order; with a capital they also get
     * separate statements. NULL: it keeps its order with all rows. */
    const char *keys;
    struct pg_statement statement; /* if it takes arrays, it serves many rows at once */
    size_t rows_max;               /* for one statement; 0: any number */
};
extern const struct pg_step pg_steps[STEP_COUNT];
