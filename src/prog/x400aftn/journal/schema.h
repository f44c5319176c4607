/* SPDX-License-Identifier: Apache-2.0 */
/* The tables that x400aftn has in state.db. docs/internals/aftn.md says what each is for. */
#pragma once

#include "gateway/state/sql.h"

enum { SCHEMA_VERSION = 2 };

/* For gateway_program.migrate and keep_house. */
int schema_migrate(const struct gateway *g, int found, struct why *why);
void schema_sweep(const struct gateway *g);
/* migration.c: moves what is left of version 1 into the tables. */
int migrate_version_1(struct state *s, struct why *why);
