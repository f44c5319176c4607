/* SPDX-License-Identifier: Apache-2.0 */
/* The flows (base/flow.h) of connectors and mailboxes. Those of a connector are part of its queue,
 * so that a transfer needs no lookup. They are only a record for the operator: management/ judges
 * them, stores them, and shares them with other nodes. */
#pragma once

#include "base/flow.h"
#include "mta/core/core.h"

enum { MTA_FLOW_BUCKETS = 256 };

enum mta_way {
    MTA_WAY_IN,
    MTA_WAY_OUT,
    /* Mail that has left, but perhaps reached nobody. No later message can make up for that. */
    MTA_WAY_UNCONFIRMED,
    /* It has a failure while the peer uses its new password, because then the operator has to
     * complete the change. Its why is old-password-until, which tells one change from the next. */
    MTA_WAY_NEW_PASSWORD,
    /* These fail while most mail from a partner bounces, or most mail to a partner or mailbox. */
    MTA_WAY_BOUNCES_IN,
    MTA_WAY_BOUNCES_OUT,
    MTA_WAYS
};

/* How far an attempt has come. A success makes up for failures at its own stage and at earlier
 * ones, so a call that passes does not hide that its transfers fail. */
enum mta_stage {
    MTA_STAGE_GREETING,   /* The caller has not spoken OSI yet, and may be a port scan. */
    MTA_STAGE_CONNECTION, /* It has not named itself yet. */
    MTA_STAGE_BIND,
    MTA_STAGE_ANSWER, /* We have accepted the bind, and the caller judges our credentials. */
    MTA_STAGE_TRANSFER,
    MTA_STAGE_DISCARDED /* The peer has confirmed the transfer, and is known to have lost it. */
};

struct mta_flow {
    struct flow flow;
    enum mta_stage stage;      /* of the last failure */
    int64_t failed_transfers;  /* how many of the failures were at that last stage */
    char caller[IO_ADDR_TEXT]; /* the address, without a port, of the last bind that we accepted */
    int64_t changed_ms;
    int64_t saved_ms;
    bool is_unsaved, has_turned; /* The second: more than the time of a success has changed. */
};

/* What has passed between this node and a partner since the start. It is part of the queue, and so
 * outlasts a connector that is renamed or removed before management/ has recorded it. */
struct mta_traffic {
    int64_t received, sent, octets_in, octets_out; /* of whole transfers, without duplicates */
    int64_t failures_in, failures_out;             /* calls and transfers */
    int64_t refused_calls;                         /* those of failures_in that were calls */
    /* Recipients that we have not delivered: of its mail on arrival, and of mail for it. */
    int64_t rejected, returned;
    int64_t bounced; /* recipients in the non-delivery reports that it has sent us */
    int64_t recipients_in, recipients_out; /* of the mail, without reports */
    int64_t delay_ms;                      /* how long all that was sent has been with us, in sum */
    int64_t longest_delay_ms;              /* since management/ has last taken it */
    int64_t received_ms;                   /* the time of the last arrival */
};

/* Returns the flow of a connector or any other object, which is made if need be. NULL: out of
 * memory. The functions that change a flow accept that. */
struct mta_flow *mta_flow_of(struct mta *mta, const char *dn, enum mta_way way);
/* Visits the flows in which anything has been noted. */
typedef void mta_flow_fn(void *ctx, const char *dn, enum mta_way way, struct mta_flow *flow);
void mta_each_flow(struct mta *mta, mta_flow_fn *each, void *ctx);

void mta_flow_succeeded(struct mta *mta, struct mta_flow *flow, enum mta_stage stage);
void mta_flow_failed(struct mta *mta, struct mta_flow *flow, enum mta_stage stage, const char *why);
/* Whether a port scan would explain its failures. That is over in a moment; an MTA comes back. */
bool mta_flow_may_be_scanned(const struct mta_flow *flow);
void mta_flow_forgive(struct mta *mta, struct mta_flow *flow);
/* Copies a flow to the new name of its object. */
void mta_flow_inherit(struct mta *mta, struct mta_flow *successor, const struct mta_flow *flow);
/* Notes the success of an incoming bind. Calls from that address are no longer a stranger's. */
void mta_flow_bound(struct mta *mta, struct mta_flow *flow, const struct io_addr *caller);
bool mta_flow_knows(const struct mta_flow *flow, const struct io_addr *caller);

/* For mta_queues_free(). */
void mta_flows_free(struct mta *mta);
