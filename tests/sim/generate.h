/* SPDX-License-Identifier: Apache-2.0 */
/* From a seed to a plan: a network, what is sent in it, and what breaks. */
#pragma once

#include "plan.h"

/* What a plan may have. */
struct sim_choice {
    const char *only;    /* names of faults, joined by ','; NULL: all */
    const char *without; /* NULL: none is left out */
    const char *with;    /* hardships that every plan has, or "all"; NULL: each by chance */
    bool dense;          /* lists, redirections and resumption in every plan, and little else */
    bool cluster;        /* small plans that all have one */
};
void sim_generate(uint64_t seed, const struct sim_choice *choice, struct sim_plan *plan);
/* list: names joined by ',', or NULL. */
bool sim_is_listed(const char *list, const char *name);
/* Is it one of the faults that are wanted? */
bool sim_is_chosen(const struct sim_choice *choice, const char *fault);
