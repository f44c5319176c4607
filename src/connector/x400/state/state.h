/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of connector/x400/ share. */
#pragma once

#include "base/limits.h"
#include "connector/common/guard.h"
#include "connector/common/guard_blocks.h"
#include "connector/common/pause.h"
#include "connector/common/schedule.h"
#include "connector/common/trust.h"
#include "connector/x400/bind/bind.h"
#include "connector/x400/calling/mail_collection.h"
#include "connector/x400/cluster_node.h"
#include "connector/x400/profile/identify.h"
#include "connector/x400/profile/open_failure.h"
#include "connector/x400/profile/profile.h"
#include "connector/x400/security/tls_policy.h"
#include "connector/x400/state/postponed_open.h"
#include "connector/x400/state/recovery.h"
#include "connector/x400/transfer/short_messages_first.h"
#include "connector/x400/transfer/transfer.h"
#include "connector/x400/x400.h"
#include "link/link.h"
#include "mta/accept/inbound.h"

enum {
    X400_AHEAD = STACK_OUTPUT_HIGH, /* maximum that is read from the store at once */
    X400_CONGESTION_POLL_MS = 20,   /* polling interval while a receiver waits for the disk */
    CONNECTOR_TEXT = 256,
    X400_EARLY_OPENS = 8,
    X400_LONG_TRANSFER_MS = 3 * 1000, /* after so long, what waits gets another association */
    CONNECTOR_STACK_SHARERS = 32,     /* maximum number of stacks that share an address and port */
    X400_RATE_WINDOW_MS = 5 * 60 * 1000, /* period over which a peer's rate is measured */
    X400_STOP_TIMEOUT_MS = 2 * 1000,     /* for the response to a release during a stop */
    X400_TURN_TIMEOUT_MS = 30 * 1000,    /* for a peer that keeps the turn without sending */
};

/* An address that a stack is to listen on. */
struct x400_listener {
    struct list link;
    struct connector_stack *stack;
    struct io_listener *io; /* NULL: it cannot be opened at present, and why has the reason */
    bool shares;            /* another stack has the socket */
    struct io_addr wanted;  /* as configured */
    char text[IO_ADDR_TEXT];
    char why[CONNECTOR_TEXT];
};

struct connector_stack {
    struct list link;
    char *dn;
    struct x400 *x;
    const struct conf_object *object; /* in the directory that is followed */
    struct connector_stack_profile profile;
    struct list listeners;
    bool stale;   /* during x400_configure(): not found in the directory yet */
    bool changed; /* its object is a different one than before */
};

struct x400_connector {
    struct list link;
    char *dn;
    struct x400 *x;
    struct x400_profile profile;
    struct mta_queue *queue;
    struct list associations;
    struct io_timer *timer; /* runs dispatch: at once after a kick, or at retry_at */
    struct schedule_cache times;
    int64_t retry_at;       /* monotonic; 0: may open now */
    unsigned open_attempts; /* consecutive failures */
    int64_t
        attempt_until; /* monotonic; a failure before this time does not count for the messages */
    unsigned breaks;   /* associations lost during a transfer since the last successful one */
    int64_t backoff_until; /* monotonic; until then, no association is opened after such a loss */
    int64_t brief_until;   /* the same, for messages that have caused no such loss */
    unsigned early_opens;  /* retries before open-interval since the last success */
    int64_t avoided_until; /* monotonic; until then, routing prefers others after a failed open */
    int64_t round_trip_ms; /* round trip to the peer, measured when connecting */
    unsigned host_at;      /* next address to call: index over all hosts' addresses */
    unsigned host_tried;   /* addresses tried in this attempt */
    struct list lookups;   /* names being looked up: names.c */
    int64_t names_at;      /* monotonic; when the next one is to be looked up */
    bool monologue_only;   /* the peer refused two-way alternate */
    bool stale, removed;
    bool hinted;  /* an early attempt was made because the peer connected to us */
    bool limited; /* waits for the server to be below max-associations (event 20019) */
    char last_error[CONNECTOR_TEXT];
    json_t *failure;       /* of the last attempt; NULL: one has succeeded since */
    int64_t failing_since; /* wall */
    struct x400_pause pause;
    struct x400_collect collect;
    struct x400_overtaking overtaking;
    struct x400_recovery recovery;
    struct x400_residence residence;
    uint64_t sent, received, opened, refused;
};

enum x400_state { X400_CONNECTING, X400_OPENING, X400_OPEN, X400_CLOSING };

