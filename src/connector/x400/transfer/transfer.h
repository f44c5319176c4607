/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives messages on an open association. This module decides which message is sent
 * next, which side has the turn (the right to send), how much memory inbound transfers may use, and
 * how an interrupted transfer is resumed. It also enforces a minimum rate on a sending peer, and
 * frees an association when it ends. An item taken from the queue is returned to the MTA exactly
 * once, however the association ends, and a received object is acknowledged only when it is
 * durable. ../assoc.c calls these functions on the event loop, for the events of the OSI stack.
 * Read transfer.c first.
 *
 * Times are monotonic; INT64_MAX means never. */
#pragma once

#include "connector/x400/security/security.h"

/* ---- transfer.c ------------------------------------------------------------------------------ */

/* How an association ended, for the object that was being sent. */
enum x400_loss {
    X400_LOST,      /* the connection was lost */
    X400_COMPLETED, /* the peer says that it has received the whole object */
    X400_DROPPED,   /* the peer ended the association after it had received everything, without
                       acknowledging it */
    /* Checkpoints were outstanding, so we cannot tell X400_DROPPED from a broken connection. */
    X400_HUNG_UP,
    X400_PUT_OFF, /* the peer received the whole object, but asked us to retry later */
};

/* Sends the next item of the queue, if there is one. */
void x400_send_next(struct x400_assoc *a);
void x400_send_segment(struct x400_assoc *a, size_t want);
/* Sends a segment that was waiting for the store, if it is now ready. */
void x400_send_poll(struct x400_assoc *a);
/* Saves the transfer's checkpoint when that is due, and lets the connector open another association
 * once the transfer has become long. Returns when to call it again. */
int64_t x400_send_check(struct x400_assoc *a);
void x400_send_done(struct x400_assoc *a);
void x400_send_failed(struct x400_assoc *a, const struct stack_failure *failure);
/* Ends the transfer, and returns its item to the queue for a retry. */
void x400_send_give_back(struct x400_assoc *a, struct mta_failed failed);
/* Returns true if the item of a failed transfer remains at the head of the queue (keep-order). */
bool x400_send_keeps_place(const struct x400_assoc *a);
/* Returns true if the connection failed before the last data of the transfer left this host. */
bool x400_send_cannot_have_arrived(const struct x400_assoc *a);
/* The association ended during a transfer. */
void x400_send_lost(struct x400_assoc *a, enum x400_loss loss, const char *text);
/* Starts receiving an APDU. resumed is the point to continue from, or NULL for a new APDU. */
void x400_receive_start(struct x400_assoc *a, const struct rt_point *resumed);
void x400_receive_data(struct x400_assoc *a, struct slice octets);
void x400_receive_checkpoint(struct x400_assoc *a, uint32_t checkpoint);
void x400_receive_end(struct x400_assoc *a);
void x400_receive_dropped(struct x400_assoc *a);
/* Acknowledges a checkpoint that was delayed, when the disk has caught up. */
void x400_receive_poll(struct x400_assoc *a);
/* Returns the deadline for the peer's next KiB, or INT64_MAX if no data is expected. */
int64_t x400_receive_deadline(const struct x400_assoc *a);
/* Returns the time by which the peer must have reached minimum-rate. */
int64_t x400_receive_rate_deadline(const struct x400_assoc *a);
/* Restarts the timeout for the next KiB, and the rate measurement. */
void x400_receive_allow(struct x400_assoc *a);
/* Records whether a TPDU or TSDU is partly received, and how much memory it uses. */
void x400_receive_look(struct x400_assoc *a);
/* Returns true if receive-memory is exceeded and this association uses more than its share. */
bool x400_receive_is_too_much(const struct x400_assoc *a);
/* Aborts the association because receive-memory is exceeded. */
void x400_receive_shed(struct x400_assoc *a);
/* Counts octets of any kind that have been received since the last call. */
void x400_receive_octets(struct x400_assoc *a);

/* ---- turn.c ---------------------------------------------------------------------------------- */

/* The lowest rank that may be sent over the association; some are for urgent mail only. */
enum mta_rank x400_worst_rank(const struct x400_assoc *a);
/* Returns true if the peer's request for the turn takes precedence over our mail, because it is
 * more urgent or has been pending for some time. */
