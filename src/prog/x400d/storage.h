/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the store named in the node configuration file, using SQLite or PostgreSQL, and logs the
 * store's status changes as events. */
#pragma once

#include "store/database.h"
#include "store/shared.h"

#include <limits.h>

struct daemon;

struct storage {
    const struct engine_ops *engine;
    const char *name; /* display name, without any password */
    char address[256];
    char file[PATH_MAX];    /* the main file of a file-based store; otherwise empty */
    char history[PATH_MAX]; /* path of the file that records database commits, or empty */
    struct store_listener listener;
    int64_t since_ms[DATABASE_CONDITIONS];
    bool fenced; /* The event loop was stopped because other nodes declared this node dead. */
};

/* Selects the database engine for the configured store. Call it before the process is confined. On
 * X4_ECONFIG, the reason is printed to standard error. */
int storage_choose(struct daemon *d);
/* Selects the engine for another store, whose path or address is `place`. `setting` is the name of
 * the option or key that specified it, for error messages. */
int storage_choose_for(const struct daemon *d, const char *place, const char *setting,
                       struct storage *s);
/* Writes and returns the value for database_params.history. The file may not exist. */
const char *storage_history_path(char path[PATH_MAX]);
int storage_open(struct daemon *d);
/* Logs events for WAL damage found while opening the store. Call it once events can be stored. */
void storage_log_wal_damage(struct daemon *d);
