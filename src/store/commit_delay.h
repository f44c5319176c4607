/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether the thread that writes to a database server delays a commit, so that more
 * messages share it.
 *
 * A busy sender transmits its next message as soon as the last one is acknowledged. A writer that
 * never waits has begun its next commit by then. The senders would fall into small groups that wait
 * for each other: each message would take two round trips, and the server would pay the fixed cost
 * of a commit often. So after a commit the writer waits until as many messages are queued as that
 * commit held, plus those that were queued when it ended.
 *
 * It waits no longer than the fixed part of a commit takes. A lone message never waits, because at
 * least two must have been pending together just before. Times are nanoseconds of any clock. */
#pragma once

#include <stdint.h>

enum { COMMIT_DELAY_MAX_NS = 10 * 1000 * 1000 }; /* upper limit, even after a very slow commit */

struct commit_delay {
    unsigned queued;   /* messages that wait for the next commit */
    unsigned expected; /* messages in the last commit, plus those queued at its end */
    int64_t wait_ns;   /* how long the first queued message may wait for the others */
    int64_t until_ns;  /* when that wait ends */
    int64_t stale_ns;  /* if the first message comes after this time, it does not wait */
};

/* Call it when a commit has completed. The committed messages no longer count as queued. */
void commit_delay_begin(struct commit_delay *delay, unsigned committed, int64_t began_ns,
                        int64_t now_ns);
/* A message has been queued. */
void commit_delay_add(struct commit_delay *delay, int64_t now_ns);
/* Returns true if the next commit should wait for more messages, at most until until_ns. */
bool commit_delay_goes_on(const struct commit_delay *delay, int64_t now_ns);
