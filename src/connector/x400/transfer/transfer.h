/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives messages on an open association. This folder decides which one is sent next,
 * who has the turn (the right to send), how much memory receptions may use, and how a broken
 * transfer is resumed. It also watches that a sending peer is not too slow, and frees an
 * association at its end. An item that has been taken from the queue is given back to the MTA
 * exactly once, however the association ends, and a received object is acknowledged only when it is
 * durable. ../assoc.c calls these functions for the events of the OSI stack, on the event loop.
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
    X400_PUT_OFF, /* the peer has seen all of it, and wants it later */
};

/* Sends the next item of the queue, if there is one. */
void x400_send_next(struct x400_assoc *a);
void x400_send_segment(struct x400_assoc *a, size_t want);
/* Sends a segment that was put off, if the store allows it now. */
void x400_send_poll(struct x400_assoc *a);
/* Saves the transfer's checkpoint when that is due, and lets the connector open another association
 * once the transfer has become long. Returns when to call it again. */
int64_t x400_send_check(struct x400_assoc *a);
void x400_send_done(struct x400_assoc *a);
void x400_send_failed(struct x400_assoc *a, const struct stack_failure *failure);
/* Says whether the item of a transfer that has failed stays ahead of the others (keep-order). */
bool x400_send_keeps_place(const struct x400_assoc *a);
/* Has the connection failed before the end of the transfer left this host? */
bool x400_send_cannot_have_arrived(const struct x400_assoc *a);
/* The association ended during a transfer. */
void x400_send_lost(struct x400_assoc *a, enum x400_loss loss, const char *text);
/* resumed: NULL for a new APDU. */
void x400_receive_start(struct x400_assoc *a, const struct rt_point *resumed);
void x400_receive_data(struct x400_assoc *a, struct slice octets);
void x400_receive_checkpoint(struct x400_assoc *a, uint32_t checkpoint);
void x400_receive_end(struct x400_assoc *a);
void x400_receive_dropped(struct x400_assoc *a);
/* Acknowledges a checkpoint that was delayed, when the disk has caught up. */
void x400_receive_poll(struct x400_assoc *a);
/* When the peer must have sent the next KiB; INT64_MAX: we do not expect anything from it. */
int64_t x400_receive_deadline(const struct x400_assoc *a);
/* When the peer must have reached minimum-rate. */
int64_t x400_receive_rate_deadline(const struct x400_assoc *a);
/* Restarts the time for the next KiB, and the measurement of the rate. */
void x400_receive_allow(struct x400_assoc *a);
/* Updates whether the peer is within a TPDU or TSDU, and how much memory that uses. */
void x400_receive_look(struct x400_assoc *a);
/* Is receive-memory exceeded, and does this association use more than its share? */
bool x400_receive_is_too_much(const struct x400_assoc *a);
/* Aborts the association because receive-memory is exceeded. */
void x400_receive_shed(struct x400_assoc *a);
/* Counts octets of any kind that have been received since the last call. */
void x400_receive_octets(struct x400_assoc *a);

/* ---- turn.c ---------------------------------------------------------------------------------- */

/* The lowest rank that may be sent over the association; some are for urgent mail only. */
enum mta_rank x400_worst_rank(const struct x400_assoc *a);
/* Has the peer asked for the turn, for something more urgent than what waits here, or some time
 * ago? */
bool x400_peer_comes_first(const struct x400_assoc *a);
/* Gives the turn if we send nothing: as responder at once (R6.3), as initiator when the peer
 * asks. */
void x400_pass_turn(struct x400_assoc *a);
/* Asks for the turn back although nothing waits here, to end a collection. */
void x400_recall_turn(struct x400_assoc *a);
/* Since when the peer has kept the turn without sending although we asked for it; INT64_MAX: it has
 * not. */
int64_t x400_turn_withheld_since(const struct x400_assoc *a);
/* Asks for the turn if the peer has it and something waits that may be sent. */
void x400_want_turn(struct x400_assoc *a);
/* Asks again soon, if we still want the turn. lost: the request may be lost, since the session
 * layer drops it if it crosses a discard; otherwise the peer has sent a message and may have
 * forgotten it. */
void x400_ask_again(struct x400_assoc *a, bool lost);
/* Until when a responder keeps the turn because the queue may be moving to this node. */
int64_t x400_queue_awaited_until(const struct x400_assoc *a);

/* ---- short_messages_first.c ------------------------------------------------------------------ */

/* The item to send next, of at least that urgency. Returns NULL if none is ready, or if it would be
 * one too many. */
struct mta_item *x400_next_item(const struct x400_connector *c, enum mta_rank worst);
/* Is something ready, but nothing that one more association would take? */
bool x400_keeps_one_free(const struct x400_connector *c, enum mta_rank worst);
/* Would this item take up the association that is kept free for short messages, or endanger the
 * order that the connector keeps? */
bool x400_is_one_too_many(const struct x400_connector *c, const struct mta_item *item);
/* Call this when the transfer of a->out begins. in_turn says that it has overtaken no other
 * item. */
void x400_overtaking_begin(struct x400_assoc *a, bool in_turn);
/* Call this just before the transfer of a->out ends, in whatever way. */
void x400_overtaking_end(struct x400_assoc *a, bool broke);

/* ---- receive_memory.c ------------------------------------------------------------------------ */

