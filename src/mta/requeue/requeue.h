/* SPDX-License-Identifier: Apache-2.0 */
/* Everything that happens to a queued item other than being sent: it is rerouted, released at its
 * deferred delivery time, returned when it expires, or held, moved or deleted by an operator.
 * Connectors report here that they cannot open an association, and an object in quarantine can be
 * read, released or returned.
 *
 * An item is replaced in one transaction by what follows from it, so each of its recipients is in
 * exactly one queue at all times. If that transaction fails, the item stays and is tried again. The
 * item must be cached (spool/row_fetch.h), and this node must be the home of its queue. All of it
 * runs on the event loop. Read item_decision.h first. */
#pragma once

#include "mta/queue/queue.h"
#include "mts/report.h"

/* ---- commands of operators (operator.c) ------------------------------------------------------ */

/* These return X4_ENOTFOUND if there is no such item, and X4_ESTATE while it is being sent. After
 * X4_OK, done is called when the command is durable. */

/* Holds an item. The reason is stored with it until its release; NULL stands for the usual
 * reason. */
int mta_hold(struct mta *mta, int64_t item, const char *reason, struct mta_done done);
/* Releases a held item; a waiting one is tried at once. A deferred item still waits for its
 * deferred delivery time (X4_EAGAIN if it does so already), unless now is set. */
int mta_release(struct mta *mta, int64_t item, bool now, struct mta_done done);
/* Puts a held item back where it was, with its attempts and the time of the next. */
int mta_undo_hold(struct mta *mta, int64_t item, struct mta_done done);
/* Changes the item's place in the queue; the envelope keeps its priority. */
int mta_set_rank(struct mta *mta, int64_t item, enum mta_rank rank, struct mta_done done);
/* Moves an item from its connector to the connector to. If to is NULL, the recipients go where they
 * would be routed now, with the present conversion rules. Recipients without another route stay.
 * X4_EEXIST: nothing would change. It is up to the caller whether an item in doubt may be moved. */
int mta_reroute(struct mta *mta, int64_t item, const char *to, struct mta_done done);
int mta_delete(struct mta *mta, int64_t item, struct mta_done done);
/* Returns the message to its originator with this reason. For an item in quarantine, X4_ESYNTAX
 * means that originator or recipients cannot be read. From mta_release() that error means that the
 * item still cannot be decoded. */
int mta_return(struct mta *mta, int64_t item, int64_t reason, int64_t diagnostic,
               struct mta_done done);
/* Decodes an object in quarantine as far as possible. False: originator or recipients are
 * unreadable. */
bool mta_quarantine_read(const struct store_object *object, struct arena *arena,
                         struct mts_apdu *out);

/* ---- for connectors (reroute.c) -------------------------------------------------------------- */

/* The connector could not open any association. Reroutes what has another route, and returns items
 * with more than max_attempts attempts. */
void mta_queue_open_failed(struct mta *mta, struct mta_queue *queue, int max_attempts,
                           const char *text);
/* The same after an extra attempt, which does not count for max_attempts. */
void mta_queue_open_failed_early(struct mta *mta, struct mta_queue *queue, int max_attempts,
                                 const char *text);
/* An association is open, or the wait after a failed open is over: the connector can be chosen
 * again. */
void mta_queue_end_open_retry(struct mta_queue *queue);
/* Moves what waits at paused connectors with routes by letters to the alternates that work. Call it
 * when a pause begins, and now and then. */
void mta_divert_paused(struct mta *mta);
