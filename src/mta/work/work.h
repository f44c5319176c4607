/* SPDX-License-Identifier: Apache-2.0 */
/* A work is one object being processed: a newly arrived message, probe or report, or a queue item
 * that is being reprocessed. The results for all its recipients are collected in one transaction,
 * and take effect when that transaction is durable. This header creates, loads and decodes a work,
 * and reads the fields and histories of its envelope.
 *
 * This module is the framework in which the higher modules make decisions; it implements no X.411
 * rules itself. It decodes the object, provides non-blocking store lookups (lookups.h), repeats the
 * decision if an assumption was wrong (decision.h, the file to read next), and commits the result
 * (commit.h). A function that fails sets work->error instead of returning the error, so that a
 * decision need not check each step; such a work is never committed. Everything runs on the event
 * loop. */
#pragma once

#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/work/bounces.h"
#include "mta/work/commit.h"
#include "mta/work/dry_run.h"
#include "mta/work/parts.h"
#include "mta/work/recipients.h"

/* ---- the work (work.c) ----------------------------------------------------------------------- */

enum { MTA_WARNED = 32 };

/* MTA-wide state, shared by all works. */
struct mta_works {
    struct list deciding;             /* new objects being processed in batches */
    struct list redeciding;           /* queued items being reprocessed in batches */
    struct list failed;               /* failed struct mta_pending, whose callbacks are due */
    struct list confirmed_events;     /* see decision.c */
    struct mta_lookup_lanes *lanes;   /* see lookups.h */
    struct mta_serializer serializer; /* see serialize.h */
    size_t loaded_octets;             /* envelope octets loaded in the current batch */

    /* recent spoofed-sender warnings; see decide/borrowed_names.c */
    uint8_t warned[MTA_WARNED][MTA_DIGEST];
    struct mta_bounce_observer bounce_observer;
    json_t *rule_matches; /* see rule_matches.h; or NULL */
};

/* Values derived from the envelope, computed on first use. */
struct mta_work_memo {
    const char *originator;        /* see mta_work_originator() */
    const char **names;            /* see mta_work_recipient() */
    json_t *listed;                /* for a submission: cached mta_work_list_recipients() */
    struct mts_envelope *abridged; /* see mta_work_abridged() */
    struct ber_list expansions;    /* see mta_work_expansions() */
    bool has_expansions;
};

struct mta_work {
    struct mta *mta;
    struct arena memory;
    struct arena *arena; /* normally &memory; a generated report uses its parent's arena */
    struct store_txn *txn;
    struct mta_dry_run *dry_run; /* NULL for real mail; otherwise there is no transaction */
    int error;                   /* once it is set, the work must not be committed */

    /* the object */
    int64_t object_id;
    bool object_exists; /* the object is already in the store */
    enum store_kind kind;
    char *mts_id;
    const char *source; /* DN of the inbound connector; "" if submitted or generated here */
    bool from_other_md;
    int64_t arrival_ms;
    struct slice stored; /* the envelope's octets */
    bool owns_stored;    /* `stored` is allocated in the work's arena */
    struct mts_apdu apdu;
    struct mta_envelope *shared; /* for a queued object: owns `stored`, and perhaps `apdu` */
    uint64_t content_len;
    struct slice content_beginning; /* of a new content (not owned); otherwise absent */
    /* all but the last chunk of a new content (not owned), or NULL */
    struct content_buffer *chunks;
    uint8_t digest[MTA_DIGEST]; /* digest of the APDU and its source */
    /* per recipient: accepted again as a resend (resend.h); or NULL */
    const bool *resent_for;
    struct mta_work_memo memo;

    /* the item that is being processed, if there is one */
    struct mta_item *replaced;
    struct mta_rows *rows; /* held so that the item stays cached; NULL: it was not loaded */
    struct mta_recipients recipients;

    /* the results */
    struct mta_history next_history; /* history for new items in other queues */
    struct list items;               /* new items, which enter their queues when durable */
    unsigned deliveries;
    bool is_retained; /* in quarantine or as a dead letter, for an operator */

    /* derived objects (derive.h) */
    struct mta_work *root;         /* owns the transaction; may be this work */
    struct mta_decision *decision; /* the root's decision; NULL if no store lookups are made */
    struct mta_counters *counters; /* in the root: the decision's counters, or else the MTA's */
    struct list tasks;

