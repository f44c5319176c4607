/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's guard against a wrong wall clock (base/clock_guard.h), whose state is saved in
 * state.db. A process has one guard, and any thread may use it. In a command that only inspects the
 * database, the guard is not started and follows the wall clock. */
#pragma once

#include "gateway/core/core.h"

/* Call this when the database has been opened, before anything in it can expire. */
void expiry_clock_start(const struct gateway *g);
/* Logs the guard's changes, and saves its state when that is due. Call this regularly. */
void expiry_clock_keep(const struct gateway *g);

/* Returns the current time for expiring rows that are kept for at most longest_ms. */
int64_t expiry_clock_now(int64_t longest_ms);
bool expiry_clock_has_expired(int64_t written_ms, int64_t keep_ms);
