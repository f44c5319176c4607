/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's store: which kind it is, opening it, and what it has to report. */
#pragma once

#include "store/database.h"
#include "store/shared.h"

struct daemon;

struct storage {
    const struct engine_ops *engine;
    const char *name; /* for people: without a password */
    char address[256];
    struct store_listener listener;
    int64_t since_ms[DATABASE_CONDITIONS];
    bool fenced; /* the event loop was stopped for that */
};

/* By the node file, and before the process is confined. X4_ECONFIG: stderr has the reason. */
int storage_choose(struct daemon *d);
/* The same for another place; setting says where that was given. */
int storage_choose_for(const struct daemon *d, const char *place, const char *setting,
                       struct storage *s);
int storage_open(struct daemon *d);
/* Raises the events for damage that opening has found, once the store can keep them. */
void storage_log_wal_damage(struct daemon *d);
