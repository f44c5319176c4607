/* SPDX-License-Identifier: Apache-2.0 */
/* The state of one reception: an APDU or a local submission that is being received. inbound.c
 * shares this state with checkpoints.c and resumption.c, which allow a transfer to be resumed after
 * a broken connection. Also declares the functions of checkpoints.c that inbound.c calls. */
#pragma once

#include "mta/accept/accept.h"
#include "mta/accept/partials.h"
#include "mta/work/work.h"
#include "p1/p1_in.h"

struct mta_in {
    struct list link; /* in mta_works.deciding, or unlinked */
    /* schedules the next batch of recipients; NULL if one batch was enough */
    struct io_timer *timer;
    struct mta *mta;
    char *source; /* connector DN; "" for a local submission */
    bool from_other_md;
    bool is_1984;
    bool submission;
    struct buf envelope;   /* encoded envelope of a submission */
    mta_record_fn *record; /* may be NULL */
    void *record_ctx;
    char *user;                  /* the submitting user, or NULL */
    struct mta_queue *queue;     /* queue of the inbound connector, or NULL */
    struct mta_user_agent agent; /* the submitting user agent, or all zeros */
    struct mta_keyed *keyed;     /* idempotency state (idempotency.c), or NULL */
    uint32_t association;
    struct mta_work *work; /* processing state; already decoded for a submission */
    /* caches a long decoded envelope in case the decision is repeated; or NULL */
    struct mta_work *decoded;
    int pauses; /* number of times decide_on() only yields to the event loop */
    struct p1_in split;
    struct p1_in_result framed; /* the splitter's result for a received APDU */
    int framing;                /* the splitter's error */
    struct ber_error decoding;  /* error from decoding the envelope */
    struct mta_digest *digest;
    uint8_t apdu_digest[MTA_DIGEST], checksum[MTA_CHECKSUM]; /* the results of the digest */
    struct mta_decision decision;
    int64_t object_id;
    struct content_buffer *in_memory; /* the chunks so far, see mta_write_chunk(); or NULL */
    struct buf chunk;                 /* content that the store does not have yet */
    /* excerpt of the first chunk, kept for tracking after the chunk is written */
    struct buf excerpt;
    uint32_t chunks;      /* number of chunks passed to the store */
    unsigned outstanding; /* number of transactions and reads in progress */
    uint64_t content_len;
    uint64_t check_space_at; /* content_len at which free space is checked again */
    int error;               /* first error from writing a chunk */
    bool ending;             /* mta_in_end() waits for the chunks */
    bool taken;              /* the object has been accepted for processing */
    bool dropped;
    struct mta_pending *pending;
    struct mta_resumable *resumable; /* NULL if the reception cannot be resumed */
};

/* Completion callback for an outstanding transaction or read. May free the reception. */
void mta_in_step_done(void *in, int result);
/* Called when a reception begins, so that a burst of mail does not outrun mta_check_room(). */
void mta_in_watch_disk(struct mta *mta);

/* Adds the received object to the work's transaction. */
void mta_in_put_object(struct mta_in *in, struct mta_work *work);

/* ---- set_aside.c; these return X4_OK or X4_ENOMEM -------------------------------------------- */

/* Quarantines an APDU that cannot be decoded at this offset (R2.3). */
int mta_in_quarantine(struct mta_in *in, struct mta_work *work, const char *why, uint64_t at);
/* The same for a complete APDU, whose originator gets a report if it can be read. */
int mta_in_salvage(struct mta_in *in, struct mta_work *work, const struct ber_error *err);
/* Quarantines an object that has failed mta_names_check(). */
int mta_in_quarantine_spoofed(struct mta_in *in, struct mta_work *work);

/* ---- idempotency.c --------------------------------------------------------------------------- */

/* Called when the commit failed on a duplicate unique key, which may be the idempotency key. Starts
 * a lookup of that key, counted in in->outstanding. */
void mta_keyed_review(struct mta_in *in);
/* Marks submissions as finished, so that after this transaction nothing is treated as a retry of
 * them. `name` is the MTS identifier of one submission, or the token of an association. */
void mta_keyed_finish(const struct mta *mta, struct store_txn *txn, struct slice name);
/* Called if the MTA stops before the submission has been processed. */
void mta_keyed_abandon(struct mta_keyed *keyed);

/* ---- checkpoints.c; these do nothing for a reception that is not resumable ------------------- */

/* Like mta_in_put(), for a resumable reception. Returns false if the reception is not resumable. */
bool mta_resumable_put(struct mta_in *in, struct slice octets);
size_t mta_resumable_memory(const struct mta_in *in);
/* Returns true if the peer must pause: it has sent more checkpoints than its window allows since
 * the current save began, or too many resent octets are waiting to be compared. */
bool mta_resumable_is_overrun(const struct mta_in *in);
/* Returns true if the store may already have chunks or a partial of this reception. */
bool mta_in_is_in_store(const struct mta_in *in);
/* Called when the splitter has finished. For a resumed reception, starts computing the digest,
 * which is counted in in->outstanding. */
void mta_resumable_end(struct mta_in *in);
/* Marks the reception as complete, in the transaction that accepts the APDU. */
void mta_resumable_accept(struct mta_in *in, struct store_txn *txn);
/* Fails the reception, but keeps its stored data so that the transfer can be resumed. */
void mta_resumable_leave(struct mta_in *in);
void mta_resumable_drop(struct mta_in *in);
void mta_resumable_free(struct mta_in *in);

/* Returns the first octets of the content, or their excerpt if they have already been written to
 * the store. */
static inline struct slice mta_in_beginning(const struct mta_in *in)
{
    return buf_view(in->chunks ? &in->excerpt : &in->chunk);
}
