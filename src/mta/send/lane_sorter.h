/* SPDX-License-Identifier: Apache-2.0 */
/* Puts the items for a SWIM gateway into the lanes of their targets (mta/queue/lanes.h). An item's
 * lane is not stored, but derived from its envelope. The same code therefore handles new mail, a
 * restart, mail from another node or an older release, and a change of the targets. */
#pragma once

#include "mta/queue/lanes.h"

/* Follows a new configuration: the queues of SWIM gateways get lanes, and others lose them.
 * `before` is the previous directory, or NULL. */
void mta_lanes_configure(struct mta *mta, const struct directory *before);
/* Sorts a batch of items. The rest follow in the background, and the queue is kicked after each
 * batch. The queue must have lanes. */
void mta_lanes_sort(struct mta_queue *q);
