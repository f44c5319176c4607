/* SPDX-License-Identifier: Apache-2.0 */
/* The sending half of the gateway's P1 endpoint. All threads hand their APDUs to the MTA over a few
 * shared associations, which are opened when they are needed and released when they lie idle. */
#pragma once

#include "gateway/state/spool.h"

/* Returns NULL if there is no memory. */
struct p1_pool *p1_pool_new(const struct gateway *g);
void p1_pool_free(struct p1_pool **pool);
/* Transfers the APDU that consists of head and rest, and waits for the acknowledgement. With X4_OK
 * the MTA is responsible for it, and with X4_EBUSY it certainly is not. After any other error the
 * MTA may or may not have taken it. */
int p1_pool_send(struct p1_pool *pool, struct slice head, struct run rest, int64_t deadline,
                 struct why *why);
/* Releases the associations that have been unused for so long. */
void p1_pool_release(struct p1_pool *pool, int64_t idle_ms);
