/* SPDX-License-Identifier: Apache-2.0 */
/* Removes the free pages of an SQLite database, in a copy or in place. The store and the gateways
 * both use this. All functions return SQLite's result codes. */
#pragma once

#include <sqlite3.h>

/* Writes a consistent copy without free pages to an empty file. The file is given as a descriptor,
 * because it may be unlinked already, or be in a directory that this process cannot access. The
 * connection must have been opened with SQLITE_OPEN_URI, and may be read-only. */
int vacuum_into(sqlite3 *db, int fd);
/* Opens such a copy, without locking and without rollback. Close *db even after a failure. */
int vacuum_open_copy(int fd, sqlite3 **db);
/* Shrinks a database that nobody else uses, in one transaction. This needs free space for the
 * data both beside the database and in the temporary directory. */
int vacuum_in_place(sqlite3 *db);
