/* SPDX-License-Identifier: Apache-2.0 */
/* A work is one object being processed: a message, probe or report that has just arrived, or an
 * item of a queue that is decided upon again. Everything that becomes of its recipients is
 * collected in one transaction, and takes effect when that is durable. This header makes, loads and
 * decodes a work, and reads the fields and histories of its envelope.
 *
 * This room is the frame in which the rooms above decide; it knows no rule of X.411 itself. It
 * decodes the object, lets a decision ask the store without waiting (lookups.h), repeats the
 * decision if a guess was wrong (decision.h, the file to read next), and commits it (commit.h). A
 * function that fails sets work->error instead of returning it, so that a decision need not check
 * each step; such a work is never committed. All of it runs on the event loop. */
#pragma once

#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/work/bounces.h"
#include "mta/work/commit.h"
#include "mta/work/parts.h"
#include "mta/work/recipients.h"

/* ---- the work (work.c) ----------------------------------------------------------------------- */

enum { MTA_WARNED = 32 };

/* What the MTA keeps about all works. */
struct mta_works {
    struct list deciding;             /* new objects that are being decided upon in portions */
    struct list redeciding;           /* queued items that are being decided upon in portions */
    struct list failed;               /* of struct mta_pending, whose callbacks are due */
    struct list confirmed_events;     /* see decision.c */
    struct mta_lookup_lanes *lanes;   /* see lookups.h */
    struct mta_serializer serializer; /* see serialize.h */
    json_t *sizes;                    /* by mailbox, see mta_lookup_is_oversize(); or NULL */
    size_t loaded_octets;             /* of envelopes, since the present batch began */

    uint8_t warned[MTA_WARNED][MTA_DIGEST]; /* see decide/borrowed_names.c */
    struct mta_bounce_observer bounce_observer;
};

/* What has been worked out from the envelope, each when it was first needed. */
struct mta_work_memo {
    const char *originator;        /* see mta_work_originator() */
    const char **names;            /* see mta_work_recipient() */
    json_t *listed;                /* of a submission: mta_work_list_recipients() */
    struct mts_envelope *abridged; /* see mta_work_abridged() */
    struct ber_list expansions;    /* see mta_work_expansions() */
    bool has_expansions;
};

struct mta_work {
    struct mta *mta;
    struct arena memory;
    struct arena *arena; /* &memory; a report uses its subject's */
    struct store_txn *txn;
    int error; /* once it is set, the work must not be committed */

    /* the object */
    int64_t object_id;
    bool object_exists; /* in the store, from before */
    enum store_kind kind;
    char *mts_id;
    const char *source; /* DN of the connector it came from, "": submitted or made here */
    bool from_other_md;
    int64_t arrival_ms;
    struct slice stored; /* the envelope's octets */
    bool owns_stored;    /* they are in its arena */
    struct mts_apdu apdu;
    struct mta_envelope *shared; /* of a queued object: owns `stored`, and perhaps `apdu` too */
    uint64_t content_len;
    struct content_buffer *chunks; /* borrowed: all but the last of a new content, or NULL */
    uint8_t digest[MTA_DIGEST];    /* of the APDU and its source */
    const bool *resent_for;        /* by recipient, if it is accepted again (resend.h); or NULL */
    struct mta_work_memo memo;

    /* the item that is being processed, if there is one */
    struct mta_item *replaced;
    struct mta_rows *rows; /* held so that the item stays cached; NULL: it was not loaded */
    struct mta_recipients recipients;

    /* the results */
    struct mta_history next_history; /* of new items in other queues */
    struct list items;               /* new ones, which enter their queues when durable */
    unsigned deliveries;
    bool is_retained; /* in quarantine or as a dead letter, for an operator */

    /* derived objects (derive.h) */
    struct mta_work *root;         /* owns the transaction; may be this work */
    struct mta_decision *decision; /* of the root; NULL: nothing is asked of the store */
    struct mta_counters *counters; /* of the root: those of its decision, or else the MTA's */
    struct list tasks;

    /* the other rooms (parts.h) */
    struct mta_work_dedup dedup;
    struct mta_work_routing routing;
    struct mta_work_report report;
    struct mta_work_decide decide;
    struct mta_work_requeue requeue;
};

struct mta_work *mta_work_new(struct mta *mta, int64_t object_id);
void mta_work_free(struct mta_work **work);
/* What the decision upon the work knows of the store. */
struct mta_lookups *mta_work_lookups(const struct mta_work *work);
/* Returns a zeroed array in the work's arena. If memory is short, it sets work->error and returns
 * NULL. */
