/* SPDX-License-Identifier: Apache-2.0 */
/* How a kind that listens uses the guard (guard.h), so that the server's limits hold for all kinds
 * together, and blocks are logged and stored. A kind asks calls_admit() before it accepts a
 * connection, and later reports whether the bind has succeeded. */
#pragma once

#include "connector/common/guard.h"

struct connectors;

int calls_init(struct connectors *all); /* X4_ENOMEM */
/* Applies the server's limits. At the start the stored blocks hold again; a change ends all. */
void calls_configure(struct connectors *all, bool at_start);
/* Is the connection accepted? Then guard_take() must follow. Another connection may be evicted. */
bool calls_admit(struct connectors *all, const struct guard_call *call, const struct io_addr *local,
                 struct guard_verdict *verdict);
void calls_bound(struct connectors *all, struct guard_ticket *ticket);
/* The connection ended without a bind, or the bind was refused because of the caller's identity. */
void calls_failed(struct connectors *all, struct guard_ticket *ticket, const struct io_addr *peer);
/* May an event about this caller be logged? The limit keeps strangers from filling the log. */
bool calls_may_log(struct connectors *all, const struct guard_ticket *ticket);
