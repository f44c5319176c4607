/* SPDX-License-Identifier: Apache-2.0 */
/* Copies a whole store into another store of any engine, and verifies the copy. This is how a site
 * migrates between SQLite and PostgreSQL (x400d --copy-from).
 *
 * Ids and the numbers of events and tracking records are preserved, so clients can continue from
 * their last position. Rows that only describe running nodes are not copied. No node may use either
 * store during the copy, and no node starts on an unfinished copy or on the original of a finished
 * one. Copying runs synchronously on the caller's thread. Read copy.c first. */
#pragma once

#include "store/store.h"

/* The tables, in the order in which they are copied. */
enum store_table {
    STORE_TABLE_OBJECTS, /* with their contents */
    STORE_TABLE_ITEMS,
    STORE_TABLE_DELIVERIES,
    STORE_TABLE_NUMBERED, /* counters and entries */
    STORE_TABLE_PARTIALS,
    STORE_TABLE_DIGESTS,
    STORE_TABLE_TRACK,
    STORE_TABLE_EVENTS,
    STORE_TABLE_NOTES,
    STORE_TABLE_ENTRIES,
    STORE_TABLES
};

struct store_copy {
    struct store *from, *to; /* both open for writing, and not threaded */
    /* May be NULL. Called when a table has been copied, and again when it has been verified. */
    void (*progress)(void *ctx, enum store_table table, int64_t rows, bool verified);
    void *ctx;
    /* After a failure: */
    bool in_original; /* the error occurred in the source store */
    bool has_begun;   /* `to` has been changed, and is marked as unfinished */
    char text[300];
};

/* X4_EEXIST: `to` is not empty. X4_EDAMAGED: a message in `from` is damaged; it is not copied,
 * because it would appear intact in the copy. X4_ESTALE: the copy differs from the original.
 * X4_EBUSY: a node has used one of the two stores meanwhile. */
int store_copy(struct store_copy *copy);
/* X4_ESTATE: the store is a copy that has not been completed, so no MTA may run on it. */
int store_check_copy_finished(struct store *store);
/* X4_ESTATE: the store has been copied, and would send the queued mail of its copy again. */
int store_check_not_replaced(struct store *store);
/* Lets an MTA run on a replaced store again. The store must be open as for store_copy(). */
int store_reinstate(struct store *store);
