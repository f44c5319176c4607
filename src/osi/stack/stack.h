/* SPDX-License-Identifier: Apache-2.0 */
/* One association, from TCP octets up to the reliable transfer service (X.218): the layers put
 * together. This is what a connector uses, in the daemon and in the simulator alike.
 *
 * Sans-I/O and pull: give it octets, time and requests; take events and octets until there are
 * none. Nothing calls back.
 *
 *     stack_input(st, octets, now);
 *     while (stack_next(st, &ev)) ...act on ev, perhaps with stack_*() requests...
 *     write stack_output(st) to TCP, stack_sent(st, n); wait until stack_deadline(st)
 *
 * Octets, time and the end of TCP are taken in at once but worked on in stack_next(), one event at
 * a time, so that the association's state always matches the events already seen. Call it after
 * every stack_*() call that may have let something happen, also after stack_sent(): SEND is held
 * back while STACK_OUTPUT_HIGH octets or more wait for TCP.
 *
 * now is monotonic milliseconds. Slices and texts of an event are valid until the next
 * stack_input(), stack_timeout(), stack_closed() or stack_receive_secured(), and at least until the
 * next stack_next(); but the data of RECEIVE_DATA no longer than the octets of their stack_input().
 *
 * Each association ends with exactly one of REFUSED, CLOSED and ABORTED, also when this side
 * refused or aborted it (layer LOCAL then). A responder's stack_deadline() is 0 at first: it waits
 * for the peer's CONNECT from the first stack_timeout() on. */
#pragma once

#include "osi/rtse/event.h"

struct stack_params {
    bool initiator;
    enum stack_mode mode;           /* initiator; a responder detects it from the CN */
    struct stack_selectors calling; /* initiator: own selectors */
    struct stack_selectors called;  /* initiator: the peer's. Responder: our own: callers must name
                                     * this T-selector, and no other S- and P-selector */
    const struct stack_selectors *others; /* responder: further own ones at this address; the */
    size_t other_count;                   /* T-selector that is called decides between them */
    unsigned max_tpdu;
    unsigned checkpoint_kib;    /* what we propose, or accept at most; 0: the peer's choice as
                                 * initiator, none as responder. Better not 0: an APDU
                                 * is one TSDU then, that must be sent to its end or the
                                 * association given up */
    unsigned window;            /* likewise, 1.. */
    bool two_way_alternate;     /* initiator: propose TWA, else monologue */
    uint32_t open_timeout_ms;   /* connect to open confirm */
    uint32_t answer_timeout_ms; /* AEA, AIA, ADA, GTA, MIA with a closed window, DN */
    uint32_t connection_number; /* makes the session connection identifier unique */
    const char *user_reference; /* text of the calling SS-user reference: host or MTA name */
    const char *utctime;        /* common reference: "YYMMDDhhmmssZ" at the time of opening */
    bool resumes; /* the user judges a recover or resume of the peer; else they are refused */
    const struct rt_connection
        *recover;    /* initiator: stack_open() recovers this one, without a bind, */
    bool turn_there; /* and gives the turn to the responder */
};

struct stack;

struct stack *stack_new(const struct stack_params *params); /* NULL: out of memory */
void stack_free(struct stack **st);

/* Initiator, once TCP is there: open with the TLV of MTABindArgument. */
int stack_open(struct stack *st, struct slice bind, int64_t now);
/* Responder, before stack_accept(): the checkpoint size if the caller leaves the choice to us,
 * which OPEN_IND shows as 0; else that of the parameters would be answered. Of a proposal it
 * changes nothing. */
void stack_choose_checkpoint(struct stack *st, unsigned checkpoint_kib);
/* Likewise: takes the turn if the caller leaves that to us; else the caller would get it. */
void stack_choose_turn(struct stack *st);
/* Responder's answers to OPEN_IND. bind: TLV of MTABindResult. checkpoint and window are
 * negotiated inside, from the parameters. */
int stack_accept(struct stack *st, struct slice bind, int64_t now);
/* bind_error: enum p1_bind_error; becomes refuseReason in the X.410 modes. A recover is refused as
 * busy, or else with cannotRecover. */
int stack_refuse(struct stack *st, int bind_error, int64_t now);

/* Long data are not copied: octets are to stay as they are until stack_next() says that there is no
 * more, or until the next stack_input() has returned. */
void stack_input(struct stack *st, struct slice octets, int64_t now);
void stack_closed(struct stack *st, int64_t now); /* TCP ended */
void stack_timeout(struct stack *st, int64_t now);
bool stack_next(struct stack *st, struct stack_event *event);

