/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA's time, and its guard against a wrong wall clock (base/clock_guard.h). The guard's state
 * is saved in a note, so it survives a restart, and reaches the host that takes over after a
 * failover.
 *
 * The nodes of an active/active cluster judge each other's timestamps, so they must all use the
 * same time, the cluster time. A node keeps it as an offset from its monotonic clock, which nobody
 * can set. mta_wall() returns the host's time only if that is close to the cluster time. */
#pragma once

#include "base/clock_guard.h"
#include "mta/core/core.h"

enum { MTA_CLOCK_TOLERANCE_MS = 5000 }; /* between the nodes of a cluster */

struct mta_clock {
    struct clock_guard guard;
    int64_t steady_since_ms;
    bool has_gone_back; /* Housekeeping has yet to reschedule the retries. */

    /* These are set only in a cluster (mta/active/clocks.c). An offset is a wall-clock time minus
     * the monotonic time. */
    bool has_cluster_time;
    int64_t cluster_offset_ms;
    int64_t host_offset_ms; /* when the clocks were last compared */
    bool is_changing;       /* The nodes' clocks show another time, which is not adopted yet. */
};

/* Reads the clock instead of the cached time, because the process may have been suspended during
 * this iteration of the event loop. */
int64_t mta_fresh_now(const struct mta *mta);
/* Returns the host's wall clock, even if it differs from the cluster time. */
int64_t mta_host_wall(const struct mta *mta);

/* Reads the guard's saved state. This blocks on the store, so use it only at startup. */
struct slice mta_clock_load(struct mta *mta, char saved[CLOCK_GUARD_TEXT]);
void mta_clock_start(struct mta *mta, struct slice saved);
void mta_clock_save_if_due(struct mta *mta);
/* Returns the guard, which has just read the clocks. Use it for every decision to expire or delete
 * something because of its age. */
const struct clock_guard *mta_clock(const struct mta *mta);
/* Returns true if two readings differ by no more than the tolerance between nodes. */
bool mta_clocks_match(int64_t a_ms, int64_t b_ms);
/* Returns false while the cluster time may be about to change. */
bool mta_clock_is_agreed(const struct mta *mta);
/* Returns the wall-clock time of the last large jump, or of the start if there has been none. */
int64_t mta_clock_steady_since(const struct mta *mta);
/* Returns the wall-clock time after the delay. It uses a reading of the guard, which thus notices
 * even a brief error of the clock, so that the retry is scheduled anew after the correction. */
int64_t mta_retry_time(const struct mta *mta, int64_t delay_ms);
/* Returns true if the time is so far in the future that the clock must have gone back since. */
bool mta_clock_is_far_ahead(const struct mta *mta, int64_t wall_ms);
