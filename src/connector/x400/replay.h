/* SPDX-License-Identifier: Apache-2.0 */
/* The bind tokens that have been used. They are notes in the store, so they outlast a restart and
 * move with the cluster. The latest are in memory too, because a bind does not wait for the disk.
 */
#pragma once

#include "mta/mta.h"
#include "tls/signature.h"

enum { X400_RECENT_TOKENS = 2048 };

struct x400_replay;

/* Uses a token up. *replay is made if it is NULL, and is the caller's to free(). X4_EEXIST: it has
 * been used before. Other errors: that is not known, or could not be remembered. */
int x400_spend_token(struct x400_replay **replay, struct mta *mta,
                     const uint8_t digest[TLS_DIGEST]);
/* On a shared store another node may be spending the same token. The commit of this transaction
 * decides: X4_EEXIST. */
void x400_claim_token(struct store_txn *txn, struct mta *mta, const uint8_t digest[TLS_DIGEST]);
