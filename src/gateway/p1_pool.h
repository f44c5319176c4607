/* SPDX-License-Identifier: Apache-2.0 */
/* Gives APDUs to the MTA, over a few associations that all threads share. */
#pragma once

#include "gateway/spool.h"

struct p1_pool *p1_pool_new(const struct gateway *g); /* NULL: out of memory */
void p1_pool_free(struct p1_pool **pool);
/* The APDU is head and rest. X4_OK: the MTA is responsible for it. X4_EBUSY: it has not taken it.
 * After other errors it may have. */
int p1_pool_send(struct p1_pool *pool, struct slice head, struct run rest, int64_t deadline,
                 struct why *why);
/* Releases the associations that have been unused for so long. */
void p1_pool_release(struct p1_pool *pool, int64_t idle_ms);
