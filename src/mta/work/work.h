/* SPDX-License-Identifier: Apache-2.0 */
/* A work is one object being processed: a message, probe or report that has just arrived, or an
 * item of a queue that is looked at again. Everything that becomes of its recipients is collected
 * in one store transaction, and takes effect when that is durable. */
#pragma once

#include "mta/core/digest.h"
#include "mta/internal.h"
#include "mta/routing/routes.h"
#include "mta/work/decision.h"

/* ---- items and their recipients (item_record.c) ---------------------------------------------- */

/* Does the transfer of an item to its next hop have a claim (see loops.c)? */
enum mta_passage {
    MTA_PASSAGE_OPEN,    /* no */
    MTA_PASSAGE_CLAIMED, /* yes */
    MTA_PASSAGE_ANEW,    /* no, and a claim that is found may be the object's own */
};

/* How the next hop has treated the item so far: the members of struct mta_item with these names. */
struct mta_setbacks {
    struct slice raw;
    int64_t refusals, early_retries, breaks;
    struct slice strikes;
    bool hung_up;
};

/* What has happened to the recipients of an item so far. It is stored with the item, because a copy
 * that is sent a second time must have the same octets: the peer recognizes duplicates by them. */
struct mta_history {
    struct slice raw;
    struct ber_optint released_ms; /* when an operator released the deferred object */
    int64_t reroutes;
    int64_t passage;          /* enum mta_passage */
    struct mts_gdi *domain;   /* of the next hop that failed last; NULL: none */
    struct slice mta;         /* its name */
    struct slice checksum;    /* of the content, see mta_digest_content(); absent: none */
    int64_t resend_count;     /* how often the object was sent again and accepted, see resend.c */
    int64_t first_arrival_ms; /* of such an object, if it ended in doubt; else 0 */
    struct slice apdu;        /* in quarantine: digest of the APDU */
    int64_t form;             /* of the copy that the next hop may have, see mta_peer_form() */
    int64_t rules;            /* by which the content is converted, see terms.h */
    int64_t traits; /* of the next hop, by which copies are made; see mta_profile_traits() */
    bool composed;  /* by a user agent of this MTA */
    struct ber_optint rank; /* enum mta_rank that an operator has given it */
    int64_t entered_ms;     /* when it came to its queue from another; 0: it has been in no other */
    int64_t recounted_ms;   /* failed opens up to then are in its attempts, or void; 0: none */
    struct mta_setbacks *setbacks; /* NULL: none */
    struct slice seal;             /* checksum of the stored form; older versions write none */
};

struct mta_recipients {
    uint32_t *index; /* in the envelope, ascending; a report has none */
    size_t count;
    struct mta_history history;
};

/* For the item's row. NULL: it has had none, or memory is short. */
struct mta_setbacks *mta_item_setbacks(const struct mta_item *item, struct arena *arena);

/* To and from the store's form. Reading: X4_ENOMEM, X4_EDAMAGED, or an error of ber_decode(); the
 * result points into octets. Writing: absent when out of memory. */
int mta_recipients_read(struct slice octets, struct arena *arena, struct mta_recipients *out);
struct slice mta_recipients_write(struct arena *arena, const struct mta_recipients *recipients);
/* Gives an item that is being loaded the form and rank of its history. Returns the time from which
 * failed opens count for it. */
int64_t mta_recipients_restore(struct slice octets, struct mta_item *item);
/* The row of an item at hand. The rank is that in memory: the order may not be in the store yet. */
int mta_item_read(struct mta *mta, struct mta_item *item, struct arena *arena,
                  struct store_item *row, struct mta_recipients *recipients);
/* Begins a transaction that writes the row as the item is in memory, but in this state; it must be
 * the next to be committed. Without a reason, the row keeps its own as long as it keeps its state.
 */
int mta_item_rewrite(struct mta *mta, struct mta_item *item, enum store_item_state state,
                     const char *reason, struct store_txn **txn);

/* ---- the work (work.c) ----------------------------------------------------------------------- */

/* Recipients that go to the same queue. */
struct mta_group {
    struct mta_queue *queue;
    uint32_t *recipients;
    uint32_t count;
    uint32_t room;
    bool claimed; /* their transfer has a claim */
};

struct mta_item_decision;
struct mta_redirectors;
struct mta_refusal;
struct mta_redirected;

struct mta_work {
    struct mta *mta;
    struct arena memory;
    struct arena *arena; /* &memory; a report uses its subject's */
    struct store_txn *txn;

