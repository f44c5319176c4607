/* SPDX-License-Identifier: Apache-2.0 */
/* Conditions that need several entries to come about. Each is in a few of the plans, or in all if
 * it is asked for, and has chance of its own. */
#pragma once

#include "generate.h"

#include <stdio.h>

/* Adds to a finished plan. */
void sim_hardships_generate(struct sim_plan *plan, const struct sim_choice *choice, int64_t span);
/* Are these, joined by ',', all names of hardships, or "all"? */
bool sim_hardships_exist(const char *list);
void sim_hardships_print(FILE *out);
