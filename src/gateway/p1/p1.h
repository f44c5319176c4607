/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's P1 endpoint, which has one peer: the MTA. It sends APDUs over a pool of
 * associations, and answers the MTA's calls, whose APDUs it gives to the program. Both sides prove
 * themselves with a name and a password, and with certificates if the node file requires TLS.
 *
 * An APDU counts as passed in either direction only with its acknowledgement, and a broken transfer
 * is never resumed. pool.c sends and responder.c receives; both use association.h, which is the
 * file to read first. Any thread may call these functions, and they wait for their results. */
#pragma once

#include "gateway/state/spool.h"
#include "p1/p1_in.h"

/* ---- sending --------------------------------------------------------------------------------- */

/* All threads share a few associations, which are opened when they are needed. Returns NULL if
 * there is no memory. */
struct p1_pool *p1_pool_new(const struct gateway *g);
void p1_pool_free(struct p1_pool **pool);
/* Transfers the APDU that consists of head and rest. With X4_OK the MTA is responsible for it, and
 * with X4_EBUSY it certainly is not. After any other error the MTA may or may not have taken it. */
int p1_pool_send(struct p1_pool *pool, struct slice head, struct run rest, int64_t deadline,
                 struct why *why);
/* Finds out whether the MTA grants an association. */
int p1_pool_try(struct p1_pool *pool, int64_t deadline, struct why *why);
/* Releases the associations that have been unused for at least idle_ms. */
void p1_pool_release(struct p1_pool *pool, int64_t idle_ms);

/* ---- receiving ------------------------------------------------------------------------------- */

/* pass() returns this in place of an error if the other side may have the message. The MTA then
 * gets an abort and no refusal, so that it does not send a second copy by another way. */
enum { P1_IN_DOUBT = 2 };

/* What the program does with the MTA's APDUs. The functions run on the association's thread, and
 * may wait. session is session_size octets for each association, which are zero at first. */
struct p1_receiver {
    size_t session_size;
    /* Is called when the MTA has authenticated itself, to ask whether messages can be passed on
     * now. After an error the bind is refused as busy, so that the MTA does not offer each message
     * in vain. It is also called without an association, to tell x400d whether the other side can
     * be reached, and must return soon after g->stop has become readable. */
    int (*ready)(const struct gateway *g, void *session, struct why *why);
    /* An APDU has arrived, with up to max-message-size of its content in the spool. Return X4_OK
     * once the other side has it durably, or its originator has a report. After an error the MTA
     * repeats it later. */
    int (*pass)(const struct gateway *g, void *session, struct p1_in *apdu, struct spool *content);
    /* The association has been idle for two seconds, or has ended: release what the session holds.
     * Further APDUs may follow. */
    void (*idle)(void *session);
    /* While an association is idle, ready() is asked many times a second, and its error aborts the
     * association. The MTA then keeps its queue in order, or takes another gateway at once. */
    bool aborts_unless_ready;
};

/* Serves one connection from the MTA to its end, and closes it. */
void p1_respond(const struct gateway *g, int fd);
/* Tries the other side as a bind of the MTA would, and notes the result as an observation. */
int p1_check_other_side(const struct gateway *g);
