/* SPDX-License-Identifier: Apache-2.0 */
/* The guard against a wrong wall clock (base/clock_guard.h). Its state is saved in ".work/clock".
 * Only the main thread uses it. */
#pragma once

#include "prog/x400drop/core/core.h"

void expiry_clock_start(struct drop *d);
/* Saves the guard's state when that is due, and reports a jump. Call this in each round. */
void expiry_clock_keep(struct drop *d);
/* Returns the guard, which has just read the clocks. */
const struct clock_guard *expiry_clock(struct drop *d);
/* Returns true if a file that was last changed at this time is older than the setting "keep". */
bool expiry_clock_is_too_old(struct drop *d, time_t changed_s);
bool expiry_clock_is_older_than(struct drop *d, time_t changed_s, int64_t days);
