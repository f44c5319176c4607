/* SPDX-License-Identifier: Apache-2.0 */
/* Decoded envelopes that several items share. A message to thousands of recipients behind hundreds
 * of connectors has an item for each connector, and to read and decode all recipients for each item
 * would cost their product. A queued message never changes, so its envelope is kept for the next.
 */
#pragma once

#include "base/list.h"

#include <stdbool.h>
#include <stdint.h>

struct mta_envelope;
struct mta_work;

struct mta_envelopes {
    struct list kept; /* the one that was used last comes first */
    size_t octets;
};

/* Gives a new work its object, read and decoded. False: it is not kept. */
bool mta_envelopes_lend(struct mta_envelopes *all, struct mta_work *work);
/* Keeps the envelope of a work that has just been loaded, if its item has only a part of many
 * recipients. */
void mta_envelopes_offer(struct mta_envelopes *all, struct mta_work *work);
/* Forgets those that nobody has asked for since this time (monotonic). Works keep theirs. */
void mta_envelopes_forget(struct mta_envelopes *all, int64_t since_ms);
/* *envelope may be NULL. With its last user it goes. */
void mta_envelope_release(struct mta_envelope **envelope);
