/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the PDUs of ROSE. Each is one P-DATA and so one TSDU, which nothing can interrupt. They
 * wait in a queue, and go down in parts while the output for TCP has room. The peer's invocation
 * counts as open until its answer has left the queue, so a peer that does not read cannot fill it.
 */
#include "osi/rose/internal.h"

#include <assert.h>
#include <stdlib.h>

enum {
    HEAD_MAX = 128, /* octets in front of a value, from presentation and ROSE */
    REJECTS_WAITING_MAX = 1024,
    END_OF_CONTENTS = 2, /* octets */
};

struct outgoing {
    struct list item;
    struct ro_call *call; /* NULL: a reject of its own */
    struct buf octets;    /* the whole P-DATA, or what stands in front of a streamed value */
    size_t sent;          /* of these octets */
    uint64_t left;        /* octets that the user has yet to give, or ROSE_LENGTH_UNKNOWN */
    unsigned open;        /* indefinite lengths around the value */
    bool asked;           /* A SEND event waits for its answer. */
};

static struct outgoing *first_outgoing(const struct rose *r)
{
    return list_empty(&r->outgoing) ? NULL : LIST_ITEM(r->outgoing.next, struct outgoing, item);
}

static bool has_room(const struct rose *r)
{
    return rose_output(r).len < STACK_OUTPUT_HIGH && !r->carrier.failure;
}

static void outgoing_free(struct outgoing *o)
{
    list_remove(&o->item);
    if (o->octets.len <= LIMIT_CN_USER_DATA)
        buf_wipe(&o->octets); /* It may change a password. */
    buf_free(&o->octets);
    free(o);
}

/* ---- down to the session --------------------------------------------------------------------- */

/* Sends the next of the PDU's own octets, and a piece from the user behind them. */
static void send_part(struct rose *r, struct outgoing *o, struct slice piece)
{
    const struct slice own = slice_sub(buf_view(&o->octets), o->sent, LIMIT_CHUNK);
    const bool ends = o->sent + own.len == o->octets.len && o->left == 0;
    struct s_prim prim = {.service = S_DATA,
                          .op = PRIM_REQUEST,
                          .data = gather_one(own),
                          .part = data_part_of(o->sent == 0, ends)};
    int error;

    assert(o == first_outgoing(r));
    gather_add(&prim.data, piece);
    error = session_request(r->carrier.session, &prim);
    if (error != X4_ESTATE) /* Then the session has ended, and is about to tell us why. */
        carrier_fail(&r->carrier, error);
    if (prim.part != PART_WHOLE)
        rose_restart_answer_timers(r);
    o->sent += own.len;
    o->asked = false;
    if (o->call) {
        o->call->progress = ends ? RO_SENT : RO_LEAVING;
        o->call->deadline = RO_UNSET;
    }
    if (!ends)
        return;
    assert(o->call || r->rejects_waiting > 0);
    if (!o->call)
        r->rejects_waiting--;
    else if (!o->call->invocation.is_ours)
        ro_call_finish(r, o->call);
    outgoing_free(o);
}

bool ro_send_step(struct rose *r)
{
    struct outgoing *o = first_outgoing(r);

    if (!o || o->asked || !has_room(r))
        return false;
    if (o->left == 0) {
        send_part(r, o, SLICE_NONE);
        return true;
    }
    assert(o->call);
    o->asked = true;
    r->event = (struct rose_event){.type = ROSE_EV_SEND,
                                   .invocation = &o->call->invocation,
                                   .want = o->left < LIMIT_CHUNK ? (size_t)o->left : LIMIT_CHUNK};
    return true;
}

int rose_send(struct rose *r, struct slice octets)
{
    struct outgoing *o = first_outgoing(r);

    if (!ro_may_send(r) || !o || !o->asked)
        return X4_ESTATE;
    if (octets.len == 0 || octets.len > o->left || octets.len > LIMIT_TSDU)
        return X4_EINVAL;
    if (o->left != ROSE_LENGTH_UNKNOWN)
        o->left -= octets.len;
    send_part(r, o, octets);
    return r->carrier.failure;
}

