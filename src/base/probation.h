/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a new connection shows that a link works. A tunnel, a proxy or a faulty peer may
 * accept every connection and then lose it, so a link whose connections have failed repeatedly is
 * on probation. It is still used, but routing and health treat it as failing until it has confirmed
 * a transfer or has stayed connected for PROBATION_MS.
 *
 * Only connections that were established count. A peer that restarts ends one connection and then
 * refuses several, and is trusted again as soon as it accepts one. Times are monotonic. */
#pragma once

#include <stdint.h>

enum {
    PROBATION_FAILURES = 2,
    /* This must exceed the time that a tunnel needs to find that its far end is unreachable. */
    PROBATION_MS = 30 * 1000,
    /* If no transfer has broken for this long, the messages that failed are no longer queued, and
     * only new mail can test the link. */
    PROBATION_LAPSE_MS = 30 * 60 * 1000,
    /* The repetitions of a failure that are logged before base/throttle.h limits them. */
    PROBATION_LINES_LOGGED = 9,
};

struct probation {
    unsigned failures; /* consecutive failed connections, up to PROBATION_FAILURES */
    int64_t failed_at;
};

static inline bool probation_applies(const struct probation *p)
{
    return p->failures >= PROBATION_FAILURES;
}

/* Records the failure of a connection that was established at connected_at. One outage breaks all
 * parallel connections, so these count once. Returns false for those after the first. */
static inline bool probation_count_failure(struct probation *p, int64_t connected_at, int64_t now)
{
    if (p->failures && connected_at < p->failed_at)
        return false;
    if (p->failures < PROBATION_FAILURES)
        p->failures++;
    p->failed_at = now;
    return true;
}

/* Call this when the link has confirmed a transfer, or has stayed connected for PROBATION_MS. */
static inline void probation_end(struct probation *p)
{
    p->failures = 0;
}
