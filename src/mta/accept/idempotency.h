/* SPDX-License-Identifier: Apache-2.0 */
/* Creates a submission safe to retry. A client that has lost its connection does not know whether
 * its message was accepted, so it submits the message again. An idempotency key is stored in the
 * same transaction as the message, so any node can answer the retry with the original result
 * instead of sending a duplicate.
 *
 * API clients choose their own keys. P3 has no such keys, so for a user agent the key is a digest
 * of its mailbox and the submitted data. */
#pragma once

#include "mta/accept/inbound.h"

enum { MTA_KEY_MAX = 1024 }; /* octets */

/* The submission that has been accepted under a key. */
struct mta_accepted {
    bool is_earlier; /* The key was used before, so the current submission was dropped. */
    const char *mts_id;
    int64_t digest, time_ms; /* as passed with the accepted submission */
    const char *memo;        /* likewise; may be NULL */
};

struct mta_idempotent {
    const char *key; /* copied; NULL after mta_submit_for_agent() */
    /* A second key, which is only looked up. May be NULL; must stay valid. */
    const char *other_key;
    /* with a key: digest of the request, to detect reuse of the key for another request */
    int64_t digest;
    const char *memo;      /* with a key: a text to store with it, or NULL; copied */
    struct slice envelope; /* without a key: the envelope as sent by the user agent */
    int64_t time_ms;       /* without a key: the time of submission */
    /* Completion callback, called once and never synchronously. `accepted` is valid only during the
     * call. After an error it is NULL, and the client may retry. */
    void (*done)(void *ctx, int result, const struct mta_accepted *accepted);
    void *ctx;
};

/* Idempotent variant of mta_in_end(). If it returns X4_ENOMEM, *in is not consumed and done() is
 * not called. */
int mta_in_end_idempotent(struct mta_in **in, const struct mta_idempotent *how);
/* Rejects a submission that has a key. done() receives the error only if the key is new: a retry of
 * an accepted submission needs neither free space nor an envelope that is still valid. */
int mta_refuse_idempotent(struct mta *mta, int error, const struct mta_idempotent *how);
/* Records that the association with this mta_user_agent.token has unbound, which proves that the
 * user agent has received all results. After the commit, an identical submission counts as a new
 * message. */
void mta_agent_released(const struct mta *mta, struct store_txn *txn, int64_t token);
