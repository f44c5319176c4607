/* SPDX-License-Identifier: Apache-2.0 */
/* After a break: recovery of the association and resumption of its transfer (X.228 7.8). See
 * docs/internals/rtse.md. */
#pragma once

#include "mta/accept/inbound.h"
#include "osi/stack/stack.h"
#include "store/note_fetch.h"

/* A transfer that broke after a confirmed checkpoint. */
struct x400_resume_point {
    struct list link;
    int64_t item; /* that we sent; 0: we received */
    struct stack_mark mark;
    uint8_t copy[MTA_DIGEST];          /* mta_out_fingerprint() */
    uint8_t stamp[MTA_DIGEST];         /* of the association that was lost last, */
    struct rt_connection origin, last; /* and its first and last connection */
    enum stack_mode mode;
    bool initiator;
    bool recover;       /* a call of ours is to recover the association */
    bool ended;         /* all octets have left, so the peer may have completed it */
    bool restored;      /* from a bookmark: the peer may no longer know us, or the transfer */
    unsigned fruitless; /* resumptions since the mark */
    unsigned window;    /* that suits the line */
    int64_t held_until; /* the item's next_ms, if it only waits for the recovery */
};

/* What a peer is asked for. */
enum x400_request { X400_RECOVER, X400_RESUME, X400_REQUESTS };

/* Of a connector. */
struct x400_recovery {
    struct list breaks;   /* oldest first */
    unsigned calls_due;   /* whatever is in the queue */
    unsigned guesses;     /* recovers of unknown connections since the peer's last bind */
    int64_t notes_read;   /* 1 + the moves of the queue then; 0: never */
    int64_t notes_asked;  /* the same, when the last fetch began */
    unsigned window;      /* for our calls after breaks without progress; 0: the connector's */
    int64_t window_until; /* monotonic: the last such break is remembered so long */
    struct x400_peer_history {
        bool granted;       /* the last time */
        unsigned refusals;  /* in a row */
        int64_t not_before; /* monotonic */
    } history[X400_REQUESTS];
};

/* One fetch serves all connectors. */
struct x400_checkpoint_fetch {
    struct store_note_fetch *fetch;
    int64_t not_before; /* monotonic: the store has not answered */
};

/* Of an association. */
struct x400_resuming {
    uint8_t stamp[MTA_DIGEST]; /* what a recover must have in common with it */
    bool ambiguous;            /* the peer has used its connection identifier twice */
    bool recovering;           /* we have sent a recover */
    int64_t item;              /* to be sent first; 0: none */
    /* the present transfer */
    bool sends;    /* the stack has begun it */
    bool keeps;    /* the reception can be resumed */
    bool advanced; /* we have confirmed a checkpoint of it that is kept */
    bool resumed;
    bool fetching;       /* what the peer resumes; the association's events wait for that */
    struct rt_point old; /* what it has called that */
    struct mta_refresh_wait partials;
    uint64_t noted_offset; /* the offset that the store has been given; 0: none */
    int64_t next_note_at;  /* monotonic: no further one before */
};
