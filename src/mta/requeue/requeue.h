/* SPDX-License-Identifier: Apache-2.0 */
/* Handles everything that happens to a queued item other than sending: rerouting, release at its
 * deferred delivery time, bouncing on expiry, and the operator's hold, move and delete commands.
 * Connectors report failed connection attempts here. Quarantined objects can be read, released or
 * bounced.
 *
 * An item is replaced by its results in one transaction, so each recipient is always in exactly one
 * queue. If the transaction fails, the item remains and is retried. The item must be cached
 * (spool/row_fetch.h), and this node must own its queue. Everything runs on the event loop. Read
 * item_decision.h first. */
#pragma once

#include "mta/queue/queue.h"
#include "mts/report.h"

/* ---- commands of operators (operator.c) ------------------------------------------------------ */

/* These return X4_ENOTFOUND if there is no such item, and X4_ESTATE while it is being sent. After
 * X4_OK, done is called when the command is durable. */

int mta_hold(struct mta *mta, int64_t item, struct mta_done done);
/* Releases a held item, or retries a waiting item immediately. Unless `now` is set, a deferred item
 * still waits for its deferred delivery time (X4_EAGAIN if it is already waiting). */
int mta_release(struct mta *mta, int64_t item, bool now, struct mta_done done);
/* Restores a held item to its previous state, including its attempt count and next retry time. */
int mta_undo_hold(struct mta *mta, int64_t item, struct mta_done done);
/* Changes the item's place in the queue; the envelope keeps its priority. */
int mta_set_rank(struct mta *mta, int64_t item, enum mta_rank rank, struct mta_done done);
/* Moves an item to the connector `to`. If `to` is NULL, the recipients are routed again under the
 * current routes and conversion rules. Recipients without another route remain. Returns X4_EEXIST
 * if nothing would change. The caller decides whether an item in doubt may be moved. */
int mta_reroute(struct mta *mta, int64_t item, const char *to, struct mta_done done);
/* Makes the decision of mta_reroute() without committing it. Returns true if it is known that
 * nothing would change. */
bool mta_reroute_is_pointless(struct mta *mta, int64_t item, const char *to);
int mta_delete(struct mta *mta, int64_t item, struct mta_done done);
/* Returns the message to its originator with this reason. For an item in quarantine, X4_ESYNTAX
 * means that originator or recipients cannot be read. From mta_release() that error means that the
 * item still cannot be decoded. */
int mta_return(struct mta *mta, int64_t item, int64_t reason, int64_t diagnostic,
               struct mta_done done);
/* Decodes a quarantined object as far as possible. Returns false if the originator or the
 * recipients are unreadable. */
bool mta_quarantine_read(const struct store_object *object, struct arena *arena,
                         struct mts_apdu *out);

/* ---- for connectors (reroute.c) -------------------------------------------------------------- */

/* Called when the connector could not open any association. Reroutes items that have another route,
 * and bounces items with more than max_attempts attempts. */
void mta_queue_open_failed(struct mta *mta, struct mta_queue *queue, int max_attempts,
                           const char *text);
/* Like mta_queue_open_failed(), for an early retry that does not count towards max_attempts. */
void mta_queue_open_failed_early(struct mta *mta, struct mta_queue *queue, int max_attempts,
                                 const char *text);
/* Makes the connector available for routing again, because an association is open or the retry
 * delay has ended. */
void mta_queue_end_open_retry(struct mta_queue *queue);
/* Diverts the queue's mail to working routes, as after a failed open. Unlike a link that is down,
 * this link still gets the mail whose other routes are down. */
void mta_queue_begin_probation(struct mta *mta, struct mta_queue *queue);
/* Moves mail from paused connectors with AFTN routes to working alternate routes. Call this when a
 * pause begins, and periodically. */
void mta_divert_paused(struct mta *mta);
