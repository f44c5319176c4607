/* SPDX-License-Identifier: Apache-2.0 */
/* Lets the writer of a shared store wait for callers that are about to come back.
 *
 * A busy caller sends its next message as soon as the last one is acknowledged. A writer that never
 * rests has begun the next commit by then, so the callers fall into small groups that wait for each
 * other: a message takes two round trips, and the server pays often for what a commit costs as
 * such. So after a commit the writer waits until as many messages are in hand as at its end.
 *
 * It waits no longer than a further commit would take as such. Two messages must have been in hand
 * together just before, so a lone one never waits. Times are nanoseconds of any clock. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum { COMMIT_DELAY_MAX_NS = 10 * 1000 * 1000 }; /* also after a commit that took seconds */

struct commit_delay {
    unsigned queued;   /* messages that wait for the next commit */
    unsigned expected; /* in hand at the end of the last */
    int64_t wait_ns;   /* how long the first of them may wait for the others */
    int64_t until_ns;  /* the end of that */
    int64_t stale_ns;  /* a message that is the first after this time is on its own */
};

/* A commit with so many messages, which have left queued, has just ended. */
void commit_delay_begin(struct commit_delay *delay, unsigned committed, int64_t began_ns,
                        int64_t now_ns);
/* A message has been queued. */
void commit_delay_add(struct commit_delay *delay, int64_t now_ns);
/* True: the next commit waits for further messages, at most until until_ns. */
bool commit_delay_goes_on(const struct commit_delay *delay, int64_t now_ns);
