/* SPDX-License-Identifier: Apache-2.0 */
/* Counts failed outbound transfers, for the alerts and the traffic statistics. */
#pragma once

#include "mta/convert/extension_encoding.h"
#include "mta/queue/queue.h"

/* Counts a failure for the item and its queue. began_ms is the wall-clock time at which the
 * transfer began. */
void mta_count_failed_transfer(struct mta *mta, struct mta_item *item, const struct mta_failed *f,
                               enum mta_encoding_risk risk, int64_t began_ms);
/* Returns true if the item should take another route after this failure, the last of `tries`. */
bool mta_seeks_other_route(const struct mta_item *item, const struct mta_failed *f, int tries);
