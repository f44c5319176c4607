/* SPDX-License-Identifier: Apache-2.0 */
/* The events through which an OSI association reports opens, transfers, releases and aborts to its
 * user. The RTSE protocol machine (X.228) generates them, and osi/stack forwards them. The stack
 * adds information that RTSE lacks: the mode, selectors and sizes of an open, bind errors, and a
 * detailed text where RTSE supplies only a static text or NULL. */
#pragma once

#include "base/slice.h"
#include "osi/carrier/terms.h"
#include "osi/rtse/reference.h"

#include <stddef.h>
#include <stdint.h>

enum stack_mode {
    STACK_NORMAL = 0,    /* 1988 normal mode: presentation, ACSE, RTSE */
    STACK_X410_1988 = 1, /* 1988 P1 in X.410-1984 mode: application protocol 12 */
    STACK_X410_1984 = 2, /* 1984 P1: application protocol 1 */
};

/* AbortReason (X.228 7.7.3.4.1) */
enum rt_abort_reason {
    RT_ABORT_LOCAL_SYSTEM_PROBLEM = 0,
    RT_ABORT_INVALID_PARAMETER = 1,
    RT_ABORT_UNRECOGNIZED_ACTIVITY = 2,
    RT_ABORT_TEMPORARY_PROBLEM = 3,
    RT_ABORT_PROTOCOL_ERROR = 4,
    RT_ABORT_PERMANENT_PROBLEM = 5,  /* only in normal mode */
    RT_ABORT_USER_ERROR = 6,         /* only in normal mode */
    RT_ABORT_TRANSFER_COMPLETED = 7, /* not in X.410-1984 itself */
};

enum stack_event_type {
    STACK_EV_NONE,
    STACK_EV_OPEN_IND, /* responder: u.open; answer with stack_accept() or stack_refuse() */
    STACK_EV_OPENED,   /* initiator: u.open holds the answer, bind = MTABindResult */
    /* u.refusal; the association is over. A responder gets this instead of OPEN_IND if a layer
       below the MTA had to refuse. The layer is then LOCAL, or that of the wrong selector. */
    STACK_EV_REFUSED,
    STACK_EV_TURN_PLEASE, /* u.priority: the peer would like the turn */
    STACK_EV_TURN_GIVEN,  /* we have the turn now */
    STACK_EV_SEND,        /* we are sending: call stack_send_segment() with up to u.want octets */
    STACK_EV_SENT,        /* RT-TRANSFER confirm: the peer has secured the APDU */
    /* negative RT-TRANSFER confirm: u.failure; the association remains open */
    STACK_EV_NOT_SENT,
    /* An APDU begins. If u.resumed is not NULL, the APDU continues from that checkpoint, which the
     * user may refuse with stack_refuse_resume(). */
    STACK_EV_RECEIVE_START,
    STACK_EV_RECEIVE_DATA, /* u.data: the next octets of the APDU, without the EXTERNAL of normal
                            * mode. When the peer wrote that EXTERNAL with indefinite lengths its
                            * end-of-contents octets follow the APDU: ignore what follows it */
    STACK_EV_RECEIVE_CHECKPOINT, /* u.checkpoint: answer stack_checkpoint_secured(), now or later */
    /* the APDU is complete: answer with stack_receive_secured() or stack_receive_failed() */
    STACK_EV_RECEIVE_END,
    STACK_EV_RECEIVE_DROPPED, /* the peer discarded the APDU, or interrupted it if u.interrupted */
    STACK_EV_CLOSED,          /* orderly release, by either side; the association is over */
    STACK_EV_ABORTED,         /* u.abort; the association is over */
};

/* Returns true if an event of this type ends the association. */
static inline bool stack_event_is_last(enum stack_event_type type)
{
    return type == STACK_EV_REFUSED || type == STACK_EV_CLOSED || type == STACK_EV_ABORTED;
}

/* What the other side offered or answered. */
struct stack_open {
    enum stack_mode mode;
    struct stack_selectors calling, called;
    bool two_way_alternate;
    bool turn_here;
    unsigned checkpoint_kib; /* proposed (OPEN_IND) or negotiated (OPENED) */
    unsigned window;
    unsigned session_version;
    bool offers_version_2; /* session version 1 limits connect data to 512 octets */
    unsigned tpdu_size;
    struct slice bind; /* the TLV of MTABindArgument / MTABindResult; absent: none was sent */
    const struct rt_connection *recover; /* the connection to recover; NULL for a normal bind */
};

/* Why an open was refused. Check bind_error first, then layer. */
struct stack_refusal {
    enum stack_layer layer;
    int code; /* the layer's own reason value as received, -1: none */
    /* refused by an abort. At layer RTSE, code is then an AbortReason instead of a RefuseReason */
    bool aborted;
    bool transient;                /* worth trying again soon */
    struct slice user_data;        /* TLV of userDataRJ, absent: none */
    const char *text;              /* the reason, as one sentence for operators */
    struct slice called, expected; /* responder: set only after a selector mismatch */
    /* Responder: the initiator tried to recover an association for which we have no state. It will
     * open a new one. */
    bool recover;
    int bind_error; /* enum p1_bind_error, or -1 when none was given */
};

struct stack_abort {
    enum stack_layer layer;
    bool by_peer;
    int reason;              /* RTAB reason or the layer's own, -1 none */
    bool transfer_completed; /* RTAB 7: the peer has secured our APDU */
    const char *text;
    bool at_end;      /* we had sent the whole APDU */
    bool unconfirmed; /* at_end, and the peer had confirmed every checkpoint, but not the end */
    bool put_off;     /* we had sent the whole APDU, and the peer said it cannot take it now */
};

/* Each layer numbers its reasons differently. */
static inline bool stack_abort_is_temporary(const struct stack_abort *abort)
{
    return abort->layer == STACK_LAYER_RTSE && abort->reason == RT_ABORT_TEMPORARY_PROBLEM;
}

struct stack_failure {
    int reason;       /* enum s_reason of the peer's exception report, or -1: our own discard */
    bool completed;   /* sequence error: the peer already has the APDU */
    bool retry_here;  /* may be sent again on this association */
    bool interrupted; /* the transfer was not discarded, and can be resumed */
    const char *text;
};

struct stack_event {
    enum stack_event_type type;
    union {
        struct stack_open open;
        struct stack_refusal refusal;
        struct stack_abort abort;
        struct stack_failure failure;
        int64_t priority;
        size_t want;
        struct slice data;
        uint32_t checkpoint;
        const struct rt_point *resumed;
        bool interrupted;
    } u;
};
