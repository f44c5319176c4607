/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a P1 connector may next connect to its peer, and to which address. The connector
 * reports what has happened, and x400_retry_next() returns the next attempt and its reason. This
 * module does no I/O and reads no clock, and only its functions change a struct x400_retry. The
 * caller decides whether a connection is needed at all, and whether the schedule and limits permit
 * one.
 *
 * There are three kinds of attempt, each with its own time:
 *
 *   regular   Allowed when both the *wait* after a failed attempt and the *pause* after a lost
 *             association are over. An attempt has failed when all addresses have failed in turn.
 *             One failure in each open-interval counts towards max-open-retries.
 *   distress  Made every 2 s while a distress message needs a connection, whatever the wait and the
 *             pause. It shares the turn of addresses with the regular attempts.
 *   extra     Made between the regular attempts while the peer is unavailable, so that mail resumes
 *             soon after its return. It has its own turn of addresses, and its failure changes
 *             nothing for the other kinds.
 *
 * An attempt that is made during the wait, for a distress message or because the peer has connected
 * to us, does not postpone the regular one: if it fails, the same wait continues.
 *
 * docs/internals/retries.md has the table of all events and delays. Times are monotonic. */
#pragma once

#include <stdint.h>

/* ---- inputs ---------------------------------------------------------------------------------- */

/* The connector's situation at the time of a call. */
struct x400_retry_input {
    int64_t now;
    int64_t open_interval_ms;
    bool is_interval_set;    /* open-interval is configured, and not the default */
    bool is_local_gateway;   /* The peer is one of our gateways, which never lock us out. */
    bool has_open;           /* An open association can carry our mail. */
    bool is_connecting;      /* A regular or distress attempt is waiting for TCP. */
    bool has_blameless_mail; /* A ready message is not suspected of breaking associations. */
    unsigned addresses;      /* the number of the peer's known addresses */
    unsigned outages;        /* the number of connectors that make extra attempts */
};

enum x400_retry_event {
    /* Attempts. For a failure, call x400_retry_failed(). */
    X400_EV_ATTEMPT_BEGAN, /* a regular or distress attempt */
    X400_EV_EXTRA_BEGAN,
    X400_EV_EXTRA_CONNECTED, /* TCP has connected, and the bind follows. */
    X400_EV_OPENED,          /* Either MTA has opened an association that can carry our mail. */

    /* Associations */
    X400_EV_CONFIRMED, /* The peer has confirmed a transfer. */
    X400_EV_REFUSED,   /* The peer has refused a message that keeps its place in the queue. */
    X400_EV_PROGRESS,  /* A resumed transfer or a collection has made progress. */
    X400_EV_BROKE,     /* An association was lost, possibly because of a message. */
    X400_EV_HUNG_UP,   /* An association was lost before any message could have been the cause. */
    X400_EV_ENDED,     /* An association or a connection has ended, in whatever way. */

    /* Distress messages */
    X400_EV_DISTRESS_UNSERVED, /* One is waiting, and no association could take it. */
    X400_EV_DISTRESS_SERVED,   /* One is waiting for an association that is free or opening. */
    X400_EV_DISTRESS_CALLS,    /* The attempt for it is about to begin. */
    X400_EV_DISTRESS_GONE,     /* It is being transferred, or no longer needs a connection. */

    /* Other changes */
    X400_EV_TRY_NOW,       /* by an operator, or after a new certificate or source address */
    X400_EV_RECONFIGURED,  /* The connector, its stack or the credentials have changed. */
    X400_EV_FIRST_ADDRESS, /* A host name that had no address has been resolved. */
    X400_EV_OTHER_ADDRESS, /* A host name has been resolved to another address. */
    X400_EV_PROBATION_LAPSED,
    X400_EV_QUEUE_LEFT, /* Another node of the cluster now serves the queue. */
    X400_RETRY_EVENTS
};

/* A connection or bind that has failed. */
struct x400_retry_failure {
    bool is_extra;
    bool has_address; /* false if no connection could be started */
    unsigned address; /* of its struct x400_attempt */
    bool is_permanent;
    bool is_unavailable; /* The peer cannot have counted it as a failed login. */
    bool yields_to_peer; /* Both MTAs may have connected at once, and we let the peer go first. */
    bool is_only_collecting; /* No mail of ours was waiting for it. */
    /* The age of the last failure that counted before a restart or failover; negative if none. */
    int64_t inherited_age_ms;
};

/* ---- results --------------------------------------------------------------------------------- */

enum x400_attempt_kind { X400_REGULAR, X400_DISTRESS, X400_EXTRA };

