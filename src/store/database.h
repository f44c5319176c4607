/* SPDX-License-Identifier: Apache-2.0 */
/* What the daemon needs to know of a store in a database server: how to load its engine, its
 * parameters, and the conditions (lasting problems) that it reports, with functions that ask which
 * of them hold now. The engine is a loadable module (store/postgresql), so that a node without a
 * database neither needs nor loads libpq and the twenty libraries behind it. */
#pragma once

#include "store/store.h"

/* What can be wrong with a database for a while. Each has an event at its beginning, and most have
 * one at their end (docs/internals/postgresql.md). */
enum database_condition {
    DATABASE_UNREACHABLE,
    DATABASE_WRONG_SERVER, /* a connection reaches another server than the writer's */
    DATABASE_POOLED,       /* a pooler shares sessions between transactions */
    DATABASE_FORGETFUL,    /* it has lost commits */
    DATABASE_LOCKED,
    DATABASE_AWAITS_STANDBY,
    DATABASE_FULL,
    DATABASE_UNFIT,         /* its tables are not those of this program */
    DATABASE_FAILING,       /* for any other reason */
    DATABASE_FIRST_WARNING, /* this and the later ones do not stop the mail */
    DATABASE_SLOW = DATABASE_FIRST_WARNING,
    DATABASE_UNSAFE, /* its settings allow it to lose commits */
    DATABASE_OLD_SNAPSHOT,
    DATABASE_UNKEPT, /* its maintenance fails */
    DATABASE_WARNS,
    DATABASE_HAS_FORGOTTEN, /* a node has found lost commits, and no stored event says so */
    /* When the store was opened, it had a loss of commits that no operator had acknowledged, and
     * none has since. This condition has no event of its own. It stands in for the event of the
     * loss, which a starting node needs time to find. */
    DATABASE_LOSS_AT_START,
    DATABASE_CONDITIONS
};

/* DATABASE_HAS_FORGOTTEN begins again if its event expires before an operator has acknowledged it.
 * The acknowledgement is a note of this topic whose key is the event's seq, and it covers all
 * earlier losses too. */
#define DATABASE_LOSSES_ACKNOWLEDGED "lost-commits-acknowledged"
/* The topic of the losses themselves. Each note has the words " stored from TIME to TIME". */
#define DATABASE_LOSSES "lost-commits"

/* Does the condition hold now? If so, text gets the details, unless it is NULL. This function and
 * the next two may be called for any store. */
bool store_has_condition(struct store *store, enum database_condition condition, char *text,
                         size_t size);
/* Does a condition hold that is more than a warning? */
bool store_has_problem(struct store *store);
/* Is a commit that fails with this error reported as a condition? Then it needs no event of its
 * own. */
bool store_reports_as_condition(const struct store *store, int error);

struct database_params {
    int64_t limit;       /* octets that the store may take; 0: no limit */
    bool must_be_unused; /* opening fails with X4_EBUSY if a node is connected */
    /* May be NULL. The path of an existing file in which the node records how far the database has
     * got, so that its next start finds out whether commits were lost. The path is needed only
     * while opening. */
    const char *history;
    /* Makes a read-only opening fail, too, if the database role or a connection pooler would keep a
     * node from starting. */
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
    /* Writes the value that the address, or else the environment, gives to a parameter of libpq; ""
     * if neither does. */
    void (*parameter)(const char *address, const char *keyword, char *text, size_t size);
};

/* Loads the module, which is never unloaded. NULL: text says why not. */
const struct database_module *database_load(char *text, size_t size);
