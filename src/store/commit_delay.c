/* SPDX-License-Identifier: Apache-2.0 */
/* Computes how long the writer of a shared store waits for more messages before it commits;
 * commit_delay.h says why it does. */
#include "store/commit_delay.h"

/* The fixed cost of a commit is about as high as the cost of this many messages in it (measured
 * with bench_server). So the wait after a large group is short in proportion. That is intended: a
 * still larger group would only leave the event loop idle during its commit. */
enum { COMMIT_IN_MESSAGES = 8 };

void commit_delay_begin(struct commit_delay *delay, unsigned committed, int64_t began_ns,
                        int64_t now_ns)
{
    const int64_t took_ns = now_ns - began_ns;
    const int64_t fixed_ns = took_ns * COMMIT_IN_MESSAGES / (COMMIT_IN_MESSAGES + committed);

    delay->expected = committed + delay->queued;
    delay->wait_ns = fixed_ns < COMMIT_DELAY_MAX_NS ? fixed_ns : COMMIT_DELAY_MAX_NS;
    delay->until_ns = now_ns + delay->wait_ns;
    delay->stale_ns = now_ns + 2 * delay->wait_ns;
}

void commit_delay_add(struct commit_delay *delay, int64_t now_ns)
{
    if (delay->queued++ == 0 && now_ns < delay->stale_ns)
        delay->until_ns = now_ns + delay->wait_ns;
}

bool commit_delay_goes_on(const struct commit_delay *delay, int64_t now_ns)
{
    return delay->queued > 0 && delay->queued < delay->expected && now_ns < delay->until_ns;
}
