/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA's guard against a wrong wall clock (base/clock_guard.h). Its state is saved in a note, so
 * it survives a restart, and reaches the host that takes over after a failover. */
#pragma once

#include "base/clock_guard.h"
#include "mta/core/core.h"

enum { MTA_CLOCK_TOLERANCE_MS = 5000 }; /* between the nodes of a cluster */

struct mta_clock {
    struct clock_guard guard;
    int64_t steady_since_ms;
    bool has_gone_back; /* Housekeeping has yet to reschedule the retries. */

    /* These are used only in a cluster (mta/active/clocks.c). */
    /* The wall clock minus the monotonic clock, when this node last agreed with the others. */
    int64_t agreed_lead_ms;
    /* How far the working nodes are ahead of this one, if that is as much as a large jump. The
     * guard follows their time, because they write the timestamps that it will have to judge. */
    int64_t others_ahead_ms;
};

/* Starts the guard from the saved state. This blocks on the store, so use it only at startup. */
void mta_clock_load(struct mta *mta);
void mta_clock_save_if_due(struct mta *mta);
/* Returns the guard, which has just read the clocks. Use it for every decision to expire or delete
 * something because of its age. */
const struct clock_guard *mta_clock(const struct mta *mta);
/* Returns false in a cluster if the clock has been set, and the other nodes have not agreed yet. */
bool mta_clock_is_agreed(const struct mta *mta);
/* Returns the wall-clock time of the last large jump, or of the start if there has been none. */
int64_t mta_clock_steady_since(const struct mta *mta);
/* Returns true if the time is so far in the future that the clock must have gone back since. */
bool mta_clock_is_far_ahead(const struct mta *mta, int64_t wall_ms);
