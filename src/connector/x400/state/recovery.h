/* SPDX-License-Identifier: Apache-2.0 */
/* After a break: recovery of the association and resumption of its transfer (X.228 7.8). See
 * docs/internals/rtse.md. */
#pragma once

#include "connector/x400/profile/identify.h"
#include "mta/accept/inbound.h"
#include "store/note_fetch.h"

struct x400_assoc;
struct x400_connector;

/* A transfer that broke after a confirmed checkpoint. */
struct x400_break {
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
    struct list breaks;      /* oldest first */
    unsigned calls_due;      /* whatever is in the queue */
    unsigned guesses;        /* recovers of unknown connections since the peer's last bind */
    int64_t bookmarks_read;  /* 1 + the moves of the queue then; 0: never */
    int64_t bookmarks_asked; /* the same, when the last fetch began */
    unsigned window;         /* for our calls after breaks without progress; 0: the connector's */
    int64_t window_until;    /* monotonic: the last such break is remembered so long */
    struct x400_experience {
        bool granted;       /* the last time */
        unsigned refusals;  /* in a row */
        int64_t not_before; /* monotonic */
    } experience[X400_REQUESTS];
};

/* One fetch serves all connectors. */
struct x400_bookmark_reading {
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
    struct mta_refresh_wait survey;
    uint64_t bookmark;   /* the offset that the store has been given; 0: none */
    int64_t bookmark_at; /* monotonic: no further one before */
};

/* What is particular to one call. */
struct x400_opening {
    uint32_t number; /* of the session connection */
    bool two_way;
    unsigned window; /* 0: the connector's */
    bool recovers, turn_there;
    struct rt_connection lost;
};

/* ---- what a connector remembers (breaks.c) --------------------------------------------------- */

/* Notes a break of this association, in place of an earlier one of the item. NULL: no memory. */
struct x400_break *x400_break_new(struct x400_assoc *a, int64_t item);
/* The same for one that was read from the store. */
void x400_break_restore(struct x400_connector *c, const struct x400_break *stored);
/* What a break of the association would be now, without mark and copy. */
struct x400_break x400_break_now(const struct x400_assoc *a, int64_t item);
/* From now on this is the association to be recovered for it. */
void x400_break_move(struct x400_break *b, const struct x400_assoc *a);
/* NULL: the item has none. */
struct x400_break *x400_break_of(const struct x400_connector *c, int64_t item);
/* NULL: it has left the connector's queue. */
struct mta_item *x400_break_item(const struct x400_connector *c, const struct x400_break *b);
/* Its item no longer waits for the recovery. */
void x400_break_release(struct x400_connector *c, const struct x400_break *b);
void x400_break_free(struct x400_break *b); /* or NULL */
/* The same when the transfer will not be resumed, so that its bookmark goes too. */
void x400_break_end(struct x400_connector *c, struct x400_break *b);
void x400_breaks_free(struct x400_connector *c);
/* The association broke before the sender had a new checkpoint to go on from. */
void x400_window_narrow(const struct x400_assoc *a);
/* For a call; 0: the connector's. b: the break that it is made for, or NULL. */
unsigned x400_window_for(const struct x400_connector *c, const struct x400_break *b);
bool x400_may_ask(const struct x400_connector *c, enum x400_request request);
void x400_peer_granted(struct x400_connector *c, enum x400_request request);
void x400_peer_refused(struct x400_connector *c, enum x400_request request);

/* ---- what the store remembers (bookmarks.c) -------------------------------------------------- */

/* A transfer of a->out has begun, at a->out_offset. */
void x400_bookmark_begin(struct x400_assoc *a);
/* Stores its last confirmed checkpoint if that is due. Returns when it is; INT64_MAX: not known. */
int64_t x400_bookmark_look(struct x400_assoc *a);
void x400_bookmark_put(struct x400_connector *c, const struct x400_break *b);
void x400_bookmark_delete(struct x400_connector *c, int64_t item);
/* Makes breaks of what an earlier run or home has stored, unless that has been done. True: they are
 * still to come, so it must neither call nor send; it is kicked then. */
bool x400_await_bookmarks(struct x400_connector *c);

/* ---- associations (recover.c) ---------------------------------------------------------------- */

/* A calling SS-user reference that is neither repeated nor guessed. */
void x400_user_reference(const char *mta_name, char out[LIMIT_SESSION_REF]);
/* Our call has its connection: makes it a recover, if a break waits for one. */
void x400_recover_plan(struct x400_assoc *a, struct x400_opening *opening);
void x400_recover_failed(struct x400_assoc *a, const struct stack_refusal *refusal);
/* Finds the connector whose association the caller may recover, and ends that association if it
 * still looks alive. X4_ENOTFOUND; X4_EAGAIN: it may be *out, but the store cannot be read;
 * X4_EBUSY: the open has been postponed. */
int x400_recover_identify(struct x400_assoc *a, const struct x400_evidence *e,
                          const struct stack_open *open, struct x400_connector **out);
/* The connector whose caller this might be, if only TLS keeps it from being looked for; or NULL. */
const struct x400_connector *x400_recover_barred(const struct x400_assoc *a,
                                                 const struct x400_evidence *e,
                                                 struct tls_verdict *verdict);
/* Any association has been opened. */
void x400_recover_opened(struct x400_assoc *a, bool recovered);

/* ---- sending (resume_out.c) ------------------------------------------------------------------ */

/* Takes the item that the association was recovered or interrupted for; NULL: none. */
struct mta_item *x400_resume_take(struct x400_assoc *a);
/* Begins the transfer of a->out, after a checkpoint if it can. An enum x4_error. */
int x400_resume_or_start(struct x400_assoc *a);
void x400_resume_sent(struct x400_assoc *a);
/* We have told the peer to drop what it has of a->out. */
void x400_resume_discarded(struct x400_assoc *a);
/* May a peer be believed that says it has completed a->out? */
bool x400_resume_end_has_left(const struct x400_assoc *a);
/* True: a->out has been dealt with. False: the failure counts like any other. */
bool x400_resume_failed(struct x400_assoc *a, const struct stack_failure *failure);
/* Likewise. abort: NULL if the stack has not ended the association. */
bool x400_resume_lost(struct x400_assoc *a, const struct stack_abort *abort, const char *text);

/* ---- receiving (resume_in.c) ----------------------------------------------------------------- */

/* Makes the new a->in resumable, and continues old unless that is NULL; may drop it. */
void x400_reception_begin(struct x400_assoc *a, const struct rt_point *old);
/* Drops a->in if it still waits for what it is to continue, and lets the events go on. */
void x400_reception_stop_fetching(struct x400_assoc *a);
/* The peer is to send the resumed APDU anew, or (X4_EEXIST) not at all. */
void x400_reception_refuse(struct x400_assoc *a, int error);
/* The association is over: keeps what can be resumed. */
void x400_reception_lost(struct x400_assoc *a);
/* Is a reception of this connection kept? stamp: only of an association with it; NULL: of any. */
bool x400_reception_is_kept(const struct x400_connector *c, enum stack_mode mode,
                            const struct rt_connection *id, const uint8_t *stamp);
/* Or one of a later connection of the association that began with this one? */
bool x400_reception_has_origin(const struct x400_connector *c, enum stack_mode mode,
                               const struct rt_connection *id, const uint8_t stamp[MTA_DIGEST]);
