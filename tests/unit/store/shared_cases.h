/* SPDX-License-Identifier: Apache-2.0 */
/* The contract of store/shared.h, for any shared engine. */
#pragma once

#include "store/store.h"

struct shared_engine {
    const char *name;
    /* Makes an empty database, and sets engine, directory and threaded. */
    void (*create)(struct store_params *params);
    void (*destroy)(void);
};

/* Returns how many cases failed. */
int run_shared_cases(const struct shared_engine *with);
