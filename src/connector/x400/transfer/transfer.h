/* SPDX-License-Identifier: Apache-2.0 */
/* Sending and receiving APDUs over an open association. */
#pragma once

#include "osi/stack/stack.h"

struct x400_assoc;

/* How an association ended, for the object that was being sent. */
enum x400_loss {
    X400_LOST,      /* the connection was lost */
    X400_COMPLETED, /* the peer says that it has received the whole object */
    X400_DROPPED,   /* the peer ended the association after it had received everything, without
                       acknowledging it */
    X400_HUNG_UP,   /* it may have done that, or the line broke: checkpoints were outstanding */
    X400_PUT_OFF,   /* the peer has seen all of it, and wants it later */
};

/* Sends the next item of the queue, if there is one. */
void x400_send_next(struct x400_assoc *a);
void x400_send_segment(struct x400_assoc *a, size_t want);
/* Sends a segment that was put off, if the store allows it now. */
void x400_send_poll(struct x400_assoc *a);
/* Does what is due when a transfer takes its time. Returns when to call it again, monotonic. */
int64_t x400_send_look(struct x400_assoc *a);
void x400_send_done(struct x400_assoc *a);
void x400_send_failed(struct x400_assoc *a, const struct stack_failure *failure);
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
/* When it must have reached minimum-rate. */
int64_t x400_receive_rate_deadline(const struct x400_assoc *a);
/* Restarts the time for the next KiB, and the measurement of the rate. */
void x400_receive_allow(struct x400_assoc *a);
/* Updates whether the peer is within a TPDU or TSDU, and how much memory that uses. */
void x400_receive_look(struct x400_assoc *a);
/* Is receive-memory exceeded, and does this association use more than its share? */
bool x400_receive_is_too_much(const struct x400_assoc *a);
/* Aborts the association for that reason. */
void x400_receive_shed(struct x400_assoc *a);
/* Counts octets of any kind that have been received since the last call. */
void x400_receive_octets(struct x400_assoc *a);
