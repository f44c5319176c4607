/* SPDX-License-Identifier: Apache-2.0 */
/* Takes over objects from connectors and from local users. Connectors use inbound.h, the file to
 * read first.
 *
 * The content goes to the store in chunks while it arrives, so memory stays bounded. At the end the
 * object and all that follows from it are written in one transaction, and the caller is told only
 * when that is durable. Then, and not before, it may acknowledge. A reception that breaks off can
 * be resumed from its last checkpoint (partials.h). All of it runs on the event loop, but for the
 * reading of partials. */
#pragma once

#include "mta/accept/inbound.h"

struct mta_accept {
    struct list partials;        /* receptions that can be resumed, newest first */
    struct mta_refresh *refresh; /* of those that other nodes have */
};

/* Checks the free space on the disk, and sets what mta_has_room() says. */
void mta_check_room(struct mta *mta);
/* Completes at once the decisions that are being made in portions, or frees them. */
void mta_in_decide_all(struct mta *mta);
void mta_in_free_deciding(struct mta *mta);
