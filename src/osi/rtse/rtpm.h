/* SPDX-License-Identifier: Apache-2.0 */
/* The reliable transfer protocol machine (X.228) of one association, the same in normal and
 * X.410-1984 mode.
 *
 * Sans-I/O: requests come from the RTSE user, rtpm_input() takes primitives of the lower service,
 * rtpm_timeout() an expired timer. Results go to the sink, which queues them. Only down() acts at
 * once, because its argument is valid only during the call.
 *
 * The machine ends with its session connection. What recovery (X.228 7.8) needs beyond that is kept
 * by the user, who gives it to the next machine.
 *
 * Requests return X4_OK, X4_ESTATE (not allowed now, nothing happened), or X4_EINVAL. */
#pragma once

#include "osi/rtse/lower.h"

enum {
    /* A segment with its wrapping must fit into one TSDU. */
    RT_CHECKPOINT_KIB_MAX = LIMIT_CHECKPOINT_KIB - 1,
};

struct rtpm_sink {
    void *ctx;
    void (*up)(void *ctx, const struct stack_event *event);
    void (*down)(void *ctx, const struct rl_prim *prim);
    /* Set (or reset) the one timer to fire in ms; 0 cancels it. */
    void (*timer)(void *ctx, uint32_t ms);
};

struct rtpm_params {
    bool initiator;
    unsigned checkpoint_kib;
    unsigned window;
    bool two_way_alternate;
    bool resumes; /* the user judges a recover or resume of the peer; else they are refused */
    int application_protocol; /* X.410 mode: 1 or 12; 0: none is sent */
    uint32_t open_timeout_ms;
    uint32_t answer_timeout_ms;
};

/* Clauses and rows: rtpm_table.c. */
enum rt_state {
    RT_IDLE,
    RT_OPENING,
    RT_OPEN_INDICATED,
    RT_READY_TURN, /* associated, no transfer, the turn is here */
    RT_READY,      /* likewise, the turn is at the peer */
    RT_SENDING,
    RT_ENDING,
    RT_DISCARDING,
    RT_INTERRUPTING,
    RT_RECEIVING,
    RT_SECURING,
    RT_COMPLETING, /* likewise, and the peer discards it meanwhile */
    RT_REPORTED,   /* we sent an exception report */
    RT_CLOSING,
    RT_OVER,
    RT_STATES,
};

struct rtpm {
    struct rtpm_params params;
    const struct rtpm_sink *sink;
    struct arena *arena; /* for what an indication needs until the user has seen it; borrowed */
    enum rt_state state;
    bool turn_at_start;
    bool two_way_alternate;
    bool done;        /* the last activity received was secured */
    bool in_part;     /* the segment being sent is not complete: nothing else can be said */
    bool choice_here; /* responder: the caller leaves the checkpoint size to us */
    bool turn_free;   /* likewise the turn */
    bool interrupts;  /* set by the user: it would resume an activity that we interrupt */
    bool recovering;  /* the association continues that of old */
    struct rt_connection old;
    struct rt_reference activity_id; /* of the last activity, in either direction */
    uint32_t resumed_at;             /* the sync point after which it began; 0: it was started */
    unsigned checkpoint_kib;
    unsigned window;
    uint32_t activity;            /* number of the last activity started here */
    uint32_t synced;              /* highest minor sync point of the activity */
    uint32_t confirmed;           /* of these, highest confirmed */
    struct stack_failure failure; /* how the transfer ends once the discard is confirmed */
};

void rtpm_init(struct rtpm *r, const struct rtpm_params *params, const struct rtpm_sink *sink,
               struct arena *arena);

/* RT-OPEN. user_data: TLV, or absent. */
int rtpm_open(struct rtpm *r, struct slice user_data);
/* Instead of it: association-recovery. The turn goes to the side that was sending. */
int rtpm_recover(struct rtpm *r, const struct rt_connection *old, bool turn_here);
/* Responder, before it accepts: the checkpoint size, in KiB, if the caller leaves the choice to us.
 */
void rtpm_choose_checkpoint(struct rtpm *r, unsigned checkpoint_kib);
/* Likewise: the turn is to be here. */
void rtpm_choose_turn(struct rtpm *r);
int rtpm_accept(struct rtpm *r, struct slice user_data);
/* refuse_reason is for X.410 mode, user_data (TLV) for normal mode. */
int rtpm_refuse(struct rtpm *r, enum rt_refuse_reason refuse_reason, struct slice user_data,
                bool transient);

/* RT-TRANSFER: begins an activity; then segments, as long as rtpm_may_send(). */
int rtpm_transfer(struct rtpm *r);
/* Likewise, with the segments that follow a confirmed checkpoint of an earlier activity. */
int rtpm_resume(struct rtpm *r, const struct rt_point *from);
bool rtpm_may_send(const struct rtpm *r);
/* Segments that may go before a confirmation is needed. */
unsigned rtpm_window_left(const struct rtpm *r);
/* segment: exactly rtpm_segment_size() octets, except that the last one may be shorter. */
int rtpm_segment(struct rtpm *r, const struct gather *segment, bool last);
/* Without checkpoints the only segment may come in parts: total octets, with the first part. */
int rtpm_part(struct rtpm *r, const struct gather *piece, enum data_part part, uint64_t total);
/* Octets of one segment; 0: no checkpoints, the whole APDU is one segment. */
size_t rtpm_segment_size(const struct rtpm *r);
int rtpm_discard(struct rtpm *r);

/* serial, and all before it, are stored. Beyond what is outstanding: X4_EINVAL. */
int rtpm_confirm(struct rtpm *r, uint32_t serial);
int rtpm_secured(struct rtpm *r);
int rtpm_exception(struct rtpm *r, enum s_reason reason);

int rtpm_turn_please(struct rtpm *r, int64_t priority);
int rtpm_turn_give(struct rtpm *r);
int rtpm_close(struct rtpm *r);
int rtpm_abort(struct rtpm *r, enum rt_abort_reason reason);

void rtpm_input(struct rtpm *r, const struct rl_prim *prim);
void rtpm_timeout(struct rtpm *r);

const char *rtpm_state_name(const struct rtpm *r);
