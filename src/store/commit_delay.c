/* SPDX-License-Identifier: Apache-2.0 */
#include "store/commit_delay.h"

/* A commit as such costs the server about as much as this many messages in it (bench_server). A
 * large group therefore hardly waits, which would only leave the event loop idle during its commit.
 */
enum { COMMIT_IN_MESSAGES = 8 };

void linger_begin(struct lingering *linger, unsigned committed, int64_t began_ns, int64_t now_ns)
{
    const int64_t took_ns = now_ns - began_ns;
    const int64_t fixed_ns = took_ns * COMMIT_IN_MESSAGES / (COMMIT_IN_MESSAGES + committed);

    linger->expected = committed + linger->queued;
    linger->wait_ns = fixed_ns < LINGER_MAX_NS ? fixed_ns : LINGER_MAX_NS;
    linger->until_ns = now_ns + linger->wait_ns;
    linger->stale_ns = now_ns + 2 * linger->wait_ns;
}

void linger_add(struct lingering *linger, int64_t now_ns)
{
    if (linger->queued++ == 0 && now_ns < linger->stale_ns)
        linger->until_ns = now_ns + linger->wait_ns;
}

bool linger_goes_on(const struct lingering *linger, int64_t now_ns)
{
    return linger->queued > 0 && linger->queued < linger->expected && now_ns < linger->until_ns;
}
