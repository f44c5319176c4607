/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's interface to a store in a database server: loading the engine, its parameters, and
 * querying the conditions (ongoing problems) that it reports. The engine is a loadable module
 * (store/postgresql), so that a node without a database server neither needs nor loads libpq and
 * its twenty dependencies. */
#pragma once

#include "store/store.h"

/* Ongoing problems with a database. An event is logged when a condition begins, and for most
 * conditions also when it ends (docs/internals/postgresql.md). */
enum database_condition {
    DATABASE_UNREACHABLE,
    DATABASE_WRONG_SERVER, /* a connection reaches another server than the writer's */
    DATABASE_POOLED,       /* a pooler shares sessions between transactions */
    DATABASE_FORGETFUL,    /* the database has lost commits */
    DATABASE_LOCKED,
    DATABASE_AWAITS_STANDBY,
    DATABASE_FULL,
    DATABASE_UNFIT,         /* the tables do not match this program's schema */
    DATABASE_FAILING,       /* the database fails for any other reason */
    DATABASE_FIRST_WARNING, /* conditions from here on do not stop mail */
    DATABASE_SLOW = DATABASE_FIRST_WARNING,
    DATABASE_UNSAFE, /* the server's settings allow commits to be lost */
    DATABASE_OLD_SNAPSHOT,
    DATABASE_UNKEPT, /* database maintenance is failing */
    DATABASE_WARNS,
    DATABASE_STANDBY_GONE,     /* These three have an alert rule instead of an event. */
    DATABASE_STANDBY_STRANDED, /* A standby is connected, but is not receiving any WAL. */
    DATABASE_STANDBY_BEHIND,
    DATABASE_HAS_FORGOTTEN, /* a node has found lost commits, and no stored event says so */
    DATABASE_POSSIBLE_LOSS, /* likewise, for a loss that no node can prove or rule out */
    /* An unacknowledged loss of commits existed when the store was opened, and is still
     * unacknowledged. This condition logs no event. It substitutes for the event of the loss, which
     * a starting node needs time to find. */
    DATABASE_LOSS_AT_START,
    DATABASE_SYNCHRONOUS, /* Commits wait for a standby. This is no problem, and logs no event. */
    DATABASE_CONDITIONS
};

/* DATABASE_HAS_FORGOTTEN begins again if its event expires before an operator has acknowledged it.
 * The acknowledgement is a note of this topic whose key is the event's seq, and it covers all
 * earlier losses too. */
#define DATABASE_LOSSES_ACKNOWLEDGED "lost-commits-acknowledged"
/* The topic of the losses themselves. Each note has the words " stored from TIME to TIME". */
#define DATABASE_LOSSES "lost-commits"
/* The key of such a note begins with this text if no node could prove the loss. */
#define DATABASE_LOSS_POSSIBLE "possible "
/* The topic and key of the note that lists the expected standbys. Deleting the note ends
 * DATABASE_STANDBY_GONE. */
#define DATABASE_STANDBYS     "database-standbys"
#define DATABASE_STANDBYS_KEY "names"

/* Returns true if the condition is active, and copies the details to text unless that is NULL. This
 * function and the next two work with any engine. */
bool store_has_condition(struct store *store, enum database_condition condition, char *text,
                         size_t size);
/* Returns true if any condition more serious than a warning is active. */
bool store_has_problem(struct store *store);
/* Returns true if a commit failure with this error is reported as a condition, and so needs no
 * separate event. */
bool store_reports_as_condition(const struct store *store, int error);

struct database_params {
    int64_t limit;       /* maximum size of the store in octets, or 0 for no limit */
    bool must_be_unused; /* opening fails with X4_EBUSY if a node is connected */
    /* The path of an existing file in which the node records its commit progress, so that the next
     * start can detect lost commits. May be NULL. The string is needed only while opening. */
    const char *history;
    /* Makes a read-only opening fail, too, if the database role or a connection pooler would keep a
     * node from starting. */
    bool must_allow_start;
    /* Makes a read-only opening fail if another server of the address has superseded this one. Each
     * server that does not answer costs a few seconds. */
    bool asks_other_servers;
    /* May be NULL. Called by store_dispatch() when a condition begins or has a further cause, and
     * with text NULL when it has ended. */
    void (*condition)(void *ctx, enum database_condition condition, const char *text);
    void *ctx;
};

struct database_module {
    const char *version;             /* the program version that the module was built for */
    const struct engine_ops *engine; /* store_params.directory is the address */
    /* Writes the address without its secrets, or what is wrong with it (X4_ECONFIG). */
    int (*describe)(const char *address, char *text, size_t size);
    /* Writes the value of a libpq parameter, taken from the address or else from the environment,
     * or "" if it is not set. */
    void (*parameter)(const char *address, const char *keyword, char *text, size_t size);
};

/* Loads the module, which is never unloaded. On failure, returns NULL with the reason in text. */
const struct database_module *database_load(char *text, size_t size);
