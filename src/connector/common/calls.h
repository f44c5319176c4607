/* SPDX-License-Identifier: Apache-2.0 */
/* The interface to the guard (guard.h) for connector code that accepts incoming connections. The
 * guard limits connections that have not bound yet, and blocks addresses whose binds keep failing.
 * These functions make the server's limits hold for all kinds of connector together, and they log
 * and store the blocks. A kind asks calls_admit() before it accepts a connection, and later reports
 * whether the bind has succeeded. The functions also limit how often events about a caller are
 * logged. */
#pragma once

#include "connector/common/guard.h"

struct connectors;

int calls_init(struct connectors *all); /* X4_ENOMEM */
/* Gives the guard the server's limits. At the start this also restores the stored blocks; after a
 * change of the configuration it ends all blocks. */
void calls_configure(struct connectors *all, bool at_start);
/* Widens the limits for users, after calls_configure(), so that so many can bind at once. */
void calls_expect_users(struct connectors *all, int64_t count);
/* Returns true if the connection may be accepted, and the caller must then call guard_take().
 * Another connection may be closed to make way for it. */
bool calls_admit(struct connectors *all, const struct guard_call *call, const struct io_addr *local,
                 struct guard_verdict *verdict);
void calls_bound(struct connectors *all, struct guard_ticket *ticket);
/* The connection ended without a bind, or the bind was refused because of the caller's identity. */
void calls_failed(struct connectors *all, struct guard_ticket *ticket, const struct io_addr *peer);
/* May an event about this caller be logged? The limit keeps strangers from filling the log. */
bool calls_may_log(struct connectors *all, const struct guard_ticket *ticket);