    /* state of the other modules (parts.h) */
    struct mta_work_dedup dedup;
    struct mta_work_routing routing;
    struct mta_work_report report;
    struct mta_work_decide decide;
    struct mta_work_requeue requeue;
};

struct mta_work *mta_work_new(struct mta *mta, int64_t object_id);
struct mta_work *mta_work_new_dry(struct mta *mta, struct mta_dry_run *run);
void mta_work_free(struct mta_work **work);
/* Returns the store lookups of the work's decision. */
struct mta_lookups *mta_work_lookups(const struct mta_work *work);
/* Returns the lookups that answer whether a mailbox is full. */
struct mta_lookups *mta_work_quotas(const struct mta_work *work);
/* Returns a zeroed array in the work's arena. If out of memory, it sets work->error and returns
 * NULL. */
void *mta_work_array(struct mta_work *work, size_t count, size_t size);
/* Grows an array in the work's arena to hold one more element, and returns it. `array` must be NULL
 * or a result of this function, because its capacity is derived from `count`. If out of memory,
 * sets work->error and returns NULL. */
void *mta_work_grow(struct mta_work *work, void *array, size_t count, size_t size);
/* Creates the work for a cached item (spool/row_fetch.h). Returns X4_EDAMAGED, which the caller
 * must log, if the item's object is missing or its envelope is corrupt. */
int mta_work_load(struct mta *mta, struct mta_item *item, struct mta_work **out);

/* Decodes work->stored. X4_OK; X4_ELIMIT: larger than LIMIT_ENVELOPE_ARENA; or the decoder's error,
 * explained in *err. */
int mta_work_decode(struct mta_work *work, struct ber_error *err);
/* Like mta_work_decode(), but shares the decoded envelope of `from`, which must outlive this work.
 * Returns X4_OK or X4_ENOMEM. */
int mta_work_borrow_decoded(struct mta_work *work, const struct mta_work *from);
/* Extracts the readable parts of an envelope that cannot be decoded. Returns true if they are
 * enough for a report. */
bool mta_work_salvage(struct mta_work *work);
/* Sets work->mts_id from the decoded envelope. X4_OK, X4_ENOMEM, X4_ELIMIT. */
int mta_work_set_mts_id(struct mta_work *work);

/* The envelope of a message or probe. */
const struct mts_envelope *mta_work_envelope(const struct mta_work *work);
/* Returns the per-recipient fields at this index in the envelope. */
const struct mts_recipient *mta_work_fields(const struct mta_work *work, size_t recipient);
/* The envelope without the extensions that no decision reads. A peer may send thousands of them,
 * and searching these again for each recipient would multiply the cost. The result must never be
 * copied or sent. */
const struct mts_envelope *mta_work_abridged(struct mta_work *work);
/* Returns the senders that delivery restrictions check. */
struct mta_senders mta_work_senders(struct mta_work *work);
/* Length of a message's content, or the length that a probe states (R5.2). */
uint64_t mta_work_length(const struct mta_work *work);
/* X.411 priority; reports travel as urgent. */
int mta_work_priority(const struct mta_work *work);
/* Returns the originally-specified-recipient-number. Operators see this number instead of the
 * index, which changes when a copy omits recipients. */
int64_t mta_work_recipient_number(const struct mta_work *work, uint32_t recipient);
/* Returns true if this MTA is responsible for the recipient. */
bool mta_work_is_responsible(const struct mta_work *work, uint32_t recipient);
/* Returns the number of entries in work->recipients.index. A report has no recipients, but counts
 * as having one at index 0, so that the same loop works for all kinds of object. */
size_t mta_work_item_count(const struct mta_work *work);
/* Describes the delivery to a recipient (0 for a report), for a local connector. */
struct mta_delivery mta_work_delivery(const struct mta_work *work, uint32_t recipient);

/* Adds the object to the transaction. That must be done before anything refers to it. */
void mta_work_put_object(struct mta_work *work, struct slice inline_content);
/* Returns true if an item or a delivery refers to the object. References to derived objects do not
 * count. */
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
/* Returns true if the object was expanded by a list. */
bool mta_work_is_expanded(struct mta_work *work);

/* ---- digests --------------------------------------------------------------------------------- */

/* Computes a SHA-256 digest. On failure, sets work->error and returns false. */
bool mta_work_hash(struct mta_work *work, const struct buf *text, uint8_t out[MTA_DIGEST]);
/* Returns true if the digest is known to be in the store (lookups.h). */
bool mta_work_finds(struct mta_work *work, const uint8_t digest[MTA_DIGEST]);
