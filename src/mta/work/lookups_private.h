/* SPDX-License-Identifier: Apache-2.0 */
/* What answers.c, which collects questions, shares with answers_fetch.c, which has them answered.
 */
#pragma once

#include "mta/work/lookups.h"

enum mta_presence { MTA_UNFETCHED, MTA_ABSENT, MTA_STORED };

struct mta_digest_asked {
    uint8_t key[MTA_DIGEST];
    uint8_t presence; /* enum mta_presence */
    bool is_wanted;   /* by the next fetch */
    /* of the decision under way: */
    bool is_relied_on; /* as absent */
    uint8_t use;       /* enum mta_digest_use */
    int64_t until_ms;
};

enum mta_fact_kind { MTA_ASKED_COUNT, MTA_ASKED_NOTE, MTA_ASKED_TRACK };

struct mta_fact_asked {
    struct slice key; /* a mailbox, the text of a range of notes, or an MTS identifier */
    enum mta_fact_kind kind;
    struct mta_fact_asked *next;
    bool is_fetched;
    bool is_guessed; /* by the decision under way, and its commit would not check that */
    union {
        struct {
            int64_t quota, stored;
            int64_t added; /* by the decision under way */
        } count;
        struct {
            struct store_note_range range;
            struct slice json;
        } note;
        int64_t track_ms;
    } u;
};

static inline size_t mta_digests_asked(const struct mta_answers *answers)
{
    return answers->digests.len / sizeof(struct mta_digest_asked);
}

static inline struct mta_digest_asked *mta_digest_asked(const struct mta_answers *answers, size_t n)
{
    return (struct mta_digest_asked *)(void *)answers->digests.p + n;
}

static inline bool mta_content_is_unchecked(const struct mta_answers *answers)
{
    return answers->content.checked < answers->content.len && !answers->content.error;
}
