/* SPDX-License-Identifier: Apache-2.0 */
/* Puts events into the store. Most get there through the log, a moment after they have happened. */
#pragma once

#include "log/event.h"
#include "mta/core/core.h"

/* An alarm rests on such an event, so it is part of its message's transaction, and the log does not
 * store it again. */
static inline bool mta_event_is_durable(int number)
{
    return number == EVENT_DISTRESS_ARRIVED;
}

/* All nodes of a cluster write one log, so each event gets the name of its node. That is borrowed.
 */
void mta_sign_events(struct mta *mta, const char *node);
/* Returns X4_ENOMEM if the event has not been added. */
int mta_event_put(const struct mta *mta, struct store_txn *txn, const struct event_record *record);
