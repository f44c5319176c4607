/* SPDX-License-Identifier: Apache-2.0 */
/* The state of one reception, that is of an APDU or a local submission while it comes in. inbound.c
 * shares it with checkpoints.c and resumption.c, which let a transfer be resumed after its
 * connection has broken. It also declares the functions of checkpoints.c that inbound.c calls as a
 * reception goes on and ends. */
#pragma once

#include "ipm/open/ats.h"
#include "mta/accept/accept.h"
#include "mta/accept/partials.h"
#include "mta/work/work.h"
#include "p1/p1_in.h"

struct mta_in {
    struct list link;       /* of mta_works.deciding, or by itself */
    struct io_timer *timer; /* for the next portion of a decision; NULL if one was enough */
    struct mta *mta;
    char *source; /* DN; "" = submitted here */
    bool from_other_md;
    bool submission;
    bool composed;
    struct buf envelope;   /* of a submission */
    mta_record_fn *record; /* or NULL */
    void *record_ctx;
    char *user;                  /* user who submits it, or NULL */
    struct mta_queue *queue;     /* of the connector it comes over, or NULL */
    struct mta_user_agent agent; /* that submits it; else zeros */
    struct mta_keyed *keyed;     /* see idempotency.c; or NULL */
    uint32_t association;
    struct mta_work *work;    /* submission: already decoded */
    struct mta_work *decoded; /* lends a long submitted envelope to each round; or NULL */
    int pauses;               /* calls of decide_on() that only let the event loop turn */
    struct p1_in split;
    struct p1_in_result framed; /* the splitter's result for a received APDU */
    int framing;                /* the splitter's error */
    struct ber_error decoding;  /* of its envelope */
    struct mta_digest *digest;
    uint8_t apdu_digest[MTA_DIGEST], checksum[MTA_CHECKSUM]; /* the results of the digest */
    struct mta_decision decision;
    int64_t object_id;
    struct content_buffer *in_memory; /* the chunks so far, see mta_write_chunk(); or NULL */
    struct buf chunk;                 /* content that the store does not have yet */
    struct buf excerpt;               /* of the first chunk once that has gone, for tracking */
    uint32_t chunks;                  /* given to the store */
    unsigned outstanding;             /* transactions and reads that have not ended */
    uint64_t content_len;
    uint64_t check_space_at; /* content_len at which the free space is looked at again */
    int error;               /* first failure of a chunk */
    bool ending;             /* mta_in_end() waits for the chunks */
    bool taken;              /* the object is to be decided upon */
    bool dropped;
    struct mta_pending *pending;
    struct mta_resumable *resumable; /* or NULL */
};

/* Ends one of the reception's outstanding transactions and reads. That may free the reception. */
void mta_in_step_done(void *in, int result);

/* ---- idempotency.c --------------------------------------------------------------------------- */

/* The commit has lost a claim, perhaps that on its key. Looks the key up, as an outstanding step.
 */
void mta_keyed_review(struct mta_in *in);
/* From this transaction on, nothing repeats the submission with this MTS identifier, or those of
 * the association with this token. */
void mta_keyed_spend(const struct mta *mta, struct store_txn *txn, struct slice name);
/* The MTA stops before the submission is decided upon. */
void mta_keyed_abandon(struct mta_keyed *keyed);

/* ---- checkpoints.c; these do nothing for a reception that is not resumable ------------------- */

/* Passes the octets on, like mta_in_put(). False: it is not resumable. */
bool mta_resumable_put(struct mta_in *in, struct slice octets);
size_t mta_resumable_memory(const struct mta_in *in);
/* Must the peer pause? It must if it has sent more checkpoints than its window since the current
 * save began, or if many octets that it has repeated still wait to be compared. */
bool mta_resumable_is_overrun(const struct mta_in *in);
/* May the store already have chunks or a partial of this reception? */
bool mta_in_is_in_store(const struct mta_in *in);
/* Is called when the splitter has finished. For a resumed reception it starts making the digest,
 * which counts in in->outstanding. */
void mta_resumable_end(struct mta_in *in);
/* Adds a record that the reception is complete to the transaction that accepts the APDU. */
void mta_resumable_accept(struct mta_in *in, struct store_txn *txn);
/* Leaves what is in the store to whoever resumes it; the reception fails. */
void mta_resumable_leave(struct mta_in *in);
void mta_resumable_drop(struct mta_in *in);
void mta_resumable_free(struct mta_in *in);

/* The first octets of the content, or their excerpt once they have gone to the store. */
static inline struct slice mta_in_beginning(const struct mta_in *in)
{
    return buf_view(in->chunks ? &in->excerpt : &in->chunk);
}

/* In the AMHS only SS is urgent, and a notification has the priority of its subject. */
static inline bool mta_in_is_distress_receipt(const struct mta_in *in, const struct mts_apdu *apdu)
{
    const struct mts_envelope *env = &apdu->message.envelope;

    return mts_apdu_kind(apdu) == MTS_MESSAGE && env->priority == MTS_URGENT &&
           mts_is_interpersonal(env) &&
           slice_has_prefix(mta_in_beginning(in), "\xa1") && /* the tag of an IPN */
           slice_eq_nocase(env->identifier.gdi.admd.value, SLICE_LIT("ICAO"));
}

static inline struct ats mta_in_ats(const struct mta_in *in, const struct mts_apdu *apdu)
{
    const bool is_ipm =
        mts_apdu_kind(apdu) == MTS_MESSAGE && mts_is_interpersonal(&apdu->message.envelope);

    return ats_glance(is_ipm ? mta_in_beginning(in) : SLICE_NONE);
}