    /* the object */
    int64_t object_id;
    bool object_exists; /* in the store, from before */
    enum store_kind kind;
    const char *source; /* DN of the connector it came from, "": submitted or made here */
    bool from_other_md;
    int64_t arrival_ms;
    struct slice stored; /* the envelope's octets */
    bool owns_stored;    /* they are in its arena */
    struct mts_apdu apdu;
    struct mta_envelope *shared; /* of a queued object: owns the octets, and perhaps both */
    uint64_t content_len;
    struct content_buffer *chunks; /* borrowed: all but the last of a new content, or NULL */
    uint8_t digest[MTA_DIGEST];    /* of the APDU and its source */

    /* the item that is being processed, if there is one */
    struct mta_item *replaced;
    struct mta_rows *rows; /* keep it at hand; NULL: it was not loaded */
    struct mta_recipients recipients;
    bool has_arrived;                        /* at the next hop, which has never confirmed it */
    bool is_returned_by_operator;            /* an operator returns it */
    struct mta_item_decision *item_decision; /* see mta_item_decide(); or NULL */
    bool (*step)(struct mta_work *work);     /* likewise */

    /* the results */
    struct mts_outcome *outcomes;
    size_t outcome_count;
    size_t outcome_room;
    size_t reported;                   /* outcomes that have had their report */
    uint32_t decided;                  /* recipients so far, see mta_decide() */
    const struct mta_refusal *refusal; /* of all recipients, see mta_decide() */
    const bool *excused;               /* by recipient: from a loop in the trace; or NULL */
    struct mta_redirected *redirected; /* the task that takes more of them, or NULL */
    struct mta_group *groups;
    size_t group_count;
    size_t group_room;                 /* a power of two */
    struct mta_group **group_by_queue; /* a hash table of twice as many places */
    unsigned deliveries;
    struct mta_history next_history; /* of new items in other queues */
    struct list items;               /* new ones, which enter their queues when durable */
    bool is_retained;                /* in quarantine or as a dead letter, for an operator */
    int error;                       /* the first one; then the work must not be committed */

    /* derived objects (derive.h) */
    struct mta_work *root;         /* owns the transaction; may be this work */
    struct mta_decision *decision; /* of the root; NULL: nothing is asked of the store */
    struct mta_counters *counters; /* of the root: those of its decision, or else the MTA's */
    struct list tasks;
    unsigned lists_passed;    /* by a report, in this transaction */
    size_t derived_octets;    /* of the root: all envelopes of further messages */
    uint32_t listed;          /* recipients that its lists know of, see expand.c */
    struct ber_list exempted; /* dl-exempted-recipients that they do not know of yet */

    const struct mta_redirectors *redirectors; /* of a further message, see restrict.h; or NULL */

    /* copies that are accepted again (resend.c) */
    const bool *resent_for; /* by recipient; NULL: for all, or no resend */

    /* caches: made when first needed */
    char *mts_id;
    const char *originator;
    const char **names;        /* of recipients */
    uint8_t lists[MTA_DIGEST]; /* see mta_claim_lists() */
    bool has_lists;
    struct ber_list expansions; /* see mta_work_expansions() */
    bool has_expansions;
    struct mta_choices choices;    /* of routes, for one portion of recipients */
    struct mts_envelope *abridged; /* see mta_work_abridged() */
    uint8_t identity[MTA_DIGEST];  /* see mta_claim_identity() */
    bool has_identity;
    uint8_t timeless[MTA_DIGEST]; /* the same without the submission time */
    bool has_timeless;
    const char *trace_start; /* see redirect.c; NULL: there is none */
    bool has_trace_start;
    const char *way_back; /* see mta_current_source(); NULL: not asked for yet */
};

struct mta_work *mta_work_new(struct mta *mta, int64_t object_id);
void mta_work_free(struct mta_work **work);
/* What the decision upon the work knows of the store. */
struct mta_lookups *mta_work_lookups(const struct mta_work *work);
/* Frees items that are in no queue. */
void mta_item_free(struct mta_item *item);
void mta_free_items(struct list *items);
/* Loads the object of an item that is at hand (row_cache.h), to process the item again. */
int mta_work_load(struct mta *mta, struct mta_item *item, struct mta_work **out);

/* Decodes work->stored. X4_OK; X4_ELIMIT: larger than LIMIT_ENVELOPE_ARENA; or the decoder's error,
 * explained in *err. */
