/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts messages, probes and reports from connectors and from local users, and rejects them while
 * the disk is nearly full. Connectors use inbound.h; read that file first.
 *
 * The content is written to the store in chunks as it arrives, so memory use is bounded. At the
 * end, the object and all resulting changes are written in one transaction. The caller is notified
 * when the transaction is durable, and must not acknowledge the message earlier. An interrupted
 * reception can be resumed from its last checkpoint (partials.h). Everything runs on the event
 * loop, except for reading saved receptions back from the store. */
#pragma once

#include "mta/accept/inbound.h"

struct mta_accept {
    struct list partials;        /* receptions that can be resumed, newest first */
    struct list keyed;           /* submissions that idempotency.c has not answered yet */
    struct mta_refresh *refresh; /* fetches the resumable receptions of other nodes */
    unsigned receptions;         /* counts those that have begun */
};

/* Checks the free disk space, updates the result of mta_has_room(), and lets the store return
 * the space that it no longer needs. */
void mta_check_room(struct mta *mta);
/* A message with many recipients is processed in batches. mta_in_decide_all() finishes all messages
 * in progress immediately; mta_in_free_deciding() discards them. */
void mta_in_decide_all(struct mta *mta);
void mta_in_free_deciding(struct mta *mta);
