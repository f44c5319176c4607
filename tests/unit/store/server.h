/* SPDX-License-Identifier: Apache-2.0 */
/* The database that ./with-postgresql provides. */
#pragma once

#include "store/postgresql/postgresql.h"
#include "store/postgresql/write/write.h"

const char *server_address(void); /* NULL: there is none */
/* Empties the database, and sets engine and directory. */
void server_new_store(struct store_params *params);
/* Runs statements in a session that stays open. Returns the first value of the last, or 0. */
int64_t server_sql(const char *sql);
