/* SPDX-License-Identifier: Apache-2.0 */
/* What a decision knows of the store. The event loop does not read, so a question is answered at
 * once: with what has been fetched before, or else as if the store were empty.
 *
 * The commit can check two kinds of such guesses, which are all that an ordinary message makes:
 * that a digest is absent, and that a mailbox has room. Any other guess leaves the answers
 * incomplete. In that case, or if the commit objects, all that was asked is fetched, and the asker
 * begins again. */
#pragma once

#include "mta/core/digest.h"
#include "mta/mta.h"

struct mta_fact_asked;

struct mta_answers {
    struct mta *mta;
    int error;     /* X4_ENOMEM: a question was lost, so nothing may be based on the answers */
    bool has_news; /* the last fetch has found something that was not known before */

    /* The rest is private. */
    struct buf digests; /* struct mta_digest_asked */
    uint32_t *index;    /* a hash table of their numbers, from 1 */
    size_t index_room;  /* a power of two */
    struct arena arena;
    struct mta_fact_asked *facts; /* all other questions: as a list, */
    void *fact_tree;              /* and by their keys */
    int64_t revision;             /* of the directory, when their last fetch began */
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

void mta_answers_init(struct mta_answers *answers, struct mta *mta);
void mta_answers_free(struct mta_answers *answers);
/* Forgets what the last decision has asked and written, but not what was fetched. */
void mta_answers_begin(struct mta_answers *answers);
/* Was there a guess that no commit can check? */
bool mta_answers_are_incomplete(const struct mta_answers *answers);
/* Fetches the answers to all questions, together with those of others who wait. The answers must be
 * left alone until done() is called, which is never from within. X4_EBUSY: the store has not
 * answered for half a minute. X4_ESTATE: the MTA is being freed, and done() may only free. */
void mta_answers_fetch(struct mta_answers *answers, mta_done_fn *done, void *ctx);

/* ---- digests --------------------------------------------------------------------------------- */

/* Has the store got it? If not, the commit will object if it has by then. */
bool mta_answers_has_digest(struct mta_answers *answers, const uint8_t digest[MTA_DIGEST]);
/* The same for one that many may write at once: once it has been fetched, that answer stands. */
bool mta_answers_has_mark(struct mta_answers *answers, const uint8_t digest[MTA_DIGEST]);

enum mta_digest_use {
    MTA_DIGEST_UNUSED,
    MTA_DIGEST_NOTED, /* only for this decision: nothing is stored */
    MTA_DIGEST_PUT,
    MTA_DIGEST_CLAIMED,
};
/* Has this decision used it? */
bool mta_answers_is_used(struct mta_answers *answers, const uint8_t digest[MTA_DIGEST]);
/* False: it has been used before, and that use stands. */
bool mta_answers_use(struct mta_answers *answers, const uint8_t digest[MTA_DIGEST],
                     enum mta_digest_use use, int64_t until_ms);
/* The decision writes none of them after all. */
void mta_answers_forget_uses(struct mta_answers *answers);
/* Adds the digests that are written, and the check of those that were taken for absent. */
void mta_answers_write(struct mta_answers *answers, struct store_txn *txn);

/* ---- other facts ----------------------------------------------------------------------------- */

/* Has the mailbox so many entries, with those that this decision adds? */
bool mta_answers_is_full(struct mta_answers *answers, const char *mailbox, int64_t quota);
/* The decision adds an entry. is_limited: the commit checks the quota for it. */
void mta_answers_add_entry(struct mta_answers *answers, const char *mailbox, bool is_limited);
/* The JSON of the first note in a range that has both its keys. Absent: there is none. */
struct slice mta_answers_note(struct mta_answers *answers, const struct store_note_range *range);
/* The time of the first tracking record of a message; MTS_NO_TIME: there is none. */
int64_t mta_answers_first_track(struct mta_answers *answers, struct slice mts_id);
/* As store_check_content(), for one object only. X4_EAGAIN: it has not been fetched yet. */
int mta_answers_check_content(struct mta_answers *answers, int64_t object_id, uint64_t len);

/* ---- for the MTA as a whole (answers_fetch.c) ------------------------------------------------ */

struct mta_fetches;
struct mta_fetches *mta_fetches_new(struct mta *mta); /* NULL: out of memory */
/* The MTA stops: those who wait for a silent store get their last attempt. */
void mta_fetches_hurry(struct mta_fetches *fetches);
void mta_fetches_free(struct mta_fetches **fetches);