int x400_room_init(struct x400 *x); /* X4_ENOMEM */
/* Reserves memory for what the association receives. Other associations may have to wait then. */
void x400_room_look(struct x400_assoc *a);
/* Releases the memory when the association ends. */
void x400_room_leave(struct x400_assoc *a);
/* Stops or resumes reading from the peer, as a->paused and the available memory demand. */
void x400_assoc_room_changed(struct x400_assoc *a);

/* ---- broken_transfers.c ---------------------------------------------------------------------- */

/* Makes a resume point for this association, in place of an earlier one of the item. Returns NULL
 * if memory is lacking. */
struct x400_resume_point *x400_resume_point_new(struct x400_assoc *a, int64_t item);
/* Adds a copy of a resume point, such as one from the store, in place of an earlier one of the
 * item. Returns NULL if memory is lacking. */
struct x400_resume_point *x400_resume_point_add(struct x400_connector *c,
                                                const struct x400_resume_point *from);
/* Returns the resume point that the association would have now, with the members mark and copy left
 * empty. */
struct x400_resume_point x400_resume_point_now(const struct x400_assoc *a, int64_t item);
/* Makes this association the one that is to be recovered for the point. */
void x400_resume_point_move(struct x400_resume_point *b, const struct x400_assoc *a);
/* Returns NULL if the item has none. */
struct x400_resume_point *x400_resume_point_of(const struct x400_connector *c, int64_t item);
/* Returns NULL if the item has left the connector's queue. */
struct mta_item *x400_resume_point_item(const struct x400_connector *c,
                                        const struct x400_resume_point *b);
/* Makes the point's item ready again, if the item only waits for the recovery. */
void x400_resume_point_release(struct x400_connector *c, const struct x400_resume_point *b);
void x400_resume_point_free(struct x400_resume_point *b); /* or NULL */
/* Frees the resume point of a transfer that will not be resumed, and deletes its stored
 * checkpoint. */
void x400_resume_point_end(struct x400_connector *c, struct x400_resume_point *b);
void x400_resume_points_free(struct x400_connector *c);
/* Makes the window of later calls smaller, because the association broke before the sender had a
 * new checkpoint to go on from. */
void x400_window_narrow(const struct x400_assoc *a);
/* The window for a call; 0: the connector's. b: the point that the call is made for, or NULL. */
unsigned x400_window_for(const struct x400_connector *c, const struct x400_resume_point *b);
/* May we ask the peer to recover or to resume? After repeated refusals it is not asked again for an
 * hour. */
bool x400_may_ask(const struct x400_connector *c, enum x400_request request);
void x400_peer_granted(struct x400_connector *c, enum x400_request request);
void x400_peer_refused(struct x400_connector *c, enum x400_request request);

/* ---- checkpoint_notes.c ---------------------------------------------------------------------- */

/* A transfer of a->out has begun, at a->out_offset. */
void x400_checkpoint_note_begin(struct x400_assoc *a);
/* Stores its last confirmed checkpoint if that is due. Returns when to call this again. */
int64_t x400_checkpoint_note_update(struct x400_assoc *a);
void x400_checkpoint_note_put(struct x400_connector *c, const struct x400_resume_point *b);
void x400_checkpoint_note_delete(struct x400_connector *c, int64_t item);
/* Makes resume points of the checkpoints that an earlier run or another node has stored, unless
 * that has been done. Returns true while they are being fetched: the connector must neither call
 * nor send, and is kicked afterwards. */
bool x400_await_checkpoints(struct x400_connector *c);

/* ---- resume_sending.c ------------------------------------------------------------------------ */

/* Takes the item that the association was recovered or interrupted for, or returns NULL. */
struct mta_item *x400_resume_take(struct x400_assoc *a);
/* Begins the transfer of a->out, after a checkpoint if it can. Returns an enum x4_error. */
int x400_resume_or_start(struct x400_assoc *a);
void x400_resume_sent(struct x400_assoc *a);
/* We have told the peer to drop what it has of a->out. */
void x400_resume_discarded(struct x400_assoc *a);
/* Has the end of a->out ever been sent? Only then is a peer believed that says it has it all. */
bool x400_resume_end_has_left(const struct x400_assoc *a);
/* These return true if they have dealt with a->out; otherwise the failure counts like any other.
 * abort is NULL if it is not the stack that has ended the association. */
bool x400_resume_failed(struct x400_assoc *a, const struct stack_failure *failure);
bool x400_resume_lost(struct x400_assoc *a, const struct stack_abort *abort, const char *text);

/* ---- resume_receiving.c ---------------------------------------------------------------------- */

/* Makes the new a->in resumable, and continues old unless that is NULL. It may drop a->in. */
void x400_reception_begin(struct x400_assoc *a, const struct rt_point *old);
/* Tells the peer to send the resumed APDU anew, or with X4_EEXIST not at all. */
void x400_reception_refuse(struct x400_assoc *a, int error);
/* Keeps what can be resumed, because the association is over. */
void x400_reception_lost(struct x400_assoc *a);
/* Do we keep a partly received APDU from this connection? Unless stamp is NULL, only one from an
 * association with that stamp counts. */
bool x400_reception_is_kept(const struct x400_connector *c, enum stack_mode mode,
                            const struct rt_connection *id, const uint8_t *stamp);
/* Do we keep a partly received APDU from any connection of the association that began with this
 * connection? */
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
/* Resets the connection of a caller that has not bound, and frees its association. */
void x400_assoc_evict(struct guard_ticket *ticket);
