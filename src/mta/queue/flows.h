/* SPDX-License-Identifier: Apache-2.0 */
/* The health records (flows, see base/flow.h) of connectors and mailboxes. A connector's flows are
 * part of its queue, so that a transfer needs no lookup. management/ evaluates flows, stores them,
 * and shares them with other nodes. Only a flow's probation affects the mail. */
#pragma once

#include "base/flow.h"
#include "base/probation.h"
#include "mta/core/core.h"

enum {
    MTA_FLOW_BUCKETS = 256,
    MTA_EMPTY_CONNECTIONS = 8 /* This many failures of MTA_WAY_FIRST_TRANSFER raise an alert. */
};

enum mta_way {
    MTA_WAY_IN,
    MTA_WAY_OUT,
    /* Of the server: the event of a distress message has expired before it was acknowledged. */
    MTA_WAY_UNCONFIRMED,
    /* Marked as failed once the peer uses its new password, because the operator must then complete
     * the rotation. `why` holds old-password-until, which distinguishes one rotation from the
     * next. */
    MTA_WAY_NEW_PASSWORD,
    /* These fail while most mail from a partner bounces, or most mail to a partner or mailbox. */
    MTA_WAY_BOUNCES_IN,
    MTA_WAY_BOUNCES_OUT,
    /* Never fails. `caller` is our own source address, from which the partner last accepted a bind.
     * It has a flow of its own so that another node's failure cannot overwrite it. */
    MTA_WAY_SOURCE,
    /* Counts a new partner's connections without a transfer, until the partner's first transfer. */
    MTA_WAY_FIRST_TRANSFER,
    /* Marked as failed during a password rotation, to record when the rotation began. */
    MTA_WAY_ROTATION,
    MTA_WAYS
};

/* How far an attempt progressed. A success clears only failures at the same or an earlier stage, so
 * a successful connection does not hide failing transfers. */
enum mta_stage {
    MTA_STAGE_GREETING,   /* The client has sent no OSI data yet; may be a port scan. */
    MTA_STAGE_CONNECTION, /* The client has not identified itself yet. */
    MTA_STAGE_BIND,
    MTA_STAGE_ANSWER, /* We accepted the bind; the client is checking our credentials. */
    MTA_STAGE_TRANSFER,
    MTA_STAGE_MAILBOX_FULL /* only in the outbound flow of a mailbox */
};

struct mta_flow {
    struct flow flow;
    enum mta_stage stage;      /* stage of the last failure */
    int64_t failed_transfers;  /* number of failures at MTA_STAGE_TRANSFER */
    char caller[IO_ADDR_TEXT]; /* the source address, without a port, of the last accepted bind */
    /* The source address of the last failure, if the client had the right name and password, but
     * remote-hosts did not list that address. Otherwise empty. */
    char unlisted_caller[IO_ADDR_TEXT];
    /* Only for MTA_WAY_SOURCE: `caller` was the connector's only possible source address, so the
     * partner may know no other. */
    bool is_sole_source;
    struct probation probation; /* only in the outbound flow of a connector */
    int64_t changed_ms;
    int64_t saved_ms;
    bool is_unsaved;
    bool has_state_changed; /* something other than the time of the last success has changed */
};

enum { MTA_PRIORITIES = 3 };

/* Traffic counters for one remote MTA since this node started. They are part of the queue, so they
 * survive if the connector is renamed or removed before management/ has recorded them. */
struct mta_traffic {
    int64_t received, sent, octets_in, octets_out; /* complete transfers, excluding duplicates */
    /* Messages among received and sent, indexed by the envelope's priority as in X.411. */
    int64_t by_priority_in[MTA_PRIORITIES], by_priority_out[MTA_PRIORITIES];
    int64_t failures_in, failures_out; /* failed connections and transfers */
    int64_t refused_calls;             /* failed connections among failures_in */
    /* Recipients that we bounced: in inbound mail (rejected), and in outbound mail (returned). */
    int64_t rejected, returned;
    int64_t bounced; /* recipients in non-delivery reports from the remote MTA */
    int64_t recipients_in, recipients_out; /* excluding reports */
    int64_t delay_ms;                      /* total time that the sent mail spent in this MTA */
    int64_t longest_delay_ms;              /* maximum since management/ last read it */
    int64_t received_ms;                   /* the time of the last arrival */
};

/* Returns the flow of a connector or other object, creating it if necessary. Returns NULL if out of
 * memory; the functions that update a flow accept NULL. */
struct mta_flow *mta_flow_of(struct mta *mta, const char *dn, enum mta_way way);
/* mta_each_flow() calls this callback for every flow that has recorded anything. */
typedef void mta_flow_fn(void *ctx, const char *dn, enum mta_way way, struct mta_flow *flow);
void mta_each_flow(struct mta *mta, mta_flow_fn *each, void *ctx);

void mta_flow_succeeded(struct mta *mta, struct mta_flow *flow, enum mta_stage stage);
void mta_flow_failed(struct mta *mta, struct mta_flow *flow, enum mta_stage stage, const char *why);
/* Returns true if a port scan could explain the failures. A scan is brief, whereas a real MTA keeps
 * retrying. */
bool mta_flow_may_be_scanned(const struct mta_flow *flow);
void mta_flow_clear_failures(struct mta *mta, struct mta_flow *flow);
/* Ends the probation, but keeps the failures for the alerts. */
void mta_flow_end_probation(struct mta *mta, struct mta_flow *flow);
void mta_flow_set_caller(struct mta *mta, struct mta_flow *flow, const struct io_addr *caller);
void mta_flow_set_source(struct mta *mta, struct mta_flow *flow, const struct io_addr *source,
                         bool is_sole_source);
/* Records a successful inbound bind, and remembers the client's address as known. */
void mta_flow_bound(struct mta *mta, struct mta_flow *flow, const struct io_addr *caller);
bool mta_flow_is_known_client(const struct mta_flow *flow, const struct io_addr *caller);

/* For mta_queues_free(). */
void mta_flows_free(struct mta *mta);
