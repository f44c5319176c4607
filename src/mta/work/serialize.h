/* SPDX-License-Identifier: Apache-2.0 */
/* Copies of one message, and reports on it, may make the same claims, such as "this recipient has
 * been delivered to" (dedup/claim.h). A claim is seen by others only when it is durable. So objects
 * about the same message that arrive together are serialized: each is decided upon when the commit
 * of the one before has ended. */
#pragma once

#include "mta/work/decision.h"

#include <stdint.h>

struct mts_apdu;

enum {
    MTA_SERIALIZER_BUCKETS = 256,
    /* So many decisions may wait for one message. A limit is needed because a reception outlives
       its association. */
    MTA_SERIALIZER_DEPTH = 64,
};

struct mta_serializer {
    struct list bucket[MTA_SERIALIZER_BUCKETS];
};

/* The place of a decision among those about the same message. Zeroed, it has none. */
struct mta_ticket {
    struct list link;
    struct list *bucket;
    uint64_t key;
    struct mta_decision *waiting; /* NULL: it is first */
};

void mta_serializer_init(struct mta_serializer *all);
/* Counts the copies of this message, and the reports on it, that are not durable yet. */
size_t mta_serializer_count(const struct mta_serializer *all, const struct mts_apdu *apdu);
/* Gives a decision its place, unless it has one. Returns true if it must wait for its turn. If too
 * many are waiting it goes ahead, and its commit may then fail. */
bool mta_serializer_enter(struct mta_serializer *all, struct mta_ticket *ticket,
                          const struct mts_apdu *apdu, struct mta_decision *decision);
/* Is called when the commit of the first has ended. Returns the decision whose turn it is now, or
 * NULL. */
struct mta_decision *mta_serializer_leave(struct mta_ticket *ticket);
/* Drops all waiting decisions, when the MTA is freed. */
void mta_serializer_clear(struct mta_serializer *all);
