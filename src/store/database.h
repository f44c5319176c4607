/* SPDX-License-Identifier: Apache-2.0 */
/* A store in a database server. Its engine is a module (store/postgresql), so that a node without a
 * database neither needs nor loads libpq and the twenty libraries behind it. */
#pragma once

#include "store/store.h"

/* What can be wrong with a database for a while. */
enum database_condition {
    DATABASE_UNREACHABLE,
    DATABASE_WRONG_SERVER, /* not that of the writer */
    DATABASE_POOLED,       /* by transactions */
    DATABASE_FORGETFUL,
    DATABASE_LOCKED,
    DATABASE_AWAITS_STANDBY,
    DATABASE_FULL,
    DATABASE_UNFIT,         /* its tables are not those of this program */
    DATABASE_FAILING,       /* for any other reason */
    DATABASE_FIRST_WARNING, /* with those from here on, mail still moves */
    DATABASE_SLOW = DATABASE_FIRST_WARNING,
    DATABASE_UNSAFE,
    DATABASE_OLD_SNAPSHOT,
    DATABASE_UNKEPT,
    DATABASE_WARNS,
    DATABASE_HAS_FORGOTTEN, /* some node found it FORGETFUL, and no stored event says so yet */
    /* A loss that was not acknowledged when the store was opened, and still is not. It has no event
     * of its own: it stands in for that of the loss, which a node that starts needs time to find.
     */
    DATABASE_LOSS_AT_START,
    DATABASE_CONDITIONS
};

/* DATABASE_HAS_FORGOTTEN begins again if that event expires before somebody has acknowledged it.
 * Who does so leaves a note of this topic, whose key is the event's seq; it covers all earlier
 * ones. */
#define DATABASE_LOSSES_ACKNOWLEDGED "lost-commits-acknowledged"

/* Any store: whether that holds now. If so, text has the details, unless it is NULL. */
bool store_has_condition(struct store *store, enum database_condition condition, char *text,
                         size_t size);
/* Any store: whether one of the conditions holds that are more than a warning. */
bool store_has_problem(struct store *store);
/* Any store: whether a commit that fails so is told as a condition, and needs no event of its own.
 */
bool store_reports_as_condition(const struct store *store, int error);

struct database_params {
    int64_t limit;       /* octets that it may take; 0: any */
    bool must_be_unused; /* opening fails with X4_EBUSY if a node is connected */
    /* May be NULL. A file by which the next start finds out whether commits were lost; it exists.
     * The name is needed only while opening. */
    const char *history;
    /* Opening for reading also fails if the role or a pooler would keep a node from starting. */
    bool must_allow_start;
    /* May be NULL. Called by store_dispatch() when a condition begins or has a further cause, and
     * with text NULL when it has ended. */
    void (*condition)(void *ctx, enum database_condition condition, const char *text);
    void *ctx;
};

struct database_module {
    const char *version;             /* of the program that it belongs to */
    const struct engine_ops *engine; /* store_params.directory is the address */
    /* Writes the address without its secrets, or what is wrong with it (X4_ECONFIG). */
    int (*describe)(const char *address, char *text, size_t size);
    /* Writes a parameter of libpq as the address or the environment has it; "": neither does. */
    void (*parameter)(const char *address, const char *keyword, char *text, size_t size);
};

/* Loads the module for good. NULL: text says why not. */
const struct database_module *database_load(char *text, size_t size);
