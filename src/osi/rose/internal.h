/* SPDX-License-Identifier: Apache-2.0 */
/* The internals of a ROSE association. rose_next() runs small steps until one produces an event, so
 * the state always matches the events that the user has seen. */
#pragma once

#include "base/error.h"
#include "osi/carrier/carrier.h"
#include "osi/presentation/pdv.h"
#include "osi/presentation/presentation.h"
#include "osi/rose/pdu.h"
#include "osi/rose/rose.h"

enum ro_state {
    RO_IDLE,
    RO_BIND_SENT,
    RO_BIND_CAME,
    RO_BOUND,
    RO_UNBIND_WANTED, /* We will send FN when the open invocations have ended. */
    RO_UNBIND_SENT,
    RO_UNBIND_CAME,
    RO_UNBIND_AGREED, /* We will send DN when the peer's invocations are answered. */
    RO_OVER,
    RO_STATES,
};

/* Indexes of the abstract syntaxes in the presentation layer. The syntaxes that define operations
 * start at RO_FIRST_SYNTAX. */
enum { RO_ACSE, RO_BIND, RO_FIRST_SYNTAX, RO_SYNTAXES = RO_FIRST_SYNTAX + ROSE_CONTEXT_SYNTAXES };

enum { RO_TEXT = 400 };

/* The sending state of our PDU for an invocation: our invoke, or our answer to the peer's
 * invoke. */
enum ro_progress { RO_UNANSWERED, RO_QUEUED, RO_LEAVING, RO_SENT };

/* An invocation together with its private state. */
struct ro_call {
    struct rose_invocation invocation;
    struct list item;
    struct rose_integer id;
    unsigned syntax; /* index of the abstract syntax of the invocation's PDUs */
    enum ro_progress progress;
    /* The rest is for our own invocations. */
    int64_t deadline;
    struct rose_event outcome; /* a received outcome, withheld until the invoke is fully sent */
    struct buf value;          /* storage for the outcome's value */
};

/* An invocation of the peer that we have answered. The peer may still reject the answer. */
struct ro_answered {
    struct rose_integer id;
    const struct rose_operation *operation;
};

/* How the value in the incoming PDU is handled. */
enum ro_fate { RO_UNJUDGED, RO_COLLECTED, RO_STREAMED, RO_DROPPED };

struct ro_receiving {
    /* The S-DATA, or part of an S-DATA, that is being parsed: */
    bool has_part;
    bool is_copied;  /* The unread data has been copied out of the input buffer. */
    bool is_spoilt;  /* The rest of the SSDU cannot be read. */
    bool parts_come; /* The SSDU is not complete. */
    struct slice rest;
    struct pdv_stream pdv;
    /* The ROSE PDU within that S-DATA: */
    bool in_pdu;
    unsigned syntax;
    struct slice unread; /* octets not yet passed to the reader */
    struct rose_reader reader;
    enum ro_fate fate;
    struct ro_call *call; /* the invocation whose value is being collected or streamed */
    struct buf value;
    unsigned faults; /* unreadable PDUs in a row */
};

/* Deadlines use a per-association clock that stops while reading is paused. */
struct ro_timers {
    int64_t clock;
    bool started, paused;
    int64_t pdu_deadline, release_deadline;
    size_t pdu_octets; /* octets received since pdu_deadline was set */
};

/* A deadline that the next rose_next() has to set. */
enum { RO_UNSET = 0 };

