/* SPDX-License-Identifier: Apache-2.0 */
/* The records of the X.400 kind, of its connectors and of their associations, which all rooms above
 * work on. This room also has what each of those may do to an association: abort it, release it, or
 * let its bind wait for the store. None of that frees the association, so a caller can go on using
 * it. It all runs on the event loop. Read this header first.
 *
 * Times are monotonic milliseconds, unless a comment says "wall". */
#pragma once

#include "base/limits.h"
#include "base/throttle.h"
#include "connector/common/calls.h"
#include "connector/common/kind.h"
#include "connector/common/schedule.h"
#include "connector/x400/profile/identify.h"
#include "connector/x400/profile/open_failure.h"
#include "connector/x400/retry/retry.h"
#include "connector/x400/state/first_transfer.h"
#include "connector/x400/state/recovery.h"
#include "connector/x400/state/retries.h"
#include "connector/x400/state/used_tokens.h"
#include "link/link.h"

enum {
    X400_AHEAD = STACK_OUTPUT_HIGH, /* maximum that is read from the store at once */
    X400_CONGESTION_POLL_MS = 20,   /* polling interval while a receiver waits for the disk */
    X400_SOURCES_MAX = 2 * CONNECTOR_STACK_ADDRESSES,
    X400_LONG_TRANSFER_MS = 3 * 1000,    /* after so long, what waits gets another association */
    X400_RATE_WINDOW_MS = 5 * 60 * 1000, /* period over which a peer's rate is measured */
    X400_STOP_TIMEOUT_MS = 2 * 1000,     /* for the response to a release during a stop */
    X400_TURN_TIMEOUT_MS = 30 * 1000,    /* for a peer that keeps the turn without sending */
};

/* The priorities of RT-TURN-PLEASE (R7.2). */
enum { X400_PLEASE_URGENT = 1, X400_PLEASE_NORMAL = 2, X400_PLEASE_NON_URGENT = 3 };

/* Calls that fetch the mail of a peer that never calls: calling/mail_collection.c. */
struct x400_collection {
    enum conf_schedule when;
    struct conf_week week; /* with CONF_TIMES */
    struct schedule_cache times;
    int64_t interval_ms;
    bool commanded;  /* an operator has asked for a collection */
    bool is_waiting; /* the last one has ended, and interval_ms has to pass */
    int64_t waiting_since;
    struct x400_assoc *with; /* NULL: no collection is under way */
    uint64_t before;         /* what that association had received when the collection began, */
    uint64_t before_turn;    /* and when the peer last got the turn */
    int64_t last_ms;         /* wall: the end of the last complete one; 0: none yet */
    uint64_t last_count;
    json_t *failure;       /* a string; NULL: the last one was complete */
    int64_t failing_since; /* wall */
    bool is_refused;       /* The failure is that the partner allows only monologue. */
};

/* The period in which short messages may overtake long ones: transfer/short_messages_first.c. */
struct x400_overtaking {
    int64_t held_up_ms; /* how long ready items have waited for long transfers that have ended */
    bool is_due;        /* a period begins with the next transfer */
    int64_t until;      /* the end of the period */
};

/* What a connector knows of the home of its queue, in an active/active cluster. */
struct x400_queue_home {
    bool is_home;
    int64_t leave_by;      /* the queue is moving, and transfers are aborted then; 0: it stays */
    int64_t address_until; /* so long calls wait for their source address; 0: it is here */
};

/* Whether the partner knows our source address: calling/source_check.c. */
struct x400_source_check {
    struct io_addr remote; /* of the last connection since a change, or AF_UNSPEC */
    int64_t due_at;
    /* This node's choices, if they do not come from local-address or local-addresses. Otherwise
     * they are AF_UNSPEC. */
    struct io_addr of_kernel, of_public_hosts;
    bool differs; /* The source address is not a public one; see mismatch. */
    struct x400_source_mismatch mismatch;
    bool varies;                  /* The source address depends on which node has the queue. */
    char suggested[IO_ADDR_TEXT]; /* with varies: a value for local-address, or "" */
};

/* The source address of an outbound connection. */
struct x400_source {
    struct io_addr address; /* AF_UNSPEC if the kernel chooses, and has no route yet */
    bool is_bound;          /* false: the kernel chooses */
    bool is_public;         /* chosen as a public address that this host has */
};

