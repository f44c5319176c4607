/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's P1 endpoint, whose only peer is the MTA. It sends APDUs over a pool of
 * associations, and accepts connections from the MTA, whose APDUs it passes to the program. Both
 * sides authenticate with a name and a password, and with certificates if TLS is configured.
 *
 * In both directions, an APDU is only transferred once it has been acknowledged, and an interrupted
 * transfer is never resumed. pool.c sends and responder.c receives; both use association.h, which
 * is the file to read first. These functions block, and any thread may call them. */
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
/* Tests whether the MTA accepts an association. */
int p1_pool_try(struct p1_pool *pool, int64_t deadline, struct why *why);
/* Releases the associations that have been unused for at least idle_ms. */
void p1_pool_release(struct p1_pool *pool, int64_t idle_ms);

/* ---- receiving ------------------------------------------------------------------------------- */

/* pass() returns this instead of an error if the other side may have received the message. The
 * association is then aborted, because after a rejection the MTA could send a duplicate by another
 * route. */
enum { P1_IN_DOUBT = 2 };

/* The program's callbacks for APDUs from the MTA. They run on the association's thread, and may
 * block. Each association has a `session` of session_size bytes, initially zero. */
struct p1_receiver {
    size_t session_size;
    /* Checks whether messages can currently be relayed. Called after the MTA has authenticated; on
     * an error the bind is rejected as busy, so that the MTA does not attempt every queued message.
     * Also called without an association, to report to x400d whether the other side is reachable.
     * It must return soon after g->stop becomes readable. */
    int (*ready)(const struct gateway *g, void *session, struct why *why);
    /* Called when an APDU has arrived, with up to max-message-size of its content in the spool.
     * Returns X4_OK once the other side has stored the message durably, or a report has been sent
     * to its originator. After an error the MTA retries later. */
    int (*pass)(const struct gateway *g, void *session, struct p1_in *apdu, struct spool *content);
    /* Releases the session's resources when the association has closed or has been idle for two
     * seconds. Further APDUs may follow. */
    void (*idle)(void *session);
    /* If set, ready() is polled several times a second while an association is idle, and an error
     * aborts the association. The MTA can then preserve its queue order, or switch to another
     * gateway immediately. */
    bool aborts_unless_ready;
};

/* Handles one connection from the MTA, and then closes it. */
void p1_respond(const struct gateway *g, int fd);
/* Checks that the non-X.400 side is ready, as during a bind. */
int p1_check_other_side(const struct gateway *g, struct why *why);
