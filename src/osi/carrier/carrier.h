/* SPDX-License-Identifier: Apache-2.0 */
/* The lower half of an association: a transport connection and the session on it, with their
 * queues, their timer and the output for TCP. Its owner is the session's user, which is osi/stack
 * for P1 and osi/rose for P3 and P7.
 *
 * Inbound primitives are queued: a layer's sink only records them, and carrier_step() passes one at
 * a time to the next layer. Outbound data passes through all layers immediately, because it is not
 * copied until the transport layer appends it to the output. No layer is therefore ever re-entered.
 * The owner makes its requests with session_request(). */
#pragma once

#include "base/arena.h"
#include "base/buf.h"
#include "base/list.h"
#include "osi/carrier/remark.h"
#include "osi/carrier/terms.h"
#include "osi/session/session.h"
#include "osi/transport/transport.h"

#define CARRIER_NEVER INT64_MAX

struct carrier_params {
    bool initiator;
    bool duplex;
    struct stack_selectors calling; /* our own selectors, if we are the initiator */
    /* The responder's selectors. After a connection request, this is the set that matched the
     * T-selector. */
    struct stack_selectors called;
    const struct stack_selectors *others; /* additional selector sets of a responder */
    size_t other_count;
    unsigned max_tpdu;
    uint32_t answer_timeout_ms; /* session layer timeout; 0 disables it */
};

struct carrier {
    struct carrier_params params; /* its slices point into the arena `keep` */
    struct arena keep;            /* lives as long as the association */
    /* queued primitives, and values that the owner decodes from them */
    struct arena inbox;
    bool borrows; /* Queued primitives point into the last input buffer. */
    struct list from_transport, from_session;
    struct buf output;
    size_t written; /* octets of output that have already been sent */
    struct transport_sink transport_sink;
    struct session_sink session_sink;
    struct transport *transport;
    struct session *session;
    /* The selectors that the initiator sent, stored in `keep`. The owner adds the S- and
     * P-selectors. */
    struct stack_selectors calling, called;
    int64_t now; /* The owner sets it before it calls the session or carrier_step(). */
    int64_t session_deadline;
    int disconnect_reason;       /* from the T-DISCONNECT indication, or -1 */
    const char *disconnect_text; /* a static string */
    struct remark remark;        /* The owner notes the passwords that it sends. */
    int failure;                 /* enum x4_error; the owner has to end the association */
    bool is_past_secrets;        /* Set by the owner when buffers no longer need wiping. */
    bool is_called;              /* The transport has accepted a CR. */
    bool close;                  /* TCP may be closed. */
};

/* Errors: X4_ENOMEM. carrier_free() must be called even after a failure. */
int carrier_init(struct carrier *c, const struct carrier_params *params);
void carrier_free(struct carrier *c);
/* Records a fatal error for the association. Only the first error is kept. */
void carrier_fail(struct carrier *c, int error);
/* These copy octets into the arena `keep` or `inbox`. An absent slice remains absent. Running out
 * of memory is recorded in c->failure. */
struct slice carrier_keep(struct carrier *c, struct slice octets);
struct slice carrier_copy_to_inbox(struct carrier *c, struct slice octets);

/* Long TSDUs are not copied. The octets must remain valid until carrier_has_input() is false, or
 * until the next carrier_input() has returned. */
void carrier_input(struct carrier *c, struct slice octets);
void carrier_closed(struct carrier *c); /* Call it when the TCP connection has closed. */
/* Signals a timeout to the session layer if its deadline has passed. */
void carrier_timeout(struct carrier *c);
/* Disconnects the transport without sending a session PDU. */
void carrier_disconnect(struct carrier *c);

static inline bool carrier_has_input(const struct carrier *c)
{
    return !list_empty(&c->from_transport) || !list_empty(&c->from_session);
}

enum carrier_step {
    CARRIER_MOVED,      /* Input was passed to the session layer. */
    CARRIER_PRIMITIVE,  /* *prim is a session primitive for the owner, stored in the inbox. */
    CARRIER_WRONG_TSEL, /* The connection was refused because called.tsel is not ours. */
    CARRIER_CR_REFUSED, /* The transport refused the connection; see disconnect_text. */
};

/* Passes one queued primitive to the layer above. carrier_has_input() must be true. */
enum carrier_step carrier_step(struct carrier *c, const struct s_prim **prim);
/* Frees the inbox unless input is still queued. The owner must have no pointers into the inbox. */
void carrier_release_inbox(struct carrier *c);

/* Returns the pending output for TCP. carrier_sent() consumes n octets of it. */
static inline struct slice carrier_output(const struct carrier *c)
{
    return slice_from(buf_view(&c->output), c->written);
}

void carrier_sent(struct carrier *c, size_t n);
/* Returns the memory used for input and output, in octets. */
size_t carrier_memory(const struct carrier *c);