bool x400_peer_comes_first(const struct x400_assoc *a);
/* Passes the turn to the peer if we have nothing to send: immediately as responder (R6.3), and on
 * request as initiator. */
void x400_pass_turn(struct x400_assoc *a);
/* Requests the turn back in order to end a collection, even though we have no mail to send. */
void x400_recall_turn(struct x400_assoc *a);
/* Returns the time since which an idle peer has ignored our request for the turn, or INT64_MAX. */
int64_t x400_turn_withheld_since(const struct x400_assoc *a);
/* Requests the turn if the peer has it and we have mail ready to send. */
void x400_want_turn(struct x400_assoc *a);
/* Repeats the request for the turn soon, if we still need it. lost is true if the session layer may
 * have dropped the request because it collided with an activity discard. Otherwise the peer has
 * sent a message since the request, and may have cleared it. */
void x400_ask_again(struct x400_assoc *a, bool lost);
/* Returns the time until which a responder keeps the turn, in case the queue is moving to this
 * node. */
int64_t x400_queue_awaited_until(const struct x400_assoc *a);

/* ---- short_messages_first.c ------------------------------------------------------------------ */

/* Returns the next item to send with a rank of `worst` or better. Returns NULL if no item is ready,
 * or if the item has to wait (see x400_is_one_too_many()). */
struct mta_item *x400_next_item(const struct x400_connector *c, enum mta_rank worst);
/* Returns true if items are ready, but an additional association could not send any of them. */
bool x400_keeps_one_free(const struct x400_connector *c, enum mta_rank worst);

static inline bool x400_sends_in_order(const struct x400_connector *c)
{
    return c->profile.keeps_order || c->base.queue->lanes;
}

/* Returns true if sending this item would occupy the association reserved for short messages, or
 * could violate keep-order. */
bool x400_is_one_too_many(const struct x400_connector *c, const struct mta_item *item);
/* Call this when the transfer of a->out begins. in_turn says that it has overtaken no other
 * item. */
void x400_overtaking_begin(struct x400_assoc *a, bool in_turn);
/* Call this just before the transfer of a->out ends, in whatever way. */
void x400_overtaking_end(struct x400_assoc *a, bool broke);

/* ---- receive_memory.c ------------------------------------------------------------------------ */

int x400_room_init(struct x400 *x); /* X4_ENOMEM */
/* Reserves memory for the association's inbound data. Other associations may have to wait as a
 * result. */
void x400_room_look(struct x400_assoc *a);
/* Releases the memory when the association ends. */
void x400_room_leave(struct x400_assoc *a);
/* Stops or resumes reading from the peer, as a->paused and the available memory demand. */
void x400_assoc_room_changed(struct x400_assoc *a);

/* ---- broken_transfers.c ---------------------------------------------------------------------- */

/* Creates a resume point for this association, replacing any earlier one for the item. Returns NULL
 * if out of memory. */
struct x400_resume_point *x400_resume_point_new(struct x400_assoc *a, int64_t item);
/* Adds a copy of a resume point, such as one loaded from the store, replacing any earlier one for
 * the item. Returns NULL if out of memory. */
struct x400_resume_point *x400_resume_point_add(struct x400_connector *c,
                                                const struct x400_resume_point *from);
/* Returns the resume point that the association would have now, with the members mark and copy left
 * empty. */
struct x400_resume_point x400_resume_point_now(const struct x400_assoc *a, int64_t item);
/* Updates the resume point so that a recovery refers to this association. */
void x400_resume_point_move(struct x400_resume_point *b, const struct x400_assoc *a);
/* Returns the item's resume point, or NULL. */
struct x400_resume_point *x400_resume_point_of(const struct x400_connector *c, int64_t item);
/* Returns NULL if the item has left the connector's queue. */
struct mta_item *x400_resume_point_item(const struct x400_connector *c,
                                        const struct x400_resume_point *b);
/* Makes the resume point's item ready again, if it was delayed only for the recovery. */
void x400_resume_point_release(struct x400_connector *c, const struct x400_resume_point *b);
void x400_resume_point_free(struct x400_resume_point *b); /* b may be NULL. */
/* Frees the resume point of a transfer that will not be resumed, and deletes its stored
 * checkpoint. */
void x400_resume_point_end(struct x400_connector *c, struct x400_resume_point *b);
void x400_resume_points_free(struct x400_connector *c);
/* Reduces the window size for later connections, because the association broke before a new
 * checkpoint was confirmed. */
