/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a submission safe to repeat. A client that has lost its connection does not know whether
 * its message was accepted, so it submits it again. Whichever node gets the repetition gives the
 * first answer again and sends no second message, because a key for the submission was stored in
 * the same transaction as the message.
 *
 * A client of the API chooses its keys. P3 has no such thing, so for a user agent the key is a
 * digest of its mailbox and of what it has submitted. */
#pragma once

#include "mta/accept/inbound.h"

enum { MTA_KEY_MAX = 1024 }; /* octets */

/* The submission that has been accepted under a key. */
struct mta_accepted {
    bool is_earlier; /* It is not the present one, which has therefore been dropped. */
    const char *mts_id;
    int64_t digest, time_ms; /* as they were given with it */
};

struct mta_idempotent {
    const char *key;       /* it is copied; NULL after mta_submit_for_agent() */
    int64_t digest;        /* with a key: of the request, so that a misuse of the key can be told */
    struct slice envelope; /* without a key: as the user agent has sent it */
    int64_t time_ms;       /* without a key: the time of submission */
    /* Is called once, and never from inside. accepted is valid during the call, and NULL after an
     * error. After an error the client may try again. */
    void (*done)(void *ctx, int result, const struct mta_accepted *accepted);
    void *ctx;
};

/* Takes the place of mta_in_end(). After X4_ENOMEM, *in is not consumed and done() is not called.
 */
int mta_in_end_idempotent(struct mta_in **in, const struct mta_idempotent *how);
/* For a submission with a key that cannot be accepted. done() gets this error only if the key is
 * new, because a repetition needs neither free space nor an envelope that is still valid. */
int mta_refuse_idempotent(struct mta *mta, int error, const struct mta_idempotent *how);
/* Notes that the association with this mta_user_agent.token unbinds, so the user has got all its
 * results. After the commit the same octets are a new message. */
void mta_agent_released(const struct mta *mta, struct store_txn *txn, int64_t token);
