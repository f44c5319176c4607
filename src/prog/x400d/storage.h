/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the store that x400d's settings (the node file) name: chooses SQLite or PostgreSQL, opens
 * it, and turns what it reports into events. */
#pragma once

#include "store/database.h"
#include "store/shared.h"

#include <limits.h>

struct daemon;

struct storage {
    const struct engine_ops *engine;
    const char *name; /* for people: without a password */
    char address[256];
    char file[PATH_MAX];    /* the main one of a store in files; else empty */
    char history[PATH_MAX]; /* the record of commits to a database; empty if there is none */
    struct store_listener listener;
    int64_t since_ms[DATABASE_CONDITIONS];
    bool fenced; /* The event loop was stopped because other nodes took this one for dead. */
};

/* Chooses the engine by the node file. Call it before the process is confined. After X4_ECONFIG,
 * standard error has the reason. */
int storage_choose(struct daemon *d);
/* Chooses the engine for another store, whose path or address is `place`. The error message begins
 * with `setting`, which says where that was given. */
int storage_choose_for(const struct daemon *d, const char *place, const char *setting,
                       struct storage *s);
int storage_open(struct daemon *d);
/* Raises the events for damage that opening has found, once the store can keep them. */
void storage_log_wal_damage(struct daemon *d);
