/* SPDX-License-Identifier: Apache-2.0 */
/* The engine that keeps the store in a PostgreSQL database, which several nodes may share
 * (docs/internals/postgresql.md). It implements store/store.h and store/shared.h.
 *
 * It is built as a module, which the daemon loads only if it needs it (store/database.h). Its
 * sub-folders are, from the bottom: connection/ (one connection), sql/ (tables and statements),
 * node/ (what the threads of a node share), read/ and write/. This folder puts them together:
 * engine.c, which is the file to read first, opens the engine and starts its own two threads
 * (watcher.c, maintenance.c). */
#pragma once

#include "store/postgresql/node/node.h"

extern const struct database_module database_postgresql __attribute__((visibility("default")));

/* ---- watcher.c ---- */
void *pg_watcher_main(void *engine);
void pg_ask_poll(struct engine *engine);
void pg_deliver_results(struct engine *engine, const struct store_listener *to);

/* ---- maintenance.c ---- */
void *pg_maintenance_main(void *engine);
int64_t pg_free_space(struct engine *engine);
int64_t pg_capacity(struct engine *engine);
