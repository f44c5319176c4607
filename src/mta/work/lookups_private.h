/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of struct mta_lookups, which lookups.c makes and lookups_fetch.c fills from the
 * store. */
#pragma once

#include "mta/work/lookups.h"

enum mta_presence { MTA_UNFETCHED, MTA_ABSENT, MTA_STORED };

struct mta_digest_lookup {
    uint8_t key[MTA_DIGEST];
    uint8_t presence; /* enum mta_presence */
    bool is_wanted;   /* to be read by the next fetch */
    /* State of the current decision. */
    bool is_relied_on; /* the decision assumes that the digest is absent */
    uint8_t use;       /* enum mta_digest_use */
    int64_t until_ms;
};

enum mta_fact_kind { MTA_LOOKUP_TOTAL, MTA_LOOKUP_NOTE, MTA_LOOKUP_TRACK };

struct mta_fact_lookup {
    struct slice key; /* a mailbox, the text of a range of notes, or an MTS identifier */
    enum mta_fact_kind kind;
    struct mta_fact_lookup *next;
    bool is_fetched;
    bool is_guessed; /* assumed by the current decision, and not verified by its commit */
    union {
        struct {
            int64_t entries, octets;             /* in the store */
            int64_t added_entries, added_octets; /* by the current decision */
            struct store_quota quota;
        } total;
        struct {
            struct store_note_range range;
            struct slice json;
        } note;
        struct {
            int64_t first_ms;
            struct slice arrival;
        } track;
    } u;
};

static inline size_t mta_digest_lookups(const struct mta_lookups *lookups)
{
    return lookups->digests.len / sizeof(struct mta_digest_lookup);
}

static inline struct mta_digest_lookup *mta_digest_lookup(const struct mta_lookups *lookups,
                                                          size_t n)
{
    return (struct mta_digest_lookup *)(void *)lookups->digests.p + n;
}

static inline bool mta_lookups_lack_content_check(const struct mta_lookups *lookups)
{
    return lookups->content.checked < lookups->content.len && !lookups->content.error;
}
