/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the server for a new connection. The servers are tried in their configured order, but
 * those that have recently failed come last. A working connection never moves to another server. */
#pragma once

#include "prog/x400swim/broker/engine.h"

/* Opens a connection and its link. Returns the engine, which has the result. */
typedef const struct engine *failover_attempt_fn(void *ctx, struct endpoint endpoint);

/* Makes attempts until a server has accepted or refused the link's address. */
int failover_connect(struct broker *broker, failover_attempt_fn *attempt, void *ctx,
                     struct why *why);
/* Call this before closing a connection that has not carried a message. If its server has failed,
 * the next connections prefer the other servers. */
void failover_note_unproven(const struct engine *e);
