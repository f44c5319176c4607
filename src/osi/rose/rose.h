/* SPDX-License-Identifier: Apache-2.0 */
/* One association for remote operations (X.880, X.882) without RTSE, from TCP octets upwards:
 * transport, a duplex session, presentation, ACSE and ROSE. P3 and P7 run on it, in both roles.
 *
 * Like osi/stack it does no I/O and never calls back. link/link.h runs this loop:
 *
 *     rose_input(r, octets, now);
 *     while (rose_next(r, &event, now)) ...act on the event, perhaps with requests...
 *     write rose_output(r) to TCP, rose_sent(r, n); wait until rose_deadline(r)
 *
 * Call rose_next() after every other call, because it starts timers and advances pending output.
 * The slices of an event are valid until the next rose_next() or rose_input(). Requests copy their
 * arguments. A "value" is always one whole TLV, without the wrapping that ROSE adds.
 *
 * These errors are rejected automatically: unreadable PDUs, unknown operations and invocations,
 * missing arguments, duplicate and linked identifiers, and too many invocations.
 *
 * An association ends with exactly one of REFUSED, RELEASED and ABORTED, even if this side ends it.
 * All invocations end with it, without separate events. From then until rose_free(), requests are
 * harmless and return X4_ESTATE. A request that runs out of memory also aborts the association. */
#pragma once

#include "osi/carrier/terms.h"
#include "osi/rose/protocol.h"

enum {
    ROSE_INVOCATIONS = 8,             /* maximum open invocations in each direction */
    ROSE_VALUE_MAX = 4 * 1024 * 1024, /* maximum size of a received, non-streamed value */
    ROSE_CONTEXTS = 4,                /* maximum application contexts per responder */
};

/* The length of a streamed value that ends with rose_send_end(). */
#define ROSE_LENGTH_UNKNOWN UINT64_MAX

struct rose_params {
    bool initiator;
    /* A responder accepts all of these contexts; an initiator proposes the first. Unused entries
     * are NULL. */
    const struct rose_context *contexts[ROSE_CONTEXTS];
    /* An initiator does not propose this syntax, for example to get no deliveries. May be NULL. */
    const struct rose_syntax *without;
    struct stack_selectors calling; /* our own selectors, if we are the initiator */
    struct stack_selectors called;  /* the responder's selectors */
    /* A responder's further selectors at this address. The called T-selector chooses among them. */
    const struct stack_selectors *others;
    size_t other_count;
    unsigned max_tpdu; /* 0: the largest */
    /* The association is aborted when one of these timeouts expires; 0 disables a timeout. There is
     * no idle timeout for a bound peer. */
    uint32_t bind_timeout_ms;   /* from the connection until the bind is answered */
    uint32_t pdu_timeout_ms;    /* for the next KiB of a PDU that has begun to arrive */
    uint32_t answer_timeout_ms; /* from our invocation or release until its answer begins */
};

/* An operation in progress. It is owned by the association; the user may modify only ctx. An
 * invocation by the peer is valid until the user has supplied the complete answer. Our own
 * invocation is valid until the first rose_next() after its complete outcome. Either kind also ends
 * with ROSE_EV_VALUE_BROKEN. */
struct rose_invocation {
    const struct rose_operation *operation;
    const struct rose_syntax *syntax;
    bool is_ours;
    void *ctx; /* NULL at first in the peer's invocations */
};