void *mta_work_array(struct mta_work *work, size_t count, size_t size);
/* Returns an array in the work's arena that has these elements and a place for one more. The array
 * must be NULL or a result of this function, because its capacity is derived from the count. If
 * memory is short, it sets work->error and returns NULL. */
void *mta_work_grow(struct mta_work *work, void *array, size_t count, size_t size);
/* Makes the work of a cached item (spool/row_fetch.h). If the item's object is missing, or its
 * envelope is not what was stored, it returns X4_EDAMAGED and leaves logging that to the caller. */
int mta_work_load(struct mta *mta, struct mta_item *item, struct mta_work **out);

/* Decodes work->stored. X4_OK; X4_ELIMIT: larger than LIMIT_ENVELOPE_ARENA; or the decoder's error,
 * explained in *err. */
int mta_work_decode(struct mta_work *work, struct ber_error *err);
/* The same without decoding, from a work that has done it and lives longer. X4_OK, X4_ENOMEM. */
int mta_work_borrow_decoded(struct mta_work *work, const struct mta_work *from);
/* Reads what is readable in an envelope that cannot be decoded. Is it enough for a report? */
bool mta_work_salvage(struct mta_work *work);
/* Sets work->mts_id from the decoded envelope. X4_OK, X4_ENOMEM, X4_ELIMIT. */
int mta_work_set_mts_id(struct mta_work *work);

/* The envelope of a message or probe. */
const struct mts_envelope *mta_work_envelope(const struct mta_work *work);
/* The per-recipient fields of the recipient with this index in it. */
const struct mts_recipient *mta_work_fields(const struct mta_work *work, size_t recipient);
/* The envelope without the extensions that no decision reads. A peer may send thousands of them,
 * and searching these again for each recipient would multiply the cost. The result must never be
 * copied or sent. */
const struct mts_envelope *mta_work_abridged(struct mta_work *work);
/* What delivery restrictions look at. */
struct mta_senders mta_work_senders(struct mta_work *work);
/* Length of a message's content, or the length that a probe states (R5.2). */
uint64_t mta_work_length(const struct mta_work *work);
/* X.411 priority; reports travel as urgent. */
int mta_work_priority(const struct mta_work *work);
/* The originally-specified-recipient-number. People are shown this and not the index, which changes
 * when a copy leaves recipients out. */
int64_t mta_work_recipient_number(const struct mta_work *work, uint32_t recipient);
/* Are we responsible for this recipient? */
bool mta_work_is_responsible(const struct mta_work *work, uint32_t recipient);
/* How many of work->recipients.index stand for the loaded item. A report has no recipients, but it
 * counts as one with the index 0, so that the same loop serves for all kinds of objects. */
size_t mta_work_item_count(const struct mta_work *work);
/* Describes the delivery to a recipient (of a report: 0) for a local connector. */
struct mta_delivery mta_work_delivery(const struct mta_work *work, uint32_t recipient);

/* Adds the object to the transaction. That must be done before anything refers to it. */
void mta_work_put_object(struct mta_work *work, struct slice inline_content);
/* Does an item or a delivery refer to the object? Those of its derived objects do not count. */
bool mta_work_is_needed(const struct mta_work *work);

/* ---- histories in the envelope --------------------------------------------------------------- */

/* The list in an extension; empty if it is absent or cannot be decoded. */
struct ber_list mta_work_history(struct mta_work *work, const struct ber_list *extensions,
                                 int number);
/* Decodes a recipient's redirection history into scratch, which this function initializes and the
 * caller frees. The history is read for each claim, and would otherwise fill the work's arena. */
struct ber_list mta_work_redirections(struct mta_work *work, const struct ber_list *extensions,
                                      struct arena *scratch);
/* The dl-expansion-history of a message. */
struct ber_list mta_work_expansions(struct mta_work *work);
/* Was the object expanded by a list? */
bool mta_work_is_expanded(struct mta_work *work);

/* ---- digests --------------------------------------------------------------------------------- */

/* SHA-256; a failure is the work's error. */
bool mta_work_hash(struct mta_work *work, const struct buf *text, uint8_t out[MTA_DIGEST]);
/* Is the digest in the store, as far as the decision knows (lookups.h)? */
bool mta_work_finds(struct mta_work *work, const uint8_t digest[MTA_DIGEST]);
