/* SPDX-License-Identifier: Apache-2.0 */
/* The engine's functions for store/lookup.h. */
#pragma once

#include "store/engine.h"

int pg_find_digests(struct engine *engine, struct store_digests digests, bool *stored);
int pg_count_deliveries(struct engine *engine, struct store_count *counts, size_t count);