enum rose_event_type {
    ROSE_EV_NONE,
    /* A client binds, with the argument in value (absent if it sent none). The responder answers
     * with rose_accept() or rose_refuse(), now or later. The octets are wiped after the event. */
    ROSE_EV_BIND,
    ROSE_EV_BOUND, /* Our bind is accepted, with the result in value. */
    /* The peer invokes an operation. Answer exactly once, now or later, in any order. The argument
     * is in value, unless the operation streams it. */
    ROSE_EV_INVOKE,
    /* Our invocation has succeeded. The result is in value, unless the operation streams it. A peer
     * may leave the result out. */
    ROSE_EV_RESULT,
    ROSE_EV_ERROR,  /* Our invocation has failed: see error, error_code and value. */
    ROSE_EV_REJECT, /* Our invocation was rejected, or its answer was unreadable: see problem. */
    /* A streamed value follows its INVOKE or RESULT as any number of VALUE_DATA, and then VALUE_END
     * or VALUE_BROKEN. Together the pieces are exactly its TLV. If the user answers before the end,
     * the rest is dropped without events. */
    ROSE_EV_VALUE_DATA,
    ROSE_EV_VALUE_END,
    ROSE_EV_VALUE_BROKEN, /* The PDU was malformed, and has been rejected. Do not answer it. */
    /* More data can be sent for this invocation's streamed value. Call rose_send() once, now or
     * later. No other PDU can be sent until the value is complete. */
    ROSE_EV_SEND,
    /* The initiator unbinds, and the responder agrees with rose_release(), now or later. Our open
     * invocations will not be answered, and a streamed argument that has not begun is dropped. */
    ROSE_EV_UNBIND,
    /* The final events, with details in rose_event.end. A responder gets REFUSED without BIND if a
     * lower layer had to refuse. An initiator has the bind error in value, if there is one. */
    ROSE_EV_REFUSED,
    ROSE_EV_RELEASED,
    ROSE_EV_ABORTED,
};

static inline bool rose_event_is_last(enum rose_event_type type)
{
    return type >= ROSE_EV_REFUSED;
}

/* Why an association has ended. */
struct rose_end {
    enum stack_layer layer; /* LOCAL after our rose_refuse() or rose_abort() */
    bool by_peer;
    bool timed_out;
    bool transient;   /* The refusing side says that it is worth trying again. */
    const char *text; /* One sentence without secrets, valid until rose_free(). */
};

struct rose_event {
    enum rose_event_type type;
    struct rose_invocation *invocation; /* set for the event types INVOKE to SEND */
    struct slice value;
    /* INVOKE, RESULT: the length of a streamed value, or ROSE_LENGTH_UNKNOWN. */
    uint64_t length;
    size_t want;                    /* SEND: suggested size, at most the remaining length */
    const struct rose_error *error; /* ERROR; NULL if no syntax has the code */
    int64_t error_code;
    enum rose_problem problem; /* REJECT, VALUE_BROKEN */
    bool by_peer;              /* REJECT; false if we could not read the answer */
    struct rose_end end;
};

/* A reject that the association has sent automatically, or has received. */
struct rose_rejection {
    bool by_peer;
    enum rose_problem problem;
    const struct rose_operation *operation; /* NULL: not known */
    int64_t code;                           /* the code of an unknown operation, or negative */
};

/* The negotiated parameters. Valid from the BIND or BOUND event onwards. */
struct rose_agreement {
    const struct rose_context *context;
    struct stack_selectors calling, called; /* as sent by the initiator */
    unsigned session_version;
    unsigned tpdu_size;
    bool offers_awaited_syntax; /* see struct rose_context */
};

struct rose;

struct rose *rose_new(const struct rose_params *params); /* NULL: out of memory */
void rose_free(struct rose **r);

/* ---- binding and unbinding ------------------------------------------------------------------- */

/* The initiator's first request, once TCP is connected. */
int rose_bind(struct rose *r, struct slice argument);
/* Accepts the bind. Returns X4_ELIMIT if the result and the headers of all layers exceed 512
 * octets. The call then has no effect, and can be repeated with a shorter result. */
int rose_accept(struct rose *r, struct slice result);
int rose_refuse(struct rose *r, struct slice bind_error, bool transient);
/* The initiator unbinds, or the responder agrees to that. It takes effect when the peer's
 * invocations are answered and all output has been sent; an initiator also awaits its own outcomes.
 */
int rose_release(struct rose *r);
/* Ends the association in any state. why is copied into the last event, and is not sent. */
void rose_abort(struct rose *r, const char *why);

/* ---- operations ------------------------------------------------------------------------------ */

/* Invokes an operation, and stores ctx in the invocation. Returns X4_EAGAIN if ROSE_INVOCATIONS are
 * already open, X4_EUNSUPP if no negotiated syntax has the operation, or X4_ESTATE if we are not
 * bound or the release has begun. */