int mta_work_decode(struct mta_work *work, struct ber_error *err);
/* Reads what is readable in an envelope that cannot be decoded. Is it enough for a report? */
bool mta_work_salvage(struct mta_work *work);
/* Sets work->mts_id from the decoded envelope. X4_OK, X4_ENOMEM, X4_ELIMIT. */
int mta_work_set_mts_id(struct mta_work *work);

/* The envelope of a message or probe. */
const struct mts_envelope *mta_work_envelope(const struct mta_work *work);
/* The same for what is asked again for each recipient, where a search among thousands of extensions
 * would multiply the cost. It lacks those that no decision reads, so it is never copied or sent. */
const struct mts_envelope *mta_work_abridged(struct mta_work *work);
/* Length of a message's content, or the length that a probe states (R5.2). */
uint64_t mta_work_length(const struct mta_work *work);
/* X.411 priority; reports travel as urgent. */
int mta_work_priority(const struct mta_work *work);
/* The originally-specified-recipient-number. People know recipients by it, because copies leave
 * recipients out. */
int64_t mta_work_recipient_number(const struct mta_work *work, uint32_t recipient);
/* Are we responsible for this recipient? */
bool mta_work_is_responsible(const struct mta_work *work, uint32_t recipient);

/* The recipient (of a report: 0) goes to this queue. */
void mta_enqueue_recipient(struct mta_work *work, const struct mta_route *route,
                           uint32_t recipient);
/* The recipient stays in the queue of the item being processed. */
void mta_enqueue_staying(struct mta_work *work, uint32_t recipient);
void mta_report_add_outcome(struct mta_work *work, const struct mts_outcome *outcome);
/* Records a failure that is certain and new. */
void mta_fail_finally(struct mta_work *work, const struct mts_outcome *failure);
/* The recipient fails. That is reported, unless it was before, or it has an alternate. */
void mta_fail_recipient(struct mta_work *work, uint32_t recipient, int64_t reason,
                        int64_t diagnostic, const char *text);

/* Writes the object; before anything refers to it. */
void mta_work_put_object(struct mta_work *work, struct slice inline_content);
/* Makes one new item; one that stays in its queue keeps its attempts. NULL: out of memory. */
struct mta_item *mta_enqueue_item(struct mta_work *work, struct mta_queue *queue,
                                  struct slice recipients);
/* Writes an item as it is now. */
void mta_enqueue_put_item(struct mta_work *work, const struct mta_item *item,
                          struct slice recipients, const char *reason);
/* Does an item or a delivery refer to the object? Those of derived objects do not. */
bool mta_work_is_needed(const struct mta_work *work);
/* Makes the items of all groups. */
void mta_enqueue_groups(struct mta_work *work);
/* Replaces the item by one with the same recipients, and the history as it is now. */
void mta_enqueue_again(struct mta_work *w);

/* ---- commit (pending.c) ---------------------------------------------------------------------- */

/* A work whose transaction waits for the disk. */
struct mta_pending {
    struct list link;
    struct mta *mta;
    struct list items;
    struct mta_item *replaced;
    int64_t received;              /* object whose content is in the store already; 0: none */
    struct mta_partial *partial;   /* its reception, if that could have been resumed */
    struct mta_decision *decision; /* is revised if the commit objects; or NULL */
    struct mta_ticket ticket;
    int result; /* X4_OK, or an error found before the commit */
    mta_done_fn *done;
    void *ctx;
};
/* Commits the transaction. When it is durable, the new items enter their queues and done is called.
 * Consumes *work, and pending (calloc), which must have done and ctx. */
void mta_work_commit_as(struct mta_work **work, struct mta_pending *pending);
/* The same, but leaves the work, without its transaction and new items. */
void mta_work_commit(struct mta_work *work, struct mta_pending *pending);
void mta_pending_committed(void *pending, int result);
/* Ends a pending work with an error. Its callback comes later, never from inside. */
void mta_pending_fail(struct mta_pending *pending, int error);
/* Deletes the content of a reception that failed. */
void mta_drop_chunks(struct mta *mta, int64_t object_id);

/* ---- the work on an item (conclude.c) -------------------------------------------------------- */

/* One round of a decision upon an item. It may leave the rest to work->step, which is called until
 * it returns true. False: the item is to stay as it is; that must not rest on a digest being
 * absent, since no commit checks it. */
