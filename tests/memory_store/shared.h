/* SPDX-License-Identifier: Apache-2.0 */
/* A database in memory that several stores share (store/shared.h), with what can go wrong between
 * them. Polls and notifications arrive at the next store_dispatch() unless they are held back. */
#pragma once

#include "store/shared.h"

struct memory_database;
struct op;

struct memory_database *memory_database_new(void);      /* NULL: out of memory */
void memory_database_free(struct memory_database **db); /* after its stores are closed */
/* For store_params.engine. params.wake is called when a store has something to do, threaded or
 * not. */
const struct engine_ops *memory_database_engine(struct memory_database *db);

/* Each may be NULL. */
struct memory_hooks {
    int64_t (*clock_ms)(void *ctx); /* for store_poll.clock_ms; else the system's */
    /* Each operation of a transaction that has been committed. */
    void (*committed)(void *ctx, int64_t epoch, const struct op *op);
    /* store_scan_queue() has filled a page. */
    void (*paged)(void *ctx, int64_t epoch);
    void *ctx;
};
void memory_database_hook(struct memory_database *db, const struct memory_hooks *hooks);
/* store_scan_queue() of this one yields X4_EIO; NULL: no more. Borrows it. */
void memory_database_damage(struct memory_database *db, const char *queue);
int64_t memory_database_directory(struct memory_database *db); /* its version */
/* The living home of a queue, or 0. */
int64_t memory_database_home(struct memory_database *db, struct slice queue);

/* What is wrong between one store and the database. */
enum memory_fault {
    MEMORY_OFFLINE = 1 << 0, /* all are down; a store that is closed so has been killed */
    MEMORY_DEAF = 1 << 1,    /* notifications are lost, and polls fail */
    MEMORY_LATE_NOTIFICATIONS = 1 << 2, /* they are held back */
    MEMORY_LATE_POLLS = 1 << 3,         /* they are taken, but their answers held back */
    /* At the next commit with operations these turn into MEMORY_OFFLINE: */
    MEMORY_CUT_BEFORE = 1 << 4, /* it is not stored */
    MEMORY_CUT_AFTER = 1 << 5,  /* it is stored, but neither answered nor notified */

    MEMORY_SLOW_BULK = 1 << 6,  /* the transactions of store/bulk.h are held back */
    MEMORY_NO_READS = 1 << 7,   /* they fail; commits and polls work */
    MEMORY_COMMITTING = 1 << 8, /* a slow commit has its row locked: a takeover fails as busy */
};
void memory_set_faults(struct memory_database *db, int64_t epoch, unsigned faults);
unsigned memory_faults(struct memory_database *db, int64_t epoch);