struct rose {
    struct rose_params params; /* Only the carrier's copies of the selectors are valid. */
    struct carrier carrier;
    enum ro_state state; /* changed by ro_enter() only */
    struct presentation presentation;
    struct slice syntax_oids[RO_SYNTAXES];
    const struct rose_syntax *syntaxes[RO_SYNTAXES];
    struct rose_agreement agreement;
    struct slice answered_name; /* the application context in our AARE */
    int64_t bind_context;       /* the identifier of the presentation context of the bind */
    bool holds_input;           /* The carrier has input buffers that must be released. */
    bool holds_bind;            /* Those buffers contain a bind, and thus a password. */
    struct list ours, theirs;   /* struct ro_call */
    struct list finished;       /* struct ro_call, to be freed in the next rose_next() */
    uint32_t last_id;
    struct ro_answered answered[ROSE_INVOCATIONS]; /* ring buffer of our latest answers */
    unsigned answer_count;
    struct rose_rejection rejection;
    bool has_rejection;
    struct ro_receiving in;
    struct list outgoing;     /* queued PDUs; the first may be partly sent */
    unsigned rejects_waiting; /* queued rejects that belong to no invocation */
    struct ro_timers timers;
    struct rose_event event; /* the next event, or ROSE_EV_NONE */
    char text[RO_TEXT];      /* the text of the final event */
};

/* ---- state.c ---- */

void ro_enter(struct rose *r, enum ro_state next);
bool ro_may_send(const struct rose *r);
void ro_take_primitive(struct rose *r, const struct s_prim *prim);
/* Sends FN or DN if the release can proceed. Returns true if it did so. */
bool ro_release_step(struct rose *r);
/* Generates the final event with a formatted text. Nothing is sent to the peer. */
void ro_end(struct rose *r, enum rose_event_type type, struct rose_end end, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Sends an abort and generates the final event. layer is the layer that detected the fault. */
void ro_abort(struct rose *r, enum stack_layer layer, const char *why);

/* ---- bind.c ---- */

void ro_take_bind(struct rose *r, const struct s_prim *prim);
void ro_take_bind_answer(struct rose *r, const struct s_prim *prim);
/* Generates the final event for a client that was refused because of a wrong selector. */
void ro_end_wrong_selector(struct rose *r, enum stack_layer layer, struct slice called);

/* ---- invocation.c ---- */

/* The syntax with this index, or NULL if it has no operations or was not agreed. */
const struct rose_syntax *ro_syntax(const struct rose *r, unsigned index);
/* Adds an invocation to its list. NULL: there are too many, or no memory. */
struct ro_call *ro_call_new(struct rose *r, const struct rose_invocation *invocation);
struct ro_call *ro_call_find(const struct list *calls, const struct rose_integer *id);
/* Returns the operation of a recently answered invocation with this id, or NULL. */
const struct rose_operation *ro_answered_operation(const struct rose *r,
                                                   const struct rose_integer *id);
/* Ends the invocation. Any further octets of its value are discarded. */
void ro_call_finish(struct rose *r, struct ro_call *call);
void ro_calls_free(struct list *calls);
/* Generates the event for a pending outcome. Returns false if none is ready. */
bool ro_outcome_step(struct rose *r);

/* ---- receive.c ---- */

void ro_take_data(struct rose *r, const struct s_prim *prim);
/* Continues parsing the current S-DATA. */
void ro_receive_step(struct rose *r);
/* Copies the unread part of the S-DATA before the input buffer becomes invalid. */
void ro_keep_unread(struct rose *r);

/* ---- send.c ---- */

/* Sends the PDU of an invocation, or queues it. If the head has a length and the value is absent,
 * SEND events will ask for it. */
int ro_send_pdu(struct rose *r, struct ro_call *call, const struct rose_head *head,
                struct slice value);
/* Sends or queues a reject that does not answer an open invocation of the peer. */
void ro_send_reject(struct rose *r, unsigned syntax, const struct rose_integer *id,
                    enum rose_problem problem);
/* Sends part of the first queued PDU, or generates a SEND event for it. Returns false if no
 * progress is possible. */
bool ro_send_step(struct rose *r);
bool ro_send_awaits_user(const struct rose *r);
/* Discards our queued invokes for which no data has been sent or requested yet. */
void ro_drop_queued_invokes(struct rose *r);
size_t ro_send_memory(const struct rose *r);
void ro_send_free(struct rose *r);

/* ---- timer.c ---- */

void ro_set_time(struct rose *r, int64_t now);
/* Sets any unset deadlines, and aborts the association if a deadline has passed. */
void ro_run_timers(struct rose *r);