struct x400_assoc {
    struct list link;         /* of x400 */
    struct list in_connector; /* of connector, when known */
    struct x400 *x;
    struct x400_connector *connector;
    struct connector_stack *called;   /* responder: the stack that was called */
    struct guard_ticket ticket;       /* responder */
    struct x400_slot *slot;           /* responder on a shared store */
    struct x400_assoc **claim;        /* initiator there: no transfer yet, see open.c */
    struct x400_postponed *postponed; /* its open, while that waits for the store */
    struct link line;
    struct stack *stack;       /* of line */
    struct tls_bundle *signer; /* of its strong bind, or NULL */
    uint32_t number;
    bool review_due; /* files have been renewed since its certificates were checked: trust.c */
    bool initiator, urgent;
    bool refused_here;     /* refused by us, and the reason is in the log */
    bool done_with;        /* aborted because it is idle, the only way for a responder to end it */
    bool line_failed;      /* TCP timed out; neither side ended it */
    const char *abort_why; /* why we abort it, for the log; NULL: we do not */
    enum x400_state state;
    struct io_addr peer;
    char peer_text[IO_ADDR_TEXT], local_text[IO_ADDR_TEXT];
    enum stack_mode mode;
    bool two_way;
    unsigned checkpoint_kib, window;
    int64_t opened_ms;  /* wall */
    int64_t bound_at;   /* the same, monotonic */
    int64_t idle_since; /* monotonic; of the last event */
    uint64_t sent, received;
    bool peer_wants_turn;
    int64_t peer_priority; /* priority of the peer's RT-TURN-PLEASE, when it has asked */
    int64_t peer_asked_at; /* monotonic: when it asked */
    bool asked_turn;
    int64_t asked_at;   /* monotonic: since when we want the turn */
    int64_t pleased_at; /* monotonic: last RT-TURN-PLEASE */
    struct x400_resuming resuming;
    /* sending */
    struct mta_out *out;
    uint64_t out_offset;
    int64_t out_deadline; /* monotonic */
    int64_t out_limit_ms;
    int64_t out_long_at; /* monotonic: when it begins to hold others up; INT64_MAX: it has */
    int64_t out_since;   /* monotonic */
    bool out_in_turn;    /* it has overtaken nothing */
    size_t put_off;      /* octets that the stack has asked for, and that wait for the store */
    int64_t put_off_at;  /* when they were last tried */
    /* receiving */
    struct mta_in *in;
    struct mta_pending *pending; /* waits for the disk before the ACTIVITY END ACK */
    uint64_t heard_octets;       /* of line.received, seen by x400_receive_octets() */
    size_t memory;               /* of the stack, as it is in x400.memory */
    size_t set_aside;            /* of x400.receiving, for what it receives */
    bool unfinished; /* a known peer has sent a part of a TPDU or TSDU but not the rest; in_deadline
                        and rate_deadline are set */
    int64_t in_deadline;   /* monotonic: when the next KiB must have arrived */
    int64_t rate_deadline; /* monotonic: when heard_octets must have reached rate_goal */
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

struct x400 {
    struct mta *mta;
    struct io *io;
    struct log *log;
    struct directory *followed; /* by stacks and connectors; NULL: none yet */
    struct list stacks, connectors, associations, pings, questions;
    unsigned association_count; /* all, also those of callers not yet known */
    unsigned joined_count;      /* those that belong to a connector */
    uint32_t last_number;
    struct guard *guard;
    struct x400_blocks blocks;
    struct x400_replay *replay;
    uint64_t memory;           /* of all stacks, octets */
    int64_t memory_told_until; /* monotonic */
    enum x400_room room;
    uint64_t receiving; /* octets set aside for receptions */
    struct io_timer *room_timer;
    struct x400_ahead ahead;
    unsigned question_count; /* lookups of x400_resolve() */
    struct io_timer *names_timer;
    int64_t names_at;              /* monotonic; when it fires */
    int64_t doubted_at;            /* monotonic; when all names were doubted last */
    struct io_timer *listen_timer; /* retries listeners that could not be opened */
    struct list files;             /* of certificates: trust.c */
    struct io_timer *files_timer, *review_timer;
    struct x400_node node;
    struct x400_bookmark_reading bookmarks;
    bool starting; /* in the first x400_configure(), which may read the store directly */
    bool draining;
    struct io_timer *drain_timer;
    int64_t drain_until; /* monotonic */
    void (*drained)(void *ctx);
    void *drained_ctx;
};

int64_t x400_now(const struct x400 *x);
int64_t x400_wall(const struct x400 *x);
int64_t x400_stop_timeout_ms(const struct x400 *x);
const char *x400_mode_name(enum stack_mode mode);
const char *x400_layer_name(enum stack_layer layer);
/* NULL: the queue has no connector. */
struct x400_connector *x400_serving(const struct mta_queue *queue);
struct x400_connector *x400_find(const struct x400 *x, const char *dn);
/* NULL: there is none with this name (a ping may go without). */
struct connector_stack *x400_stack_of(const struct x400 *x, const char *dn);

/* ---- listeners (listen.c) -------------------------------------------------------------------- */

int x400_listen_init(struct x400 *x); /* X4_ENOMEM */
/* Opens the listeners that the stacks' profiles list, and closes the others. Retries every second
 * if one cannot be opened. */
void x400_listen(struct x400 *x);
void x400_listen_no_more(struct connector_stack *s);
/* The stacks that listen at a local address, first among them; returns how many. */
unsigned connector_stacks_at(struct connector_stack *first, const struct io_addr *local,
                             struct connector_stack *out[CONNECTOR_STACK_SHARERS]);
/* The one of them for calls to this T-selector. */
struct connector_stack *connector_stack_called(struct connector_stack *first,
                                               const struct io_addr *local, struct slice tsel);

/* ---- calls from outside (calls.c) ------------------------------------------------------------ */

int x400_calls_init(struct x400 *x);
/* Applies the server's limits. At the start the stored blocks hold again; a change ends all. */
void x400_calls_configure(struct x400 *x, bool at_start);
/* Is the connection accepted? Then guard_take() must follow. May free another association. */
bool x400_call_taken(struct x400 *x, const struct guard_call *call, const struct io_addr *local,
                     struct guard_verdict *verdict);
/* How many associations may those connectors have that list the address, or another one of its
 * network (io_addr_network())? 0: none lists the address itself. It may be the new address of a
 * peer that is configured by name, so names are looked up again. */
unsigned x400_call_expected(struct x400 *x, const struct io_addr *remote);
/* Closes the connections without a bind. */
void x400_calls_give_up(struct x400 *x);
/* The connection ended without a bind, or the bind was refused because of the caller's identity. */
void x400_call_failed(struct x400_assoc *a);
/* May an event about this caller be logged? Strangers cannot fill the log. */
bool x400_call_may_tell(struct x400_assoc *a);

/* ---- names of hosts (names.c) ---------------------------------------------------------------- */

int x400_names_init(struct x400 *x); /* X4_ENOMEM */
/* Looks up the new names of a changed profile. */
void x400_names_follow(struct x400_connector *c);
/* Is a lookup still running? */
bool x400_names_are_asked(const struct x400_connector *c);
/* A connection failed, so the addresses may be outdated: looks them up again, unless that was done
 * a moment ago. */
void x400_names_doubt(struct x400_connector *c);
/* The same for all connectors, after a connection from an unknown address. */
void x400_names_doubt_all(struct x400 *x);
/* Ends the connector's lookups. */
void x400_names_drop(struct x400_connector *c);

/* ---- how long a peer is waited for (timeouts.c) ---------------------------------------------- */

/* When the next timeout of the association expires; INT64_MAX: none is running. */
int64_t x400_timeouts_next(const struct x400_assoc *a);
/* Acts on a timeout that has expired. */
void x400_timeouts_check(struct x400_assoc *a);

/* ---- room for what comes in (receive_limit.c) ------------------------------------------------ */

int x400_receive_limit_init(struct x400 *x); /* X4_ENOMEM */
/* Reserves memory for what the association receives. Other associations may have to wait then. */
void x400_room_look(struct x400_assoc *a);
/* Releases the memory when the association ends. */
void x400_room_leave(struct x400_assoc *a);
/* Must we stop reading from it until others have finished? */
bool x400_room_is_waited_for(const struct x400_assoc *a);

/* ---- associations (assoc.c) ------------------------------------------------------------------ */

/* Assigns the association to the connector. */
void x400_assoc_join(struct x400_assoc *a, struct x400_connector *c);
/* Is the server's limit of associations reached? */
bool x400_is_full(const struct x400 *x);
/* An incoming connection. */
void x400_assoc_incoming(struct connector_stack *stack, struct io_conn *conn,
                         const struct io_addr *remote, const struct io_addr *local);
/* The address to connect from: the connector's own address, else the stack's of that family; NULL:
 * the system chooses. */
const struct io_addr *x400_source_address(const struct x400 *x, const struct x400_profile *p,
                                          const struct io_addr *remote);
/* Connects to one of the connector's addresses; failures are reported to
 * x400_connector_failed(). */
void x400_assoc_call(struct x400_connector *c, const struct io_addr *remote, bool urgent);
/* Ends an idle association: releases it, after asking for the turn if necessary; or aborts it if
 * the peer is the initiator, because only the initiator may release it. */
void x400_assoc_finish(struct x400_assoc *a);
/* Aborts the association with this RTAB reason. why: for the log, a static text. */
void x400_assoc_abort(struct x400_assoc *a, int rtab_reason, const char *why);
/* Frees it at once, without a word to the peer; with an event, if it was open. */
void x400_assoc_cut(struct x400_assoc *a, const char *why);
/* Ends it at once, without telling the peer. Not from its own callbacks. */
void x400_assoc_free(struct x400_assoc *a);
/* Pauses or resumes reading from the peer, depending on the available memory. */
void x400_assoc_room_changed(struct x400_assoc *a);
/* Is it open and idle, and may we send? */
bool x400_assoc_can_send(const struct x400_assoc *a);

/* ---- the turn (turn.c) ----------------------------------------------------------------------- */

/* The lowest rank that may be sent over the association; some are for urgent mail only. */
enum mta_rank x400_worst_rank(const struct x400_assoc *a);
/* The peer asks for the turn. */
void x400_turn_please(struct x400_assoc *a, int64_t priority);
/* Has the peer asked for the turn, for something more urgent than what waits here, or some time
 * ago? */
bool x400_peer_comes_first(const struct x400_assoc *a);
/* Gives the turn if we send nothing: as responder at once (R6.3), as initiator when the peer
 * asks. */
void x400_pass_turn(struct x400_assoc *a);
/* Gives it as if the peer had asked; and asks for it although nothing waits here. */
void x400_offer_turn(struct x400_assoc *a);
void x400_recall_turn(struct x400_assoc *a);
/* Since when the peer has kept the turn without sending although we asked for it; INT64_MAX: it has
 * not. */
int64_t x400_turn_withheld_since(const struct x400_assoc *a);
/* Asks for the turn if the peer has it and something waits that may be sent. */
void x400_want_turn(struct x400_assoc *a);
/* Asks again soon, if we still want the turn. lost: the request may be lost, since the session
 * layer drops it if it crosses a discard; otherwise the peer has sent a message and may have
 * forgotten it. */
void x400_ask_again(struct x400_assoc *a, bool lost);

/* ---- delays of calls (backoff.c) ------------------------------------------------------------- */

/* Time between the failed opens that count. permanent: of struct x400_failure. */
int64_t x400_open_interval(const struct x400_connector *c, bool permanent);
/* An attempt to open has failed: the time until the next one. */
int64_t x400_retry_delay(struct x400_connector *c, bool permanent);
/* An association was lost during a transfer: delays the next attempt. */
void x400_connector_broke(struct x400_connector *c);
/* A message was sent, so the next delay is the shortest again. */
void x400_connector_got_through(struct x400_connector *c);
/* Like x400_connector_broke(), but before any transfer, so that no message can be the cause. */
void x400_connector_hung_up(struct x400_connector *c);
/* When the next association may be opened, monotonic; may be in the past. */
int64_t x400_next_attempt(const struct x400_connector *c);
/* Allows the next attempt at once. */
void x400_connector_may_call(struct x400_connector *c);

/* ---- connectors (dispatch.c) ----------------------------------------------------------------- */

/* Do its attributes allow a call now? */
bool x400_may_open(struct x400_connector *c);
/* Does only the time of day keep us from opening associations? */
bool x400_off_hours(struct x400_connector *c);
/* With times of the week: when that changes, monotonic. Else INT64_MAX. */
int64_t x400_hours_change(struct x400_connector *c);
/* When will it send what is queued? */
enum mta_activation x400_connector_activation(struct x400_connector *c);
/* Looks at the queue soon, on the event loop. */
void x400_connector_kick(struct x400_connector *c);
/* An attempt to open failed (a: NULL if no connection was tried). */
void x400_connector_failed(struct x400_connector *c, const struct x400_assoc *a,
                           struct x400_failure failure);
void x400_connector_opened(struct x400_connector *c, struct x400_assoc *a);
void x400_peer_has_called(struct x400_connector *c);
/* Lets connectors try again that had to wait because of the server's limit. */
void x400_kick_limited(struct x400 *x);
/* The event of x400_is_full(); direction: "incoming" or "outgoing". */
void x400_tell_full(const struct x400_connector *c, const char *direction);
/* An association of the connector has ended. */
void x400_connector_lost(struct x400_connector *c);
/* Known address n of all remote hosts that can be connected to; NULL: there are fewer. */
const struct io_addr *x400_address_at(const struct x400_profile *p, unsigned n);
/* Opens one more association now. X4_EBUSY: limit reached. */
int x400_connector_call(struct x400_connector *c);
/* End all pings, and all lookups of x400_resolve(). */
void x400_pings_free(struct x400 *x);
void x400_questions_free(struct x400 *x);
/* Frees a connector that was removed from the directory, after its last association. */
void x400_connector_drop_if_done(struct x400_connector *c);
void x400_dispatch(void *connector);