typedef bool mta_decide_fn(struct mta_work *work, const void *order);
/* Runs the first round on a work that has changed nothing yet. The order is copied for further
 * rounds, so what it points to must live as long as the work. False: the item stays, and the work
 * is as it was. Otherwise conclude it. */
bool mta_item_decide(struct mta_work *work, mta_decide_fn *decide, const void *order, size_t size);
/* For an order: a copy in the work's arena. text may be NULL. */
const char *mta_work_copy_text(struct mta_work *work, const char *text);
/* Does the tasks and reports, and commits. The item is deleted with that, or tried again later if
 * it fails. done gets the outcome of the last round; X4_EEXIST: the item has stayed after all. If
 * an error is returned, done will not be called. */
int mta_item_commit(struct mta_work **work, struct mta_done done);
/* A delivery does not read the content, and yet reports success. So an item is checked before it is
 * decided upon again. False: this round is over. What is damaged will be held. */
bool mta_item_check_content(struct mta_work *work);
void mta_item_decision_free(struct mta_item_decision **item_decision);

/* ---- decisions (decide.c) -------------------------------------------------------------------- */

/* Processes an object that has just been accepted (R2.1): the next portion of its recipients.
 * False: call it again, after other work. */
bool mta_decide(struct mta_work *work);
/* Delivers or routes one recipient of a message or probe. */
void mta_decide_recipient(struct mta_work *work, uint32_t recipient);
/* Delivers or routes a report. False: neither is possible, and it is a dead letter. */
bool mta_decide_report(struct mta_work *work);
/* Makes a report a dead letter. looped: because of a loop. */
void mta_report_drop(struct mta_work *work, const char *why, bool looped);
/* The recipient, or the report, is in a loop that mta_loop_is_found() has found. */
void mta_fail_loop(struct mta_work *work, uint32_t recipient);

/* ---- rerouting (reroute.c) ------------------------------------------------------------------- */

/* All recipients of the item fail. user: the operator who has ordered it, or NULL. */
void mta_return_recipients(struct mta_work *work, const struct mta_failed *why, const char *user);
/* Recipients with cannot[i] can never use this connector: they get another route, or fail with this
 * error. The others stay. */
void mta_reroute_rejected(struct mta_work *work, const bool *cannot,
                          const struct mta_failed *failed);

/* ---- reports (report.c) and dead letters (dead_letter.c) ------------------------------------- */

/* Does the tasks (derive.h), then makes and routes the reports that the outcomes require. */
void mta_report_all(struct mta_work *work);
/* The next portion only. True: that was the last. */
bool mta_report_some(struct mta_work *work);
/* Delivers the object to the dead-letter mailbox, if the server has one. recipient: whose it was;
 * detail: why it is dead. */
void mta_dead_letter(struct mta_work *work, uint32_t recipient, const char *detail);

/* ---- duplicates (dedup.c) -------------------------------------------------------------------- */

/* May the recipient be delivered to? Not when it was before. */
bool mta_dedup_may_deliver(struct mta_work *work, uint32_t recipient);
void mta_dedup_note_delivered(struct mta_work *work, uint32_t recipient);
/* Has the mailbox or list with this DN got the message already, under any number? */
bool mta_dedup_has_copy(struct mta_work *work, uint32_t recipient, const char *dn);
void mta_dedup_note_copy(struct mta_work *work, uint32_t recipient, const char *dn, bool is_list);
/* It gets no second copy. True: the originator has named it, and is owed a result all the same. */
bool mta_dedup_spare_copy(struct mta_work *work, uint32_t recipient, const char *dn);
/* May the recipient be reported as failed? Claims it. looped: because of a loop. */
bool mta_dedup_may_give_up(struct mta_work *work, uint32_t recipient, bool looped);
/* Has a report shown that an item in doubt has arrived at the next hop? Also true while a report is
 * being stored that may show it; the work then fails with X4_EBUSY. */
bool mta_dedup_has_arrived(struct mta_work *work);
/* Removes results from a report that its originator has already. False: nothing is left. */
bool mta_dedup_filter_report(struct mta_work *work);

/* ---- loops without a trace (loops.c) --------------------------------------------------------- */

/* Has this recipient of the object, or the report, taken this route before, and nothing in the
 * trace shows it? */
bool mta_loop_is_found(struct mta_work *work, uint32_t recipient, const struct mta_route *route);
/* Claims the transfer of a recipient to a next hop that hides the trace. */
void mta_loop_claim_passage(struct mta_work *work, uint32_t recipient,
                            const struct mta_queue *queue);