int rose_invoke(struct rose *r, const struct rose_operation *operation, struct slice argument,
                void *ctx);
/* Like rose_invoke(), but the argument, of exactly `length` octets, is requested through SEND
 * events. The outcome is not reported until the whole argument has been supplied. */
int rose_invoke_streamed(struct rose *r, const struct rose_operation *operation, uint64_t length,
                         void *ctx);

/* These answer the peer's invocation. Any result may be sent whole or streamed, regardless of the
 * operation's streams_result flag. An absent error parameter is omitted. */
int rose_result(struct rose *r, struct rose_invocation *invocation, struct slice result);
int rose_result_streamed(struct rose *r, struct rose_invocation *invocation, uint64_t length);
int rose_error(struct rose *r, struct rose_invocation *invocation, int64_t code,
               struct slice parameter);
/* This also rejects the outcome of our own invocation, during its last event, with
 * ROSE_MISTYPED_RESULT or ROSE_MISTYPED_PARAMETER. */
int rose_reject(struct rose *r, struct rose_invocation *invocation, enum rose_problem problem);

/* Answers a SEND event with at least one octet. The data may exceed `want`, up to LIMIT_TSDU, but
 * not the remaining length (X4_EINVAL). If a value cannot be completed, call rose_abort(). */
int rose_send(struct rose *r, struct slice octets);
/* Ends a value of ROSE_LENGTH_UNKNOWN, in answer to a SEND or right after rose_send(). */
int rose_send_end(struct rose *r);

/* ---- state ----------------------------------------------------------------------------------- */

const struct rose_agreement *rose_agreement(const struct rose *r);
/* Returns true if a presentation context was negotiated for this syntax. */
bool rose_has_syntax(const struct rose *r, const struct rose_syntax *syntax);
/* Returns true if the association is bound and its release has not begun. */
bool rose_is_open(const struct rose *r);
/* Returns true if no invocation is open in either direction, and no PDU is waiting to be sent. */
bool rose_is_idle(const struct rose *r);
/* Returns true if a PDU has been partly received. */
bool rose_is_unfinished(const struct rose *r);
/* Retrieves the first reject since the last call, for logging, because many rejects generate no
 * event. Returns false if there was none. */
bool rose_take_rejection(struct rose *r, struct rose_rejection *out);
/* Returns the memory used for input and output, in octets. */
size_t rose_memory(const struct rose *r);
/* Writes a readable description of the state, such as "ROSE bound, session STA 713 data
 * transfer". */
void rose_describe(const struct rose *r, char *text, size_t size);
/* Returns the peer's own words about a refusal or abort (osi/carrier/remark.h), or "". */
const char *rose_remark(const struct rose *r);
/* Keeps the passwords in an argument out of those words. Binds need no such call. */
void rose_note_passwords(struct rose *r, struct slice argument);

/* ---- octets and time, for the link ----------------------------------------------------------- */

/* now is monotonic milliseconds. Long data are not copied: the octets must remain valid until
 * rose_next() has returned false, or until the next rose_input() has returned. */
void rose_input(struct rose *r, struct slice octets, int64_t now);
void rose_closed(struct rose *r); /* Call it when the TCP connection has closed. */
/* Sets whether reading from TCP is paused. All timers are suspended during a pause. */
void rose_pause(struct rose *r, bool paused, int64_t now);
/* Restarts the answer timeouts when a long PDU makes progress in either direction, because no
 * answer can overtake that PDU. */
void rose_restart_answer_timers(struct rose *r);
bool rose_next(struct rose *r, struct rose_event *event, int64_t now);
/* The time by which rose_next() must be called again, or INT64_MAX. */
int64_t rose_deadline(const struct rose *r);
/* Returns the pending output for TCP. rose_sent() consumes n octets of it. */
struct slice rose_output(const struct rose *r);
void rose_sent(struct rose *r, size_t n);
/* Returns the approximate number of unsent octets, including queued PDUs. */
size_t rose_backlog(const struct rose *r);
