/* SPDX-License-Identifier: Apache-2.0 */
/* The life of an association for remote operations, and the pump that turns octets into events. */
#include "osi/rose/internal.h"

#include <stdlib.h>

struct rose *rose_new(const struct rose_params *params)
{
    const struct carrier_params carrier = {
        .initiator = params->initiator,
        .duplex = true,
        .calling = params->calling,
        .called = params->called,
        .others = params->others,
        .other_count = params->other_count,
        .max_tpdu = params->max_tpdu ? params->max_tpdu : LIMIT_TPDU_DEFAULT,
    };
    struct rose *r = calloc(1, sizeof(*r));

    if (!r)
        return NULL;
    r->params = *params;
    list_init(&r->ours);
    list_init(&r->theirs);
    list_init(&r->finished);
    list_init(&r->outgoing);
    buf_init(&r->in.value, ROSE_VALUE_MAX);
    if (carrier_init(&r->carrier, &carrier) != X4_OK)
        rose_free(&r);
    return r;
}

void rose_free(struct rose **r)
{
    if (!*r)
        return;
    ro_send_free(*r);
    ro_calls_free(&(*r)->ours);
    ro_calls_free(&(*r)->theirs);
    ro_calls_free(&(*r)->finished);
    buf_wipe(&(*r)->in.value);
    carrier_free(&(*r)->carrier);
    free(*r);
    *r = NULL;
}

/* ---- input ----------------------------------------------------------------------------------- */

/* Gives the memory of the input back once all of it has been read. This cannot wait for the next
 * input: a user may be silent for days, and his bind has a password. */
static void release_input(struct rose *r)
{
    if (!r->holds_input || r->in.has_part || carrier_has_input(&r->carrier))
        return;
    if (r->holds_bind)
        arena_wipe(&r->carrier.inbox);
    carrier_release_inbox(&r->carrier);
    carrier_input(&r->carrier, SLICE_NONE);
    r->holds_input = false;
    r->holds_bind = false;
}

void rose_input(struct rose *r, struct slice octets, int64_t now)
{
    if (r->state == RO_OVER)
        return;
    ro_set_time(r, now);
    release_input(r);
    ro_keep_unread(r);
    carrier_input(&r->carrier, octets);
    r->holds_input = true;
    r->timers.pdu_octets += octets.len;
}

void rose_closed(struct rose *r)
{
    carrier_closed(&r->carrier);
}

/* ---- the pump -------------------------------------------------------------------------------- */

static void carry(struct rose *r)
{
    struct carrier *c = &r->carrier;
    const struct s_prim *prim;
    enum carrier_step step;

    /* No event may come between a TSDU and its S-DATA, which borrows from the input. */
    do
        step = carrier_step(c, &prim);
    while (step == CARRIER_MOVED && carrier_has_input(c));
    if (step == CARRIER_PRIMITIVE)
        ro_take_primitive(r, prim);
    else if (step == CARRIER_WRONG_TSEL)
        ro_end_wrong_selector(r, STACK_LAYER_TRANSPORT, c->called.tsel);
    else if (step == CARRIER_CR_REFUSED)
        ro_end(r, ROSE_EV_REFUSED, (struct rose_end){.layer = STACK_LAYER_TRANSPORT}, "%s",
               c->disconnect_text);
}

/* The connection has ended without a word from the session. */
static void end_with_transport(struct rose *r)
{
    const struct rose_end end = {.layer = STACK_LAYER_TRANSPORT, .by_peer = true};
    const char *why = r->carrier.disconnect_text;

    ro_end(r, ROSE_EV_ABORTED, end, "%s%s", stack_layer_lead(end.layer),
           why ? why : "no association was opened");
}

/* Returns false if there is nothing to do. */
static bool step(struct rose *r)
{
    if (r->carrier.failure)
        ro_abort(r, STACK_LAYER_LOCAL, x4_strerror(r->carrier.failure));
    else if (ro_outcome_step(r))
        return true;
    else if (r->in.has_part)
        ro_receive_step(r);
    else if (carrier_has_input(&r->carrier))
        carry(r);
    else if (r->carrier.close)
        end_with_transport(r);
    else
        return ro_send_step(r) || ro_release_step(r);
    return true;
}

bool rose_next(struct rose *r, struct rose_event *event, int64_t now)
{
    ro_set_time(r, now);
    ro_calls_free(&r->finished);
    if (r->in.fate != RO_COLLECTED)
        buf_wipe(&r->in.value); /* An argument may have a password. */
    while (r->event.type == ROSE_EV_NONE && r->state != RO_OVER) {
        if (step(r))
            continue;
        release_input(r);
        ro_run_timers(r);
        break;
    }
    *event = r->event;
    r->event.type = ROSE_EV_NONE;
    return event->type != ROSE_EV_NONE;
}

/* ---- output and state ------------------------------------------------------------------------ */

struct slice rose_output(const struct rose *r)
{
    return carrier_output(&r->carrier);
}

void rose_sent(struct rose *r, size_t n)
{
    carrier_sent(&r->carrier, n);
}

size_t rose_backlog(const struct rose *r)
{
    return rose_output(r).len + ro_send_memory(r);
}

const struct rose_agreement *rose_agreement(const struct rose *r)
{
    return &r->agreement;
}

bool rose_is_idle(const struct rose *r)
{
    return list_empty(&r->ours) && list_empty(&r->theirs) && list_empty(&r->outgoing);
}

bool rose_is_unfinished(const struct rose *r)
{
    return r->in.parts_come || transport_is_unfinished(r->carrier.transport);
}

size_t rose_memory(const struct rose *r)
{
    return carrier_memory(&r->carrier) + r->in.value.cap + ro_send_memory(r);
}
