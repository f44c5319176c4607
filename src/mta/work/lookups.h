/* SPDX-License-Identifier: Apache-2.0 */
/* What a decision knows of the store. The event loop does not read, so a question is answered at
 * once: with what has been fetched before, or else as if the store were empty.
 *
 * The commit can check two kinds of such guesses, which are all that an ordinary message makes:
 * that a digest is absent, and that a mailbox has room. Any other guess leaves the answers
 * incomplete. In that case, or if the commit objects, all that was asked is fetched, and the asker
 * begins again. */
#pragma once

#include "mta/core/core.h"
#include "mta/core/digest.h"
#include "mts/report.h"

struct mta_fact_lookup;

struct mta_lookups {
    struct mta *mta;
    int error;      /* X4_ENOMEM: a question was lost, so nothing may be based on the answers */
    bool found_new; /* the last fetch has found something that was not known before */

    /* The rest is private. */
    struct buf digests; /* struct mta_digest_lookup */
    uint32_t *index;    /* a hash table of their numbers, from 1 */
    size_t index_room;  /* a power of two */
    struct arena arena;
    struct arena *note_arena;      /* holds the notes that are found */
    struct mta_fact_lookup *facts; /* all other questions: as a list, */
    void *fact_tree;               /* and by their keys */
    int64_t revision;              /* of the directory, when their last fetch began */
    struct {
        int64_t object_id; /* 0: none was asked about */
        uint64_t len, checked;
        int error;
    } content;
    struct list link; /* among those that wait for a fetch */
    unsigned silences;
    mta_done_fn *done;
    void *ctx;
};

void mta_lookups_init(struct mta_lookups *lookups, struct mta *mta);
void mta_lookups_free(struct mta_lookups *lookups);
/* Forgets what the last decision has asked and written, but not what was fetched. */
void mta_lookups_begin(struct mta_lookups *lookups);
/* Was there a guess that no commit can check? */
bool mta_lookups_are_incomplete(const struct mta_lookups *lookups);
/* Fetches the answers to all questions, together with those of others who wait. The answers must be
 * left alone until done() is called, which is never from within. X4_EBUSY: the store has not
 * answered for half a minute. X4_ESTATE: the MTA is being freed, and done() may only free. */
void mta_lookups_fetch(struct mta_lookups *lookups, mta_done_fn *done, void *ctx);

/* A reading thread can look up notes with the same functions, and reads them itself:
 *
 *     mta_lookups_init_reader(&lookups, arena);
 *     do
 *         ... mta_lookup_note(&lookups, range) ...
 *     while (mta_lookups_read_notes(&lookups, reader));
 *
 * Each pass of the loop but the last takes one round trip. An error ends the loop, and is left in
 * lookups.error. The notes lie in the arena, and so outlive mta_lookups_free(). */
void mta_lookups_init_reader(struct mta_lookups *lookups, struct arena *arena);
bool mta_lookups_read_notes(struct mta_lookups *lookups, struct store *reader);

/* ---- digests --------------------------------------------------------------------------------- */

/* Has the store got it? If not, the commit will object if it has by then. */
bool mta_lookup_digest(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST]);
/* The same for one that many may write at once: once it has been fetched, that answer stands. */
bool mta_lookup_mark(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST]);

enum mta_digest_use {
    MTA_DIGEST_UNUSED,
    MTA_DIGEST_NOTED, /* only for this decision: nothing is stored */
    MTA_DIGEST_PUT,
    MTA_DIGEST_CLAIMED,
};
/* Has this decision used it? */
bool mta_lookups_is_used(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST]);
/* False: it has been used before, and that use stands. */
bool mta_lookups_use(struct mta_lookups *lookups, const uint8_t digest[MTA_DIGEST],
                     enum mta_digest_use use, int64_t until_ms);
/* The decision writes none of them after all. */
void mta_lookups_forget_uses(struct mta_lookups *lookups);
/* Adds the digests that are written, and the check of those that were taken for absent. */
void mta_lookups_write(struct mta_lookups *lookups, struct store_txn *txn);

/* ---- other facts ----------------------------------------------------------------------------- */

/* Has the mailbox so many entries, with those that this decision adds? */
bool mta_lookup_is_full(struct mta_lookups *lookups, const char *mailbox, int64_t quota);
/* The decision adds an entry. is_limited: the commit checks the quota for it. */
void mta_lookups_add_entry(struct mta_lookups *lookups, const char *mailbox, bool is_limited);
/* The JSON of the first note in a range that has both its keys. Absent: there is none. */
struct slice mta_lookup_note(struct mta_lookups *lookups, const struct store_note_range *range);
/* The time of the first tracking record of a message; MTS_NO_TIME: there is none. */
int64_t mta_lookup_first_track(struct mta_lookups *lookups, struct slice mts_id);
/* As store_check_content(), for one object only. X4_EAGAIN: it has not been fetched yet. */
int mta_lookup_check_content(struct mta_lookups *lookups, int64_t object_id, uint64_t len);

/* ---- for the MTA as a whole (answers_fetch.c) ------------------------------------------------ */

struct mta_lookup_lanes;
struct mta_lookup_lanes *mta_lookup_lanes_new(struct mta *mta); /* NULL: out of memory */
/* The MTA stops: those who wait for a silent store get their last attempt. */
void mta_lookup_lanes_hurry(struct mta_lookup_lanes *fetches);
void mta_lookup_lanes_free(struct mta_lookup_lanes **fetches);