/* Octets for TCP; stack_sent() takes n of them off. */
struct slice stack_output(const struct stack *st);
void stack_sent(struct stack *st, size_t n);
/* TCP may be closed now (after the output is written). */
bool stack_wants_close(const struct stack *st);
/* Monotonic time of the next stack_timeout(), INT64_MAX: none. */
int64_t stack_deadline(const struct stack *st);
/* Call this while earlier output is still reaching the peer, which therefore cannot answer yet. */
void stack_restart_answer_timers(struct stack *st, int64_t now);

/* Sending one APDU of exactly len octets; needs the turn and no transfer in progress. The APDU's
 * octets are asked for by SEND events. Segment octets are copied before return. */
int stack_transfer(struct stack *st, uint64_t len, int64_t now);
int stack_send_segment(struct stack *st, struct slice octets, int64_t now);
/* While a SEND is unanswered: octets that it and those which follow at once will ask for, so that
 * they can be fetched in one go. May be less than that SEND wants. */
size_t stack_send_ahead(const struct stack *st);
/* Give the running transfer up (local trouble, time limit): ends in NOT_SENT. */
int stack_discard(struct stack *st, int64_t now);

/* Everything up to checkpoint is on stable storage. A late answer, for a reception that is over or
 * already confirmed further, is no error and does nothing. */
int stack_checkpoint_secured(struct stack *st, uint32_t checkpoint, int64_t now);
int stack_receive_secured(struct stack *st,
                          int64_t now); /* sends the AEA: responsibility is ours */
/* We cannot take it. temporary: S-U-EXCEPTION-REPORT 1 (the peer aborts and tries again later),
 * else 0 (it may try again at once); ISODE-like peers get an abort by stack_abort() instead, which
 * is the connector's choice. */
int stack_receive_failed(struct stack *st, bool temporary, int64_t now);

/* Where an interrupted transfer can go on. */
struct stack_mark {
    struct rt_point point;
    uint64_t offset; /* octets of the APDU before it */
};

/* The last checkpoint that the peer confirmed in our last activity, also when the association is
 * over. False: none in this activity. */
bool stack_confirmed(const struct stack *st, struct stack_mark *mark);
/* Like stack_transfer(), but SEND asks only for the octets from from->offset on. */
int stack_resume(struct stack *st, uint64_t len, const struct stack_mark *from, int64_t now);
/* May the running transfer be interrupted instead of discarded, if the peer reports a local error?
 */
void stack_allow_interrupt(struct stack *st, bool allowed);
/* At RECEIVE_CHECKPOINT: could another stack go on from here? Not within the header of the
 * EXTERNAL, or if that cuts the APDU into strings. */
bool stack_is_resumable(const struct stack *st);
/* The resumed activity was completed before (exception 3), or must be sent anew (6). */
int stack_refuse_resume(struct stack *st, bool completed, int64_t now);
const struct rt_connection *stack_connection(const struct stack *st);
/* The connection by which a recover names the association: that of its bind. */
const struct rt_connection *stack_origin(const struct stack *st);
/* End-of-contents octets with which the EXTERNAL will follow the APDU that is being received. Not
 * known in a resumed activity. */
unsigned stack_trailer(const struct stack *st);
/* The identifier of the activity in progress. */
const struct rt_reference *stack_activity(const struct stack *st);

int stack_turn_please(struct stack *st, int64_t priority, int64_t now);
int stack_turn_give(struct stack *st, int64_t now);
int stack_close(struct stack *st, int64_t now);                   /* orderly, needs the turn */
void stack_abort(struct stack *st, int rtab_reason, int64_t now); /* reason of RTAB, 0..7 */

/* In force, once it is open. */
unsigned stack_checkpoint_kib(const struct stack *st);
unsigned stack_window(const struct stack *st);
bool stack_has_turn(const struct stack *st);
bool stack_has_transport(const struct stack *st); /* the transport connection is open */
bool stack_is_open(const struct stack *st);
/* Is there nothing in transfer in either direction? */
bool stack_is_idle(const struct stack *st);
/* Octets of memory that what has come, and has not left, takes. */
size_t stack_memory(const struct stack *st);
/* Has a part of something come, and the rest not yet? */
bool stack_is_unfinished(const struct stack *st);
/* "RTSE READY+, session 713", for people. */
void stack_describe(const struct stack *st, char *text, size_t size);
/* Returns the peer's own words about a refusal or abort (osi/carrier/remark.h), or "". */
const char *stack_remark(const struct stack *st);
