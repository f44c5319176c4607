/* SPDX-License-Identifier: Apache-2.0 */
/* The lower half of an association: a transport connection and the session on it, with their
 * queues, their timer and the output for TCP. Its owner is the session's user, which is osi/stack
 * for P1 and osi/rose for P3 and P7.
 *
 * Upwards everything waits in queues: a layer's sink only notes what it is told, and carrier_step()
 * carries one item at a time to the next layer. Downwards everything goes through at once, because
 * data on its way down is not copied before the transport puts it into the output. So no layer is
 * ever called while it is running. The owner makes its requests with session_request(). */
#pragma once

#include "base/arena.h"
#include "base/buf.h"
#include "base/list.h"
#include "osi/carrier/terms.h"
#include "osi/session/session.h"
#include "osi/transport/transport.h"

#define CARRIER_NEVER INT64_MAX

struct carrier_params {
    bool initiator;
    bool duplex;
    struct stack_selectors calling; /* an initiator's own */
    /* The responder's. Once it is called, these are the ones that the T-selector has chosen. */
    struct stack_selectors called;
    const struct stack_selectors *others; /* a responder's further ones */
    size_t other_count;
    unsigned max_tpdu;
    uint32_t answer_timeout_ms; /* the session's; 0: none */
};

struct carrier {
    struct carrier_params params; /* with its slices in keep */
    struct arena keep;            /* lives as long as the association */
    struct arena inbox;           /* queued items, and what the owner decodes from them */
    bool borrows;                 /* What is queued refers to octets of the last input. */
    struct list from_transport, from_session;
    struct buf output;
    size_t written; /* octets of output that have been taken off */
    struct transport_sink transport_sink;
    struct session_sink session_sink;
    struct transport *transport;
    struct session *session;
    /* What the caller has named, in keep. The owner adds the S- and P-selectors. */
    struct stack_selectors calling, called;
    int64_t now; /* The owner sets it before it calls the session or carrier_step(). */
    int64_t session_deadline;
    int disconnect_reason;       /* of the T-DISCONNECT indication; -1: none came */
    const char *disconnect_text; /* static */
    int failure;                 /* enum x4_error; the owner has to end the association */
    bool is_past_secrets;        /* The owner says that buffers need no wiping any more. */
    bool is_called;              /* The transport has accepted a CR. */
    bool close;                  /* TCP may be closed. */
};

/* X4_ENOMEM. carrier_free() is due after a failure too. */
int carrier_init(struct carrier *c, const struct carrier_params *params);
void carrier_free(struct carrier *c);
/* Notes that the association cannot go on. The first error stays. */
void carrier_fail(struct carrier *c, int error);
/* These copy octets for the time of the association, or into the inbox. Absent octets stay absent,
 * and a lack of memory is noted as the failure. */
struct slice carrier_keep(struct carrier *c, struct slice octets);
struct slice carrier_copy_to_inbox(struct carrier *c, struct slice octets);

/* Long TSDUs are not copied. The octets must stay until carrier_has_input() is false, or until the
 * next carrier_input() has returned. */
void carrier_input(struct carrier *c, struct slice octets);
void carrier_closed(struct carrier *c); /* TCP has ended. */
/* Tells the session if its deadline has come. */
void carrier_timeout(struct carrier *c);
/* Ends the transport connection without a word from the session. */
void carrier_disconnect(struct carrier *c);

static inline bool carrier_has_input(const struct carrier *c)
{
    return !list_empty(&c->from_transport) || !list_empty(&c->from_session);
}

enum carrier_step {
    CARRIER_MOVED,      /* The session has been given something from the peer. */
    CARRIER_PRIMITIVE,  /* The session tells its user *prim, which lies in the inbox. */
    CARRIER_WRONG_TSEL, /* The caller has been refused, because called.tsel is not ours. */
    CARRIER_CR_REFUSED, /* The transport has refused the caller; disconnect_text says why. */
};

/* Carries one item upwards. There must be input. */
enum carrier_step carrier_step(struct carrier *c, const struct s_prim **prim);
/* Empties the inbox, unless input still waits. The owner must need nothing of it any more. */
void carrier_release_inbox(struct carrier *c);

/* Octets for TCP; carrier_sent() takes n of them off. */
static inline struct slice carrier_output(const struct carrier *c)
{
    return slice_from(buf_view(&c->output), c->written);
}

void carrier_sent(struct carrier *c, size_t n);
/* The octets of memory that input and output take. */
size_t carrier_memory(const struct carrier *c);
