/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of x400aftn in state.db. They are described in docs/internals/aftn.md. */
#pragma once

#include "gateway/state/sql.h"

enum { SCHEMA_VERSION = 2 };

/* These implement the callbacks migrate() and keep_house() of struct gateway_program. */
int schema_migrate(const struct gateway *g, int found, struct why *why);
void schema_sweep(const struct gateway *g);
/* migration.c: migrates any remaining version 1 records to the tables. */
int migrate_version_1(struct state *s, struct why *why);
/* migration.c: gives all version 2 rows their current form. */
int migrate_version_2(const struct gateway *g);
