/* SPDX-License-Identifier: Apache-2.0 */
/* Non-blocking store lookups for the decision about a message. A lookup returns immediately, with
 * previously fetched data or else with the assumption that the store has nothing. Lookups cover
 * digests, mailbox quotas, notes, tracking records and content integrity. The digests that the
 * decision writes are also collected here, and added to its transaction.
 *
 * The commit can verify two kinds of assumption, and an ordinary message needs no others: that a
 * digest is absent, and that a mailbox is below its quota. Any other assumption leaves the lookups
 * incomplete. In that case, or if the commit disproves an assumption, everything that was looked up
 * is fetched, and the caller repeats the decision. */
#pragma once

#include "mta/core/core.h"
#include "mta/core/digest.h"
#include "mts/report.h"
#include "store/totals.h"

struct mta_fact_lookup;

struct mta_lookups {
    struct mta *mta;
    int error;                  /* X4_ENOMEM: a lookup was lost, so no result may be used */
    bool found_new;             /* the last fetch has found something that was not known before */
    bool ignores_default_quota; /* set by a decision about a distress message */
    bool ignores_quotas;        /* set where there is no store to ask */

    /* The rest is private. */
    struct buf digests; /* struct mta_digest_lookup */
    uint32_t *index;    /* hash table of 1-based indexes into `digests` */
    size_t index_size;  /* a power of two */
    struct arena arena;
    struct arena *note_arena;      /* holds the notes that are found */
    struct mta_fact_lookup *facts; /* all lookups other than digests, as a list */
    void *fact_tree;               /* the same lookups, as a search tree */
    int64_t revision;              /* configuration revision when the last fetch began */
    struct {
        int64_t object_id; /* 0 if no content check was requested */
        uint64_t len, checked;
        int error;
        uint8_t *beginning; /* room for one chunk; NULL unless it was looked up */
        size_t beginning_len;
    } content;
    struct list link; /* in the list of lookups waiting for a fetch */
    unsigned silences;
    mta_done_fn *done;
    void *ctx;
};

void mta_lookups_init(struct mta_lookups *lookups, struct mta *mta);
void mta_lookups_free(struct mta_lookups *lookups);
/* Starts a round of the decision. Discards the assumptions and writes of the previous round, but
 * keeps fetched data. */
void mta_lookups_begin(struct mta_lookups *lookups);
/* Returns true if the decision made an assumption that the commit cannot verify. */
bool mta_lookups_are_incomplete(const struct mta_lookups *lookups);
/* Fetches everything that was looked up, together with the lookups of other waiting decisions. The
 * caller must leave the struct alone until done() is called, which never happens within this call.
 * The result is X4_EBUSY if the store has not answered for half a minute. X4_ESTATE means that the
 * MTA is being freed, and then done() may only free memory. */
void mta_lookups_fetch(struct mta_lookups *lookups, mta_done_fn *done, void *ctx);

/* A reader thread can look up notes with the same functions, and reads them itself:
 *
 *     mta_lookups_init_reader(&lookups, arena);
 *     do
 *         ... mta_lookup_note(&lookups, range) ...
 *     while (mta_lookups_read_notes(&lookups, reader));
 *
 * Each pass of the loop but the last takes one round trip. An error ends the loop, and is left in
 * lookups.error. The notes are in the arena, and so outlive mta_lookups_free(). */
void mta_lookups_init_reader(struct mta_lookups *lookups, struct arena *arena);
bool mta_lookups_read_notes(struct mta_lookups *lookups, struct store *reader);

/* ---- digests --------------------------------------------------------------------------------- */

/* Returns true if the digest is known to be in the store. If this returns false but the digest
 * exists at commit time, the commit fails with X4_EEXIST. */
bool mta_lookup_digest(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST]);
/* Like mta_lookup_digest(), for a digest that several transactions may write at once. After it has
 * been fetched, the commit does not check it again. */
bool mta_lookup_mark(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST]);

enum mta_digest_use {
    MTA_DIGEST_UNUSED,
    MTA_DIGEST_NOTED,   /* only for this decision: nothing is stored */
    MTA_DIGEST_PUT,     /* stored, whether it exists or not */
    MTA_DIGEST_CLAIMED, /* stored; the commit fails if it exists */
};
/* Returns true if this decision has already noted, put or claimed the digest. */
bool mta_lookups_is_used(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST]);
/* Notes, puts or claims a digest, which the store keeps until that time. Returns false, and changes
 * nothing, if this decision has used the digest before. */
bool mta_lookups_use(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST],
                     enum mta_digest_use use, int64_t until_ms);
/* Undoes all uses, so that the decision writes no digest after all. */
void mta_lookups_forget_uses(struct mta_lookups *lookups);
/* Adds the decision's digests to the transaction, with a check that the digests assumed to be
 * absent really are absent. */
void mta_lookups_write(struct mta_lookups *lookups, struct store_txn *txn);

/* ---- other facts ----------------------------------------------------------------------------- */

/* Returns true if the mailbox has reached its quota, including the entries that this decision
 * adds. */
bool mta_lookup_is_full(struct mta_lookups *lookups, const char *mailbox, struct store_quota quota);
/* Counts an entry that the decision adds, and returns the quota that the commit must check for it,
 * so that the totals need not be fetched. If is_limited, that is the quota that this round has
 * passed to mta_lookup_is_full(). */
struct store_quota mta_lookups_add_entry(struct mta_lookups *lookups, const char *mailbox,
                                         bool is_limited, uint64_t len);
/* Returns the JSON of the first note in a range, or an absent slice if there is none. The range
 * must have both a first and a last key. */
struct slice mta_lookup_note(struct mta_lookups *lookups, const struct store_note_range *range);
/* The time of the first tracking record of a message; MTS_NO_TIME: there is none. */
int64_t mta_lookup_first_track(struct mta_lookups *lookups, struct slice mts_id);
/* The JSON detail of the tracking record of a message's first arrival, or an absent slice. */
struct slice mta_lookup_arrival(struct mta_lookups *lookups, struct slice mts_id);
/* Like store_check_content(), for one object only. X4_EAGAIN: it has not been fetched yet. */
int mta_lookup_check_content(struct mta_lookups *lookups, int64_t object_id, uint64_t len);
/* Returns the first chunk of the checked content, which is empty until the check has passed. Call
 * this before mta_lookup_check_content(), because the first call restarts the check. */
struct slice mta_lookup_content_beginning(struct mta_lookups *lookups);

/* ---- for the MTA as a whole (lookups_fetch.c) ------------------------------------------------ */

struct mta_lookup_lanes;
struct mta_lookup_lanes *mta_lookup_lanes_new(struct mta *mta); /* NULL: out of memory */
/* Called at shutdown. Makes one final, immediate attempt for the decisions that are waiting for an
 * unresponsive store. */
void mta_lookup_lanes_hurry(struct mta_lookup_lanes *fetches);
void mta_lookup_lanes_free(struct mta_lookup_lanes **fetches);
