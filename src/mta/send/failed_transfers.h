/* SPDX-License-Identifier: Apache-2.0 */
/* Counts failed outbound transfers, for the alerts and the traffic statistics. */
#pragma once

#include "mta/convert/extension_encoding.h"
#include "mta/queue/queue.h"

/* Counts a failure for the item and its queue. began_ms is the wall-clock time at which the
 * transfer began. */
void mta_count_failed_transfer(struct mta *mta, struct mta_item *item, const struct mta_failed *f,
                               enum mta_encoding_risk risk, int64_t began_ms);
/* An AFTN gateway aborts every transfer of a distress message until its probation ends, which may
 * take days. These aborts do not show that the message is at fault. */
bool mta_is_unproven_distress(const struct mta_item *item);
/* Returns true if the item's current or next transfer is one of many retries that are not logged.
 */
bool mta_is_unlogged_retry(const struct mta *mta, const struct mta_item *item);
/* Counts a transfer that will be retried. Returns true if its failure should be logged. */
bool mta_may_log_retry(const struct mta *mta, const struct mta_item *item);
