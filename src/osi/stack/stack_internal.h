/* SPDX-License-Identifier: Apache-2.0 */
/* The inside of a stack: RTSE and its lower service on a carrier. stack_next() lets the carrier
 * step until there is an event. */
#pragma once

#include "base/arena.h"
#include "base/buf.h"
#include "base/list.h"
#include "osi/carrier/carrier.h"
#include "osi/rtse/rtpm.h"
#include "osi/stack/dialect.h"
#include "osi/stack/external.h"
#include "osi/stack/stack.h"
#include "osi/stack/text.h"

/* The APDU on its way out. */
struct stack_sending {
    bool active;
    bool asked;         /* a SEND event waits for its answer */
    uint64_t left;      /* octets the user has still to supply */
    bool in_parts;      /* no checkpoints, and too large for one TSDU in memory */
    bool begun;         /* then: the first part is gone */
    struct buf segment; /* what there is of the next segment */
};

struct stack_queued_event {
    struct list item;
    struct stack_event event;
};

struct stack {
    /* Its failure X4_EPROTO says that the peer's APDU is no EXTERNAL. */
    struct carrier carrier;
    struct stack_params params; /* Only the carrier's copies of the selectors are valid. */
    struct rt_connection lost;  /* params.recover */
    const struct stack_dialect *dialect;
    enum stack_mode mode;
    struct list events;
    char text[STACK_TEXT];          /* of the event that ends it */
    struct stack_queued_event last; /* room for the event that ends it, whatever memory there is */
    struct rtpm_sink rtpm_sink;
    struct rt_lower lower;
    struct rtpm rtpm;
    int64_t rtpm_deadline;
    bool has_lower;
    bool started;      /* the open timer was started */
    bool please_waits; /* for the peer's answer to our give */
    int64_t please_priority;
    struct stack_sending sending;
    struct stack_mark sent_from; /* where our last activity began, by its original names */
    size_t sent_header;          /* octets of the EXTERNAL that it began with */
    struct external_strip strip;
};

/* ---- pump.c --- */

void stack_wire(struct stack *st); /* points the RTPM's sink at st */
/* Responder: the provider of the lower service that the CN asks for. */
void stack_choose_lower(struct stack *st, enum stack_mode mode);
/* Works on until there is an event in the queue; false: nothing left to do. */
bool stack_pump(struct stack *st);

/* ---- events.c --- */

void stack_tell(struct stack *st, const struct stack_event *event);
/* The sink of the RTPM. */
void stack_on_event(void *ctx, const struct stack_event *event);
/* Responder: who calls whom, and in which mode. */
void stack_keep_caller(struct stack *st, const struct rl_connect *c);

/* ---- send.c --- */

void stack_send_init(struct stack_sending *s);
void stack_send_end(struct stack *st); /* no transfer any more */
void stack_send_free(struct stack_sending *s);
/* A SEND event, when there is room for more. */
bool stack_send_offer(struct stack *st, struct stack_event *event);