/* The result of x400_choose_source(). */
struct x400_sources {
    struct x400_source next; /* for a connection from this node now */
    /* The kernel's choice on this node, or AF_UNSPEC if the configuration leaves it no choice. */
    struct io_addr of_kernel;
    struct io_addr possible[X400_SOURCES_MAX]; /* includes those of other nodes */
    unsigned count;
};

/* The addresses of this host: calling/public_source.c. */
struct x400_own_addresses {
    struct io_interfaces interfaces;
    int64_t valid_until;
    struct io_timer *timer;
};

/* The fallback to monologue after a refusal of two-way alternate: calling/dialogue_mode.c. */
struct x400_fallback {
    int64_t since_ms; /* wall: the first refusal; 0: there is no fallback */
    int64_t until;    /* when the mode is proposed again; INT64_MAX until the next connection */
};

struct x400_connector {
    struct connector base;
    struct list link; /* of x400 */
    struct x400 *x;
    struct x400_profile profile;
    struct list associations;
    struct schedule_cache times;
    struct x400_retry retry;
    int64_t round_trip_ms; /* round trip to the peer, measured when connecting */
    struct list lookups;   /* names being looked up: remote_hosts.c */
    int64_t names_at;      /* when the next one is to be looked up */
    bool limited;          /* waits for the server to be below max-associations (event 20019) */
    char last_error[CONNECTOR_TEXT];
    json_t *failure;                   /* of the last attempt; NULL: one has succeeded since */
    int64_t failing_since;             /* wall */
    int64_t probation_lapses_at;       /* 0: the connector is not on probation */
    struct throttle_log busy_log;      /* the peer's binds that we have rejected as busy */
    struct throttle_log peer_busy_log; /* see x400_failure_is_new() */
    struct throttle_log unproven_log;  /* see x400_is_unlogged_retry() */
    struct x400_extra_attempts extra;
    struct x400_distress distress;
    struct x400_collection collect;
    struct x400_fallback fallback;
    struct x400_source_check source;
    bool lacked_public_source; /* x400_lacks_public_source() when the last attempt began */
    struct x400_overtaking overtaking;
    struct x400_recovery recovery;
    struct x400_queue_home home;
};

enum x400_state { X400_CONNECTING, X400_OPENING, X400_OPEN, X400_CLOSING };

struct x400_assoc {
    struct list link;         /* of x400 */
    struct list in_connector; /* of connector, when known */
    struct x400 *x;
    struct x400_connector *connector;
    struct connector_stack *called;       /* responder: the stack that was called */
    struct guard_ticket ticket;           /* responder */
    struct x400_reservation *reservation; /* responder in an active/active cluster */
    struct x400_assoc **claim;            /* initiator: sends nothing until its token is claimed */
    struct x400_postponed *postponed;     /* its open, while that waits for the store */
    struct link tcp_link;
    struct stack *stack;       /* of tcp_link */
    struct tls_bundle *signer; /* of its strong bind, or NULL */
    uint32_t number;
    bool recheck_due; /* files have been renewed since its certificates were checked */
    bool initiator, urgent;
    bool is_extra;          /* It began as an extra attempt (extra_attempts.c). */
    bool refused_here;      /* refused by us, and the reason is in the log */
    bool done_with;         /* Its abort is no fault: we are an idle responder, or were renamed. */
    bool connection_failed; /* TCP timed out; neither side ended it */
    bool is_skipped; /* We abort it so that its distress message tries the peer's next address. */
    const char *abort_why; /* why we abort it, for the log; NULL: we do not */
    enum x400_state state;
    struct io_addr peer;
    struct x400_source source; /* initiator */
    unsigned host_at;          /* initiator: the address of its struct x400_attempt */
    char peer_text[IO_ADDR_TEXT], local_text[IO_ADDR_TEXT];
    enum stack_mode mode;
    bool two_way;
    bool is_fallback; /* initiator: we propose monologue only because of an earlier refusal */
    unsigned checkpoint_kib, window;
    int64_t opened_ms;  /* wall */
    int64_t bound_at;   /* the same, monotonic */
    int64_t idle_since; /* of the last event */
    uint64_t sent, received;
    bool peer_wants_turn;
    int64_t peer_priority; /* priority of the peer's RT-TURN-PLEASE, when it has asked */
    int64_t peer_asked_at; /* when it asked */
    bool asked_turn;
    int64_t asked_at;   /* since when we want the turn */
    int64_t pleased_at; /* last RT-TURN-PLEASE */
    struct x400_resuming resuming;
    /* sending */
    struct mta_out *out;
    uint64_t out_offset;
    int64_t out_deadline;
    int64_t out_limit_ms;
    int64_t out_long_at; /* when it becomes a long transfer; INT64_MAX: it is one */
    int64_t out_since;
    int64_t link_test_until; /* see needs_link_test() in transfer.c; 0: no test is running */
    bool out_in_turn;        /* it has overtaken nothing */
    size_t put_off;          /* octets that the stack has asked for, and that wait for the store */
    int64_t put_off_at;      /* when they were last tried */
    /* receiving */
    bool is_receiving; /* The peer has begun a transfer, even if we could not take it. */
    struct mta_in *in;
    struct mta_pending *pending; /* waits for the disk before the ACTIVITY END ACK */
    uint64_t heard_octets;       /* of tcp_link.received, seen by x400_receive_octets() */
    size_t memory;               /* of the stack, as it is in x400.memory */
    size_t set_aside;            /* of x400.receiving, for what it receives */
    bool unfinished; /* a known peer has sent a part of a TPDU or TSDU but not the rest; in_deadline
                        and rate_deadline are set */
    int64_t in_deadline;   /* when the next KiB must have arrived */
    int64_t rate_deadline; /* when heard_octets must have reached rate_goal */
    uint64_t rate_goal;
    bool owes_checkpoint;
    uint32_t checkpoint;
    bool paused; /* the peer waits for us: the disk is behind, or it does not read */
};

