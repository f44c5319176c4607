/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps track of the oldest item of a queue, for mta_queue_oldest(). Only queue.c uses this. */
#pragma once

#include "mta/queue/queue.h"

/* Call these after an item is added to a list of its queue, and when it is removed from that
 * list. */
void mta_oldest_add(struct mta_item *item);
void mta_oldest_remove(struct mta_item *item);
