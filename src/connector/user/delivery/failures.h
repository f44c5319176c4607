/* SPDX-License-Identifier: Apache-2.0 */
/* The entries whose deliveries have failed. This is kept for the node, because a user agent that
 * crashes at one message would otherwise never get those behind it. */
#pragma once

#include "base/json.h"

/* Beyond so many entries, the one that has not failed for the longest time is forgotten. */
enum { DELIVERY_FAILURES_MAX = 65536 };

struct delivery_failure {
    int64_t entry;
    int64_t failed_at; /* last; monotonic */
    unsigned attempts;
};

/* It begins as zeros. */
struct delivery_failures {
    json_t *by_entry; /* [failed_at, attempts] each, the oldest failure first; or NULL */
};

/* An entry that is not known has had no attempts. */
struct delivery_failure delivery_failures_get(const struct delivery_failures *all, int64_t entry);
/* Without memory the failures of this entry are forgotten. */
void delivery_failures_put(struct delivery_failures *all, struct delivery_failure failure);
void delivery_failures_free(void *delivery_failures);