enum x400_room {
    X400_ROOM,
    X400_NO_ROOM,       /* peers that have not begun to send have to wait */
    X400_ROOM_IN_DOUBT, /* still no room, but peers no longer have to wait */
};

/* Octets read ahead from the store: successive segments of one association are read together. */
struct x400_ahead {
    uint8_t *octets;             /* room for X400_AHEAD */
    const struct x400_assoc *of; /* and its present transfer; NULL: nothing is there */
    uint64_t offset;             /* in the APDU */
    size_t len;
};

/* This node's part in a cluster: cluster_node.c. */
struct x400_node {
    struct store_listener listener;
    struct io_timer *timer;
    enum mta_node_state state;
    int64_t state_since;
    int64_t round_at;         /* when the work that is done once a second is next due */
    struct buf addresses;     /* as published; see connector/common/address_list.h */
    struct buf all_addresses; /* the lists of all nodes, as of the last poll */
};

/* The state of the kind. */
struct x400 {
    struct connectors *all;
    struct mta *mta;
    struct io *io;
    struct log *log;
    struct list connectors, associations, pings;
    unsigned association_count; /* all, also those of callers not yet known */
    unsigned joined_count;      /* those that belong to a connector */
    unsigned outage_count;      /* connectors that have a timer for extra attempts */
    struct x400_used_tokens *replay;
    uint64_t memory; /* of all stacks, octets */
    struct throttle_log memory_log;
    enum x400_room room;
    uint64_t receiving; /* octets set aside for receptions */
    struct io_timer *room_timer;
    struct x400_ahead ahead;
    struct io_timer *names_timer;
    int64_t names_at;         /* when it fires */
    int64_t refreshed_all_at; /* when all host names were last refreshed early */
    json_t *own_names;        /* {public host: {addresses, asked-at, awaited-until}} */
    struct x400_own_addresses own_addresses;
    struct io_timer *recheck_timer;
    struct x400_node node;
    struct x400_checkpoint_fetch checkpoint_fetch;
};

static inline int64_t x400_now(const struct x400 *x)
{
    return x->io->ops->now(x->io);
}

static inline int64_t x400_wall(const struct x400 *x)
{
    return mta_wall(x->mta);
}

static inline struct x400_connector *x400_connector_of(const struct connector *base)
{
    return (struct x400_connector *)(uintptr_t)base;
}

/* The DN of its connector, for events. */
static inline const char *x400_assoc_dn(const struct x400_assoc *a)
{
    return a->connector ? a->connector->base.dn : "-";
}

/* calls_may_log() and calls_failed() for an incoming association. */
static inline bool x400_call_may_tell(struct x400_assoc *a)
{
    return calls_may_log(a->x->all, &a->ticket);
}

static inline void x400_call_failed(struct x400_assoc *a)
{
    calls_failed(a->x->all, &a->ticket, &a->peer);
}

/* ---- association.c --------------------------------------------------------------------------- */

