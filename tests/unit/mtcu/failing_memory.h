/* SPDX-License-Identifier: Apache-2.0 */
/* Simulates a host that runs out of memory, by wrapping malloc() and realloc(). */
#pragma once

#include <stddef.h>

/* All allocations fail after this many have succeeded. It is initially SIZE_MAX. */
extern size_t allocations_left;