int rose_send_end(struct rose *r)
{
    static const uint8_t zeros[HEAD_MAX];
    struct outgoing *o = first_outgoing(r);

    if (!ro_may_send(r) || !o || o->left != ROSE_LENGTH_UNKNOWN || o->sent == 0)
        return X4_ESTATE;
    o->left = 0;
    send_part(r, o, slice_make(zeros, (size_t)o->open * END_OF_CONTENTS));
    return r->carrier.failure;
}

/* ---- the queue ------------------------------------------------------------------------------- */

static int encode(const struct rose *r, unsigned syntax, const struct rose_head *head,
                  struct slice value, struct outgoing *o)
{
    struct buf front;
    int error;

    assert(value.len <= head->length);
    buf_init(&front, HEAD_MAX);
    buf_init(&o->octets, HEAD_MAX + value.len);
    buf_reserve(&o->octets, HEAD_MAX + value.len);
    o->open = rose_put_head(head, &front);
    if (o->open) {
        error = presentation_put_indefinite_header(&r->presentation, syntax, &o->octets);
        o->open += P_DATA_LEVELS;
    } else {
        error = presentation_put_data_header(&r->presentation, syntax, front.len + head->length,
                                             &o->octets);
    }
    buf_fail(&o->octets, error ? error : front.error);
    buf_slice(&o->octets, buf_view(&front));
    buf_slice(&o->octets, value);
    buf_free(&front);
    o->left = head->length - value.len;
    return o->octets.error;
}

static void enqueue(struct rose *r, struct ro_call *call, unsigned syntax,
                    const struct rose_head *head, struct slice value)
{
    struct outgoing *o = calloc(1, sizeof(*o));
    const bool is_first = list_empty(&r->outgoing);

    if (!o) {
        carrier_fail(&r->carrier, X4_ENOMEM);
        return;
    }
    o->call = call;
    list_push_back(&r->outgoing, &o->item);
    carrier_fail(&r->carrier, encode(r, syntax, head, value, o));
    if (is_first && o->left == 0 && has_room(r))
        send_part(r, o, SLICE_NONE);
}

int ro_send_pdu(struct rose *r, struct ro_call *call, const struct rose_head *head,
                struct slice value)
{
    call->progress = RO_QUEUED;
    enqueue(r, call, call->syntax, head, value);
    return r->carrier.failure;
}

void ro_send_reject(struct rose *r, unsigned syntax, const struct rose_integer *id,
                    enum rose_problem problem)
{
    const struct rose_head head = {.type = ROSE_PDU_REJECT, .id = *id, .problem = problem};

    if (!ro_may_send(r))
        return;
    if (++r->rejects_waiting > REJECTS_WAITING_MAX)
        ro_abort(r, STACK_LAYER_LOCAL, "the peer keeps sending without reading our reject PDUs");
    else
        enqueue(r, NULL, syntax, &head, SLICE_NONE);
}

bool ro_send_awaits_user(const struct rose *r)
{
    const struct outgoing *o = first_outgoing(r);

    return o && o->asked;
}

void ro_drop_queued_invokes(struct rose *r)
{
    LIST_FOR_SAFE(struct outgoing, o, &r->outgoing, item) {
        if (o->call && o->call->invocation.is_ours && o->sent == 0 && !o->asked)
            outgoing_free(o);
    }
}

size_t ro_send_memory(const struct rose *r)
{
    size_t octets = 0;

    LIST_FOR(struct outgoing, o, &r->outgoing, item) {
        octets += sizeof(*o) + o->octets.cap;
    }
    return octets;
}

void ro_send_free(struct rose *r)
{
    LIST_FOR_SAFE(struct outgoing, o, &r->outgoing, item) {
        outgoing_free(o);
    }
}
