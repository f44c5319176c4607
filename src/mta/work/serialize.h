/* SPDX-License-Identifier: Apache-2.0 */
/* Copies of one message, and reports on it, may make the same claims (claim.h), which others see
 * only when they are durable. So those that arrive together stand in line: each is decided upon
 * when the commit of the one before has ended. */
#pragma once

#include "mta/work/decision.h"

#include <stdint.h>

struct mts_apdu;

enum {
    MTA_SERIALIZER_BUCKETS = 256,
    MTA_SERIALIZER_DEPTH = 64, /* limited, since a reception outlives its association */
};

struct mta_serializer {
    struct list bucket[MTA_SERIALIZER_BUCKETS];
};

/* A place in a line; zeroed: none. */
struct mta_ticket {
    struct list link;
    struct list *bucket;
    uint64_t key;
    struct mta_decision *waiting; /* NULL: it is first */
};

void mta_serializer_init(struct mta_serializer *lines);
/* Copies of this message, and reports on it, that are not durable yet. */
size_t mta_serializer_count(const struct mta_serializer *lines, const struct mts_apdu *apdu);
/* Puts a reception in line, unless it is already. True: it must wait. If the line is full it goes
 * ahead, and its commit may fail. */
bool mta_serializer_enter(struct mta_serializer *lines, struct mta_ticket *ticket,
                          const struct mts_apdu *apdu, struct mta_decision *decision);
/* The first leaves. Returns whose turn it is now, or NULL. */
struct mta_decision *mta_serializer_leave(struct mta_ticket *ticket);
/* Empties all lines, and passes on those that wait. */
void mta_serializer_clear(struct mta_serializer *lines);
