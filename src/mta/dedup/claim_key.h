/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of claims, which claim.c shares with migration.c. */
#pragma once

#include "mta/dedup/claim.h"

struct mta_claim_key {
    uint8_t digest[MTA_DIGEST];
};

struct mta_claim_key mta_claim_key(struct mta_work *work, const struct mta_claim *claim);
/* Returns true if the key leaves out the submission time. */
bool mta_claim_is_timeless(const struct mta_work *work, const struct mta_claim *claim);
/* Adds the part of a key that names the recipient, and how the message has reached it. */
void mta_claim_put_target(struct mta_work *work, const struct mta_claim *claim, struct buf *out);
/* Returns true if the store has the claim under a key of an earlier format. */
bool mta_has_former_key(struct mta_work *work, const struct mta_claim *claim);