enum x400_attempt_reason {
    X400_NOT_DELAYED,
    X400_AFTER_FAILURE, /* the end of the wait */
    X400_PEER_CALLED,   /* The peer has connected to us, which shortens the wait. */
    X400_AFTER_BREAK,   /* the end of the pause */
    X400_FOR_DISTRESS,
    X400_DURING_OUTAGE,
    X400_NOT_PLANNED,
};

struct x400_attempt {
    int64_t at;       /* may be in the past; INT64_MAX with X400_NOT_PLANNED */
    unsigned address; /* an index of the peer's addresses, modulo their number */
    enum x400_attempt_reason reason;
};

enum x400_failure_effect {
    X400_IGNORED,      /* It was an extra attempt. */
    X400_NEXT_ADDRESS, /* The attempt continues with another address. */
    /* In the remaining cases the attempt has failed, and the wait begins. */
    X400_STILL_OPEN, /* Another association carries the mail. */
    X400_UNCOUNTED,
    X400_COUNTED, /* towards max-open-retries */
};

enum {
    /* The least time that an extra attempt gets before another attempt replaces it. */
    X400_EXTRA_GAP_MS = 500,
};

/* ---- state ----------------------------------------------------------------------------------- */

/* All zero at first. */
struct x400_retry {
    int64_t began_at;  /* of the last regular or distress attempt */
    unsigned address;  /* for the next such attempt */
    unsigned tried;    /* addresses that have failed in the current attempt */
    unsigned failures; /* consecutive failed attempts */

    struct x400_wait {
        /* X400_NOT_DELAYED, X400_AFTER_FAILURE or X400_PEER_CALLED */
        enum x400_attempt_reason reason;
        int64_t until;  /* as the last failure has set it */
        unsigned step;  /* delays shorter than open-interval that have been used */
        bool continues; /* The next failure does not change `until`. */
    } wait;

    struct x400_interval {
        int64_t until;   /* A failure before this time does not count. */
        bool is_avoided; /* Routing prefers other connectors until then. */
    } interval;

    struct x400_pause {
        unsigned breaks;
        int64_t until, until_for_blameless;
    } pause;

    /* Attempts that the peer's own connections have brought forward. */
    struct x400_call_backs {
        unsigned count;
        int64_t last_at;
        bool has_ended_delays; /* One has ended the wait and the pause altogether. */
    } call_backs;

    struct x400_distress_calls {
        bool is_waiting;
        int64_t due_at;
        int64_t not_before; /* keeps them apart, also if the message is taken and comes back */
        bool was_early;     /* The last attempt was made for the message, during the wait. */
    } distress;

    /* Tracked from the first attempt until one succeeds. */
    struct x400_outage {
        bool is_tracked;
        int64_t since;
        int64_t next_at; /* of the next extra attempt; 0: none is planned */
        unsigned address;
        bool was_rejected; /* The peer has rejected a bind for a permanent reason. */
        bool has_moved;    /* A host name has been resolved to another address. */
    } outage;

    int64_t refused_until; /* A refused message that keeps its place is not offered before then. */
};

/* ---- reporting what has happened ------------------------------------------------------------- */

void x400_retry_note(struct x400_retry *r, const struct x400_retry_input *in,
                     enum x400_retry_event event);
enum x400_failure_effect x400_retry_failed(struct x400_retry *r, const struct x400_retry_input *in,
                                           const struct x400_retry_failure *failure);
/* The peer has opened an association that cannot carry our mail. Returns true if the attempts that
 * are waiting for TCP should start again, because the peer may have been down when they began. */
bool x400_retry_peer_called(struct x400_retry *r, const struct x400_retry_input *in);
/* These take the address of a struct x400_attempt. The next attempt uses the following address, or
 * this one, respectively. */
void x400_retry_avoid_address(struct x400_retry *r, unsigned address);
void x400_retry_keep_address(struct x400_retry *r, unsigned address);

/* ---- asking for the next attempt ------------------------------------------------------------- */

struct x400_attempt x400_retry_next(const struct x400_retry *r, const struct x400_retry_input *in,
                                    enum x400_attempt_kind kind);
/* Returns true if an attempt of this kind may be made now. Once its time has come, the wait is over
 * or the following attempt is planned, even if the caller then does not connect. */
bool x400_retry_take(struct x400_retry *r, const struct x400_retry_input *in,
                     enum x400_attempt_kind kind);
/* Returns false while an extra attempt must neither begin nor bind. */
bool x400_retry_allows_extra(const struct x400_retry *r, const struct x400_retry_input *in);
/* Returns false while a distress attempt could look like a flood to a frozen peer, whose host has
 * accepted `unanswered` of our connections. */
bool x400_retry_allows_distress(const struct x400_retry *r, const struct x400_retry_input *in,
                                unsigned unanswered);
/* Returns the time, possibly in the past, until which routing should prefer other connectors. */
int64_t x400_retry_avoided_until(const struct x400_retry *r);