void x400_window_narrow(const struct x400_assoc *a);
/* Returns the window size for a new connection, or 0 for the connector's setting. b is the resume
 * point that the connection is for, or NULL. */
unsigned x400_window_for(const struct x400_connector *c, const struct x400_resume_point *b);
/* Returns true if we may ask the peer to recover or resume. After repeated refusals, the peer is
 * not asked again for an hour. */
bool x400_may_ask(const struct x400_connector *c, enum x400_request request);
void x400_peer_granted(struct x400_connector *c, enum x400_request request);
void x400_peer_refused(struct x400_connector *c, enum x400_request request);

/* ---- checkpoint_notes.c ---------------------------------------------------------------------- */

/* A transfer of a->out has begun, at a->out_offset. */
void x400_checkpoint_note_begin(struct x400_assoc *a);
/* Stores the transfer's last confirmed checkpoint, if due. Returns the time of the next call. */
int64_t x400_checkpoint_note_update(struct x400_assoc *a);
void x400_checkpoint_note_put(struct x400_connector *c, const struct x400_resume_point *b);
void x400_checkpoint_note_delete(struct x400_connector *c, int64_t item);
/* Loads the checkpoints stored by an earlier run or another node as resume points, if not yet done.
 * Returns true while they are being fetched. The connector must neither connect nor send during
 * that time, and is dispatched again afterwards. */
bool x400_await_checkpoints(struct x400_connector *c);

/* ---- resume_sending.c ------------------------------------------------------------------------ */

/* Takes the item that the association was recovered or interrupted for, or returns NULL. */
struct mta_item *x400_resume_take(struct x400_assoc *a);
/* Begins the transfer of a->out, after a checkpoint if it can. Returns an enum x4_error. */
int x400_resume_or_start(struct x400_assoc *a);
void x400_resume_sent(struct x400_assoc *a);
/* Called after we have asked the peer to discard its partial copy of a->out. */
void x400_resume_discarded(struct x400_assoc *a);
/* Returns true if the end of a->out has ever been sent. Only then do we accept a peer's claim to
 * have received the whole APDU. */
bool x400_resume_end_has_left(const struct x400_assoc *a);
/* These return true if they have handled a->out; otherwise it is an ordinary transfer failure.
 * abort is NULL unless the OSI stack ended the association. */
bool x400_resume_failed(struct x400_assoc *a, const struct stack_failure *failure);
bool x400_resume_lost(struct x400_assoc *a, const struct stack_abort *abort, const char *text);

/* ---- resume_receiving.c ---------------------------------------------------------------------- */

/* Makes the new a->in resumable, and continues old unless that is NULL. It may drop a->in. */
void x400_reception_begin(struct x400_assoc *a, const struct rt_point *old);
/* Asks the peer to resend the resumed APDU from the start or, if error is X4_EEXIST, not to resend
 * it. */
void x400_reception_refuse(struct x400_assoc *a, int error);
/* Saves the resumable part of an inbound transfer when the association ends. */
void x400_reception_lost(struct x400_assoc *a);
/* Returns true if a partly received APDU from this connection is stored. If stamp is not NULL, the
 * association's stamp must also match. */
bool x400_reception_is_kept(const struct x400_connector *c, enum stack_mode mode,
                            const struct rt_connection *id, const uint8_t *stamp);
/* Returns true if a partly received APDU is stored from any connection of the association that
 * began with this connection. */
bool x400_reception_has_origin(const struct x400_connector *c, enum stack_mode mode,
                               const struct rt_connection *id, const uint8_t stamp[MTA_DIGEST]);

/* ---- teardown.c ------------------------------------------------------------------------------ */

/* Frees the association at once, without telling the peer. It must not be called from the
 * association's own callbacks. */
void x400_assoc_free(struct x400_assoc *a);
/* Frees the association like x400_assoc_free(), and logs an abort if it was open. */
void x400_assoc_cut(struct x400_assoc *a, const char *why);
/* Aborts the association, or frees it if it has no connection yet. */
void x400_assoc_drop(struct x400_assoc *a, const char *why);
/* Resets the connection of a client that has not bound, and frees its association. */
void x400_assoc_evict(struct guard_ticket *ticket);
