/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts messages, probes and reports from connectors and from local users, and refuses them while
 * the disk is nearly full. Connectors use inbound.h, the file to read first.
 *
 * The content goes to the store in chunks while it arrives, so memory stays bounded. At the end the
 * object and all that follows from it are written in one transaction, and the caller is told only
 * when that is durable. Then, and not before, it may acknowledge. A reception that breaks off can
 * be resumed from its last checkpoint (partials.h). Everything runs on the event loop, except for
 * reading such saved receptions back from the store. */
#pragma once

#include "mta/accept/inbound.h"

struct mta_accept {
    struct list partials;        /* receptions that can be resumed, newest first */
    struct list keyed;           /* submissions that idempotency.c has not answered yet */
    struct mta_refresh *refresh; /* fetches the partials of other nodes */
};

/* Checks the free space on the disk, and sets what mta_has_room() says. */
void mta_check_room(struct mta *mta);
/* A message with many recipients is decided upon in portions. For the decisions that are under way,
 * the first function does all remaining portions at once, and the second frees them. */
void mta_in_decide_all(struct mta *mta);
void mta_in_free_deciding(struct mta *mta);