/* Returns NULL if there is no X.400 connector of this name. */
struct x400_connector *x400_find(const struct x400 *x, const char *dn);
/* Assigns the association to the connector. */
void x400_assoc_join(struct x400_assoc *a, struct x400_connector *c);
/* Is the server's limit of associations reached? */
bool x400_is_full(const struct x400 *x);
/* The event of x400_is_full(); direction: "incoming" or "outgoing". */
void x400_tell_full(const struct x400_connector *c, const char *direction);
/* Lets connectors try again that had to wait because of the server's limit. */
void x400_kick_limited(struct x400 *x);
/* Is it open and idle, and may we send? */
bool x400_assoc_can_send(const struct x400_assoc *a);
bool x400_is_collecting(const struct x400_assoc *a);
/* Returns the reason why this node cannot accept the association now, or NULL. */
const char *x400_why_binds_are_refused(const struct x400_assoc *a);
/* Returns true if the association must end as soon as it is idle, because the node is stopping or
 * draining, or the queue is moving to another node. */
bool x400_must_end(const struct x400_assoc *a);
/* Must this fallback association be released? Regular mail would otherwise keep it open forever. */
bool x400_fallback_has_expired(const struct x400_assoc *a);
/* Notes that the peer wants the turn, with the priority of RT-TURN-PLEASE. */
void x400_turn_please(struct x400_assoc *a, int64_t priority);
/* Ends an idle association: releases it, after asking for the turn if necessary; or aborts it if
 * the peer is the initiator, because only the initiator may release it. */
void x400_assoc_finish(struct x400_assoc *a);
/* Aborts the association as having a temporary problem. why: for the log, a static text. */
void x400_assoc_abort(struct x400_assoc *a, const char *why);
/* A resumed reception holds back the association's events until the store has found what it
 * continues. The first lets them go on; the second also drops the reception, if it still waits. */
void x400_reception_end_fetching(struct x400_assoc *a);
void x400_reception_stop_fetching(struct x400_assoc *a);

/* ---- failed_calls.c -------------------------------------------------------------------------- */

/* These keep the incoming flows of connectors. bind is not looked at once the association has a
 * connector. */
void x400_incoming_failed(struct x400_connector *c, enum mta_stage stage, const char *why);
void x400_unnamed_call_refused(struct x400 *x, const struct io_addr *caller, enum mta_stage stage,
                               const char *why);
void x400_bind_refused(struct x400_assoc *a, const struct p1_bind *bind, const char *why);
void x400_bind_accepted(struct x400_assoc *a);
/* Counts a bind that we reject as busy. Returns true if the rejection should be logged. */
bool x400_may_log_busy(struct x400_connector *c);

/* ---- postponed_open.c ------------------------------------------------------------------------ */

/* These return true if the open has been postponed, and will be judged again. Otherwise *result is
 * that of x400_spend_token(), or of mta_in_refresh_partials(). */
bool x400_await_token(struct x400_assoc *a, const struct stack_open *open,
                      const uint8_t digest[TLS_DIGEST], int *result);
bool x400_await_partials(struct x400_assoc *a, const struct stack_open *open, int *result);
/* Postpones the open until the association is polled next. Returns false if memory is lacking. */
bool x400_postpone(struct x400_assoc *a, const struct stack_open *open);
/* Has a postponed open judged again, unless the store has yet to answer. */
void x400_postponed_poll(struct x400_assoc *a,
                         void (*judge)(struct x400_assoc *a, const struct stack_open *open));
void x400_postponed_free(struct x400_assoc *a);

/* ---- incoming_limit.c ------------------------------------------------------------------------ */

/* A bind that has passed all checks but that of the limit. */
struct x400_caller {
    struct stack_open open;
    enum p1_credentials kind;
    const uint8_t *token; /* the digest of the token of a strong bind, or NULL */
};

unsigned x400_incoming_limit(const struct x400_connector *c);
/* Ends the incoming association of the connector, or with NULL of any, that has been idle longest.
 * Returns false if none has been idle for long enough. */
bool x400_end_idle_incoming(struct x400 *x, const struct x400_connector *c);
/* Begins to reserve a place under the limit of all nodes. X4_OK, X4_ENOMEM. */
int x400_reservation_ask(struct x400_assoc *a, const struct x400_caller *caller);
/* Returns the caller when its bind is to be answered, with *error for x400_answer_bind(). */
const struct x400_caller *x400_reservation_poll(struct x400_assoc *a, int *error);
void x400_reservation_release(struct x400_assoc *a);
/* Deletes this node's reservations in the store that no association holds any more. */
void x400_reservations_audit(struct x400 *x, const struct store_poll *polled_state);
