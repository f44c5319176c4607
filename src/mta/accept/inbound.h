/* SPDX-License-Identifier: Apache-2.0 */
/* Receives the octets of one MTS-APDU from a connector. The content goes to the store in chunks
 * while it arrives, so that memory stays bounded. */
#pragma once

#include "mta/queue/queue.h"
#include "mts/common.h"

struct mta_in;

struct mta_in_source {
    const char *connector;     /* DN */
    const struct mts_gdi *gdi; /* the peer's domain; NULL: unknown, taken for another one */
    uint32_t association;      /* for the log */
    struct mta_queue *queue;   /* of the connector; NULL: do not learn from this peer */
    bool is_1984;              /* The association uses 1984 P1. */
};

/* Begins to receive one APDU. NULL: out of memory, or the disk has no room (mta_has_room()). */
struct mta_in *mta_in_new(struct mta *mta, const struct mta_in_source *source);
/* Begins to submit a message or probe. mta_in_envelope() and mta_in_content() follow, and the
 * first may run on another thread beside the second; then mta_in_end(). NULL: out of memory. */
struct mta_in *mta_submit(struct mta *mta);

/* A user agent that is bound over P3 or P7. */
struct mta_user_agent {
    const char *mailbox;  /* DN */
    const char *protocol; /* "P3", "P7" */
    int64_t association;  /* for the log */
    int64_t token; /* from store_new_id(); it tells the association from all others at any node */
};
/* Begins a submission whose envelope is given later, with mta_in_envelope(). The agent's texts must
 * stay until it has ended. NULL: out of memory. */
struct mta_in *mta_submit_for_agent(struct mta *mta, const struct mta_user_agent *agent);
/* Takes the stored form over, and leaves *stored empty. Errors: those of ber_decode(). */
int mta_in_envelope(struct mta_in *in, struct buf *stored);

/* Octets of the APDU, in order. */
void mta_in_put(struct mta_in *in, struct slice octets);
/* The user who submits, for tracking. */
void mta_in_user(struct mta_in *in, const char *user);
/* Submission: record() adds to its transaction what must become durable with it; again if that has
 * lost a claim. An error ends the submission, X4_EEXIST as X4_EBUSY. */
typedef int mta_record_fn(void *ctx, struct store_txn *txn);
void mta_in_record(struct mta_in *in, mta_record_fn *record, void *ctx);
/* Submission: octets of the content, in order. */
void mta_in_content(struct mta_in *in, struct slice octets);
/* Does so much wait for the disk that reading from the peer must pause? */
bool mta_in_congested(const struct mta_in *in);
/* The free space on the store's disk below which new mail is refused, in octets. It is negative if
 * the store can still accept mail on a full disk. */
int64_t mta_required_space(struct mta *mta);
/* After adding octets: those that the disk lacks for the rest of the APDU, above the space that
 * must stay free. Unless that is 0, drop the reception. */
uint64_t mta_in_lacking(struct mta_in *in);
/* Memory in use: the envelope, and what waits for the disk. */
size_t mta_in_memory(const struct mta_in *in);
/* The APDU is complete. secured(X4_OK): it is durable, and can be acknowledged; X4_EFULL, X4_EIO,
 * X4_ENOMEM: it was not accepted, and nothing of it is kept. Never calls back from inside. Consumes
 * *in. If the connection is lost meanwhile, mta_in_forget() cancels the callback; the object is
 * accepted all the same. */
struct mta_pending;
struct mta_pending *mta_in_end(struct mta_in **in, mta_done_fn *secured, void *ctx);
void mta_in_forget(struct mta_pending *pending);
/* The APDU will not be completed. */
void mta_in_drop(struct mta_in **in);
/* The MTS-identifier of a submission as text; valid until mta_in_end(). */
const char *mta_in_mts_id(const struct mta_in *in);

/* ---- resumption ------------------------------------------------------------------------------ */

enum { MTA_IN_NAME = 256 }; /* octets of each slice below; with more, nothing is kept */

/* What a peer calls a transfer when it resumes it. Opaque here, and valid for one connector. */
struct mta_in_key {
    struct slice connection, activity;
};

struct mta_in_resumable {
    struct mta_in_key key;
    struct slice note; /* for mta_in_scan_partials() */
    unsigned window;   /* checkpoints that the peer may send before it waits */
    /* X4_OK: confirm this checkpoint and those before it. They are durable, unless the reception
     * cannot be kept within the limits. Otherwise drop the reception: X4_EINVAL, the peer has
     * changed the octets and must send them anew; X4_ESTATE, it has resumed it elsewhere; or an
     * error of the store. Never called from inside a function here, nor after *in is consumed. */
    void (*secured)(void *ctx, uint32_t checkpoint, int result);
    mta_done_fn *resumed; /* see mta_in_resume() */
    void *ctx;
};

/* Before the first octet: makes the reception resumable, unless another one has the same key.
 * Copies *how. Nothing is written for an APDU that ends before the peer needs a confirmation. */
void mta_in_make_resumable(struct mta_in *in, const struct mta_in_resumable *how);
/* After mta_in_make_resumable() or mta_in_resume(): a checkpoint with this serial number follows
 * the octets that were put. */
void mta_in_checkpoint(struct mta_in *in, uint32_t checkpoint);
/* After mta_in_make_resumable(), before a checkpoint: so many zeros will follow the APDU, to close
 * what it is wrapped in. */
void mta_in_trailer(struct mta_in *in, unsigned octets);
/* Like mta_in_drop(), but what is durable stays for mta_in_resume(). */
void mta_in_suspend(struct mta_in **in);
/* Instead of mta_in_make_resumable(): the new reception goes on after a checkpoint of the one
 * called old, which need not have been suspended. Its first key, old and how->key name it. Octets
 * that we have already are compared; mta_in_end() reports X4_EINVAL if the parts do not fit
 * together. X4_OK: what is kept is being fetched. Put nothing until how->resumed() has got the
 * result, which it does not if the reception is dropped before. After an error of either, drop the
 * reception: X4_EEXIST     the APDU was completed and accepted X4_EBUSY      it is being stored, or
 * cannot be read now: the peer should ask again later X4_ENOTFOUND  no such reception; X4_EINVAL:
 * no such checkpoint; X4_EIO, X4_ENOMEM */
int mta_in_resume(struct mta_in *in, const struct mta_in_key *old, uint32_t checkpoint,
                  const struct mta_in_resumable *how);
/* Octets of the APDU that the peer has sent, including those before it resumed. */
uint64_t mta_in_offset(const struct mta_in *in);

/* The caller fills the first two members, sets the rest to zeros, and keeps the struct until done()
 * is called or the wait is cancelled. */
struct mta_refresh_wait {
    mta_done_fn *done; /* X4_OK; X4_EBUSY: the store cannot be read now; X4_EIO, X4_ENOMEM */
    void *ctx;
    struct list link;
};
/* Only on a shared store, before mta_in_resume() and mta_in_scan_partials(): fetches the partials
 * that the other nodes have by now. Never calls back from inside. wait may be NULL. */
void mta_in_refresh_partials(struct mta *mta, struct mta_refresh_wait *wait);
bool mta_refresh_is_awaited(const struct mta_refresh_wait *wait);
void mta_refresh_cancel(struct mta_refresh_wait *wait);

/* Passes on the connector (DN) and the note of each saved reception, complete or not, that has this
 * connection in a key (absent: of all), newest first, until each() returns false. */
void mta_in_scan_partials(const struct mta *mta, struct slice connection,
                          bool (*each)(void *ctx, const char *connector, struct slice note),
                          void *ctx);
