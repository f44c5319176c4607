/* SPDX-License-Identifier: Apache-2.0 */
/* The stored form of an item: which recipients of the object it stands for, and what has happened
 * to them so far. The functions encode and decode that record, restore an item in memory from it,
 * and rewrite the row of an item that has changed. */
#pragma once

#include "mta/queue/queue.h"
#include "mts/envelope.h"
#include "store/txn.h"

/* To find loops that the trace does not show, the store may record (claim) that an item was sent to
 * its next hop; see routing/hidden_loops.c. Has that been done? */
enum mta_passage {
    MTA_PASSAGE_OPEN,    /* no */
    MTA_PASSAGE_CLAIMED, /* yes */
    MTA_PASSAGE_ANEW,    /* no, and a claim that is found may be the object's own */
};

/* How the next hop has treated the item so far. These are copies of the members of struct mta_item
 * with the same names, stored so that the counts survive a restart. */
struct mta_setbacks {
    struct slice raw;
    int64_t refusals, early_retries, breaks;
};

/* What has happened to the recipients of an item so far. It is stored with the item, because a copy
 * that is sent a second time must have the same octets: the peer recognizes duplicates by them. */
struct mta_history {
    struct slice raw;
    struct ber_optint released_ms; /* when an operator released the deferred object */
    int64_t reroutes;
    int64_t passage;        /* enum mta_passage */
    struct mts_gdi *domain; /* of the next hop that failed last; NULL: none */
    struct slice mta;       /* its name */
    struct slice checksum;  /* of the content, see mta_digest_content(); absent: none */
    int64_t resend_count;   /* how often the object was sent again and accepted, see resend.c */
    /* of an object that is sent again, if the next hop may have the first copy; else 0 */
    int64_t first_arrival_ms;
    struct slice apdu;     /* in quarantine: digest of the APDU */
    int64_t form;          /* of the copy that the next hop may have, see mta_peer_form() */
    int64_t rules;         /* by which the content is converted, see rules.h */
    int64_t traits;        /* of the next hop, by which copies are made; see mta_profile_traits() */
    bool composed;         /* by a user agent of this MTA */
    bool is_distress;      /* an ATS message with the priority SS */
    bool answers_distress; /* It travels as distress does, but its arrival is no alarm. */
    bool is_courtesy_copy; /* for the deputy of a mailbox that has kept the message */
    int64_t borrowed;      /* as in struct mta_senders */
    struct ber_optint rank; /* enum mta_rank that an operator has given it */
    int64_t entered_ms;     /* when it came to its queue from another; 0: it has been in no other */
    /* failed opens up to this time are already in its attempts, or do not count; 0: none */
    int64_t recounted_ms;
    struct mta_setbacks *setbacks; /* NULL: none */
    struct slice seal;             /* checksum of the stored form; older versions write none */
};

struct mta_recipients {
    uint32_t *index; /* in the envelope, ascending; a report has none */
    size_t count;
    struct mta_history history;
};

/* Decodes the stored form. The result points into the octets. X4_ENOMEM, X4_EDAMAGED, or an error
 * of ber_decode(). */
int mta_recipients_read(struct slice octets, struct arena *arena, struct mta_recipients *out);
/* Encodes it. The result is absent if memory is short. */
struct slice mta_recipients_write(struct arena *arena, const struct mta_recipients *recipients);
/* Restores the form, rank and setbacks of an item that is being loaded. Returns the time from which
 * failed opens count for it. */
int64_t mta_recipients_restore(struct slice octets, struct mta_item *item);
/* Number of recipients of a stored item; 0: a report. */
size_t mta_recipients_count(struct slice recipients);
/* Index of the n-th of them in the envelope; SIZE_MAX for the one after the last. */
size_t mta_recipients_at(struct slice recipients, size_t n);

/* Decodes the recipients and the history of a cached item. Rank and setbacks are taken from memory,
 * because the store may not have their latest changes yet. */
int mta_item_read(const struct mta_item *item, struct arena *arena, struct mta_recipients *out);
/* Begins a transaction that writes the item's row as the item is in memory, but with this state.
 * The caller must commit it before any other. If reason is NULL, the row keeps its reason as long
 * as its state does not change. */
int mta_item_rewrite(struct mta *mta, struct mta_item *item, enum store_item_state state,
                     const char *reason, struct store_txn **txn);
