/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers the signed tokens of strong binds that have been used, so that none is accepted twice.
 * They are notes (small values in the store), so they outlast a restart or a failover. The latest
 * are in memory too, because a bind does not wait for the commit of its note. In a cluster a token
 * can also be claimed in a transaction, so that only one node accepts it. */
#pragma once

#include "mta/mta.h"
#include "tls/signature.h"

enum { X400_RECENT_TOKENS = 2048 };

struct x400_used_tokens;

/* A token that is being looked up in the store. The caller fills the first two members, and keeps
 * the struct until done() is called or it is cancelled. */
struct x400_spending {
    mta_done_fn *done;
    void *ctx;
    struct x400_spent *token; /* NULL: nothing is under way */
};

/* Uses a token up; *replay is made if it is NULL. With X4_OK the result is not known yet, and
 * spending->done() will get it. X4_EEXIST: the token has been used before. Other errors: that
 * cannot be found out, or the token cannot be remembered. */
int x400_spend_token(struct x400_used_tokens **replay, struct mta *mta,
                     const uint8_t digest[TLS_DIGEST], struct x400_spending *spending);
/* done() will not be called, but the token is used up all the same. */
void x400_cancel_spending(struct x400_spending *spending);
/* Uses up a token that we have just made, which therefore need not be looked up. */
int x400_spend_own_token(struct x400_used_tokens **replay, struct mta *mta,
                         const uint8_t digest[TLS_DIGEST]);
/* Adds a claim on the token to txn. If another node of a cluster is using up the same token, one of
 * the two transactions then fails with X4_EEXIST. */
void x400_claim_token(struct store_txn *txn, struct mta *mta, const uint8_t digest[TLS_DIGEST]);
void x400_used_tokens_free(struct x400_used_tokens **replay);
