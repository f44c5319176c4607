/* SPDX-License-Identifier: Apache-2.0 */
/* The stored form of an item: which recipients of the object it stands for, and what has happened
 * to them so far. The functions encode and decode that record, restore an item in memory from it,
 * and rewrite the row of an item that has changed. */
#pragma once

#include "mta/queue/queue.h"
#include "mts/envelope.h"
#include "store/txn.h"

/* Whether the store has a record (claim) that the item was sent to its next hop. These records
 * detect loops that the trace does not show; see loops/hidden_loops.c. */
enum mta_passage {
    MTA_PASSAGE_OPEN,    /* not recorded */
    MTA_PASSAGE_CLAIMED, /* recorded */
    MTA_PASSAGE_ANEW,    /* not recorded, but an existing claim may be from this same object */
};

/* The item's transfer failure counters. These are copies of the members of struct mta_item with the
 * same names, stored so that they survive a restart. */
struct mta_setbacks {
    struct slice raw;
    int64_t refusals, early_retries, breaks;
};

/* What the mail rules need to know about an item's past (decide/mail_rules.c). */
struct mta_rule_history {
    struct slice raw;
    struct slice source;        /* for a derived message: DN of the original's connector */
    struct slice held_by;       /* lasting name of the rule that has held this item */
    struct slice released_from; /* the same for earlier holds, each name between two newlines */
    struct slice redirectors;   /* while held: from mta_redirectors_encode(); may be absent */
    bool is_copy;               /* a rule's copy, or a message derived from one */
};

/* The processing history of an item. It is stored with the item, because a resent copy must have
 * the same octets for the peer to detect the duplicate. */
struct mta_history {
    struct slice raw;
    struct ber_optint released_ms; /* when an operator released the deferred object */
    int64_t reroutes;
    int64_t passage;        /* enum mta_passage */
    struct mts_gdi *domain; /* domain of the last failed next hop, or NULL */
    struct slice mta;       /* MTA name of the last failed next hop */
    struct slice checksum;  /* content checksum (mta_digest_content()); may be absent */
    int64_t resend_count;   /* how often the object was sent again and accepted, see resend.c */
    /* original arrival time of a resent object, if the next hop may have the first copy; otherwise
     * 0 */
    int64_t first_arrival_ms;
    struct slice apdu;      /* in quarantine: digest of the APDU */
    int64_t form;           /* form of the copy that the next hop may have; see mta_peer_form() */
    int64_t rules;          /* content conversion rules; see rules.h */
    int64_t traits;         /* next hop's traits used for the copy; see mta_profile_traits() */
    bool was_in_doubt;      /* a copy may have left unconfirmed, by this or an earlier route */
    bool is_distress;       /* an ATS message with the priority SS */
    bool answers_distress;  /* a distress receipt: handled like distress, but raises no alert */
    bool is_courtesy_copy;  /* a forwarded copy of a message that the mailbox has also kept */
    int64_t folder;         /* see struct mta_item */
    int64_t order_ms;       /* see struct mta_item; 0: the time of arrival */
    int64_t borrowed;       /* spoofed senders; see struct mta_senders */
    struct ber_optint rank; /* enum mta_rank, if set by an operator */
    int64_t entered_ms;     /* when the item was moved to this queue; 0 if never moved */
    /* connection failures up to this time are already counted as attempts, or are ignored; 0:
     * none */
    int64_t recounted_ms;
    struct mta_rule_history *mail_rules; /* NULL: none */
    struct mta_setbacks *setbacks;       /* NULL: none */
    struct slice seal; /* checksum of the stored form; older versions write none */
};

struct mta_recipients {
    uint32_t *index; /* ascending indexes into the envelope; empty for a report */
    size_t count;
    struct mta_history history;
};

/* Decodes the stored form. The result points into the octets. X4_ENOMEM, X4_EDAMAGED, or an error
 * of ber_decode(). */
int mta_recipients_read(struct slice octets, struct arena *arena, struct mta_recipients *out);
/* Encodes the stored form. The result is absent if out of memory. */
struct slice mta_recipients_write(struct arena *arena, const struct mta_recipients *recipients);
/* Restores the form, rank and failure counters of an item being loaded. Returns the time from which
 * failed connection attempts count for the item. */
int64_t mta_recipients_restore(struct slice octets, struct mta_item *item);
/* Number of recipients of a stored item; 0: a report. */
size_t mta_recipients_count(struct slice recipients);
/* Returns the envelope index of the item's n-th recipient, or SIZE_MAX past the end. */
size_t mta_recipients_at(struct slice recipients, size_t n);

/* Decodes the recipients and history of a cached item. The rank and failure counters are taken from
 * memory, because the stored values may be out of date. */
int mta_item_read(const struct mta_item *item, struct arena *arena, struct mta_recipients *out);
/* Begins a transaction that writes the in-memory item to its row, with this state. The caller must
 * commit this transaction before any other. If `reason` is NULL, the stored reason is kept unless
 * the state changes. */
int mta_item_rewrite(struct mta *mta, struct mta_item *item, enum store_item_state state,
                     const char *reason, struct store_txn **txn);
