/* SPDX-License-Identifier: Apache-2.0 */
/* A claim records an action for one recipient of an object. It is a digest of the action, the
 * recipient and the object, stored as a unique key, so only one of two copies of a message can
 * claim a delivery. These functions build claims, look them up and add them to a decision.
 *
 * An MTS identifier is not enough to identify an object: some systems derive it from the clock and
 * reuse it for two messages within a second, or for a probe and the following message. The digest
 * therefore also covers the content, and the envelope fields that are the same in every copy,
 * whatever its route and P1 version. */
#pragma once

#include "mta/work/work.h"

/* What a claim records. The numbers are part of the stored digests. */
enum mta_fact {
    MTA_FACT_DELIVERED,  /* the message was delivered, or the probe answered */
    MTA_FACT_RETURNED,   /* failed here, and reported if that was requested */
    MTA_FACT_LOOPED,     /* like MTA_FACT_RETURNED, but because of a loop */
    MTA_FACT_DELETED,    /* by an operator */
    MTA_FACT_FORWARDED,  /* sent to a next hop that hides the trace, see hidden_loops.c */
    MTA_FACT_REPORTED,   /* the originator has the result */
    MTA_FACT_REDIRECTED, /* claimed in addition to MTA_FACT_DELIVERED */
    /* These are about a party, which is a mailbox, list or address (config/lists.h), regardless of
       its recipient number and of the lists through which it was reached. */
    MTA_FACT_LISTED,        /* a list has added the party as a recipient */
    MTA_FACT_ABSENT,        /* the party's copy has been redirected to a list */
    MTA_FACT_SERVED,        /* the mailbox or list has the message */
    MTA_FACT_BY_LIST,       /* received through a list; also matches a converted content */
    MTA_FACT_LED_HERE,      /* the redirections that began with this name have ended at this MTA */
    MTA_FACT_DEPUTY_SERVED, /* delivered after a redirection, whatever its history */
    /* Facts about a list whose members forward to it; see list_deputy.c. */
    MTA_FACT_LED_BACK, /* the member's copy has returned to the list, converted or not */
    MTA_FACT_EXEMPTED, /* the originator has exempted the party from the list */
    MTA_FACT_TAKEN,    /* a member's copy has ended at this MTA */
    /* A fact about any list. */
    MTA_FACT_BEGUN, /* the list is expanding the object whose id is in `number` */
    /* Facts about a mailbox that received the message on behalf of another recipient. */
    MTA_FACT_FOR_NAMED,   /* for a recipient addressed by the originator, who kept no copy */
    MTA_FACT_FOR_UNNAMED, /* for a recipient added by a list, or one who kept a copy */
    MTA_FACT_COPIED,      /* a mail rule has copied the message to the address */
    MTA_FACT_ENTERED,     /* only noted: this address has put an entry into its mailbox */
};

/* The kinds of result that an originator gets once each. The numbers are part of the stored
 * digests. */
enum mta_result {
    MTA_RESULT_DELIVERY = MTS_REPORT_DELIVERY,
    MTA_RESULT_FAILURE = MTS_REPORT_NON_DELIVERY,
    MTA_RESULT_HANDOVER, /* delivered to a system that confirms nothing, and may still bounce it */
};

/* Everything that goes into the digest of a claim. The recipient number alone would be ambiguous,
 * because all members of a list have the number of the list. */
struct mta_claim {
    enum mta_fact fact;
    /* identity of a converted copy (hidden_loops.c); NULL: the work's identity */
    const uint8_t *identity;
    int64_t resend_count; /* number of times the object was resent; see resend.c */
    int64_t number;
    const struct or_address *address;
    const struct ber_list *extensions;       /* with the redirection history */
    const struct mts_report_content *result; /* MTA_FACT_REPORTED: the report, or NULL */
    enum mta_result result_type;             /* MTA_FACT_REPORTED */
    const struct or_address *reader;         /* the recipient of the result; see dedup.c */
    const struct or_address *intended;       /* the originally intended recipient, or NULL */
    const char *passage;                     /* MTA_FACT_FORWARDED: the connector */
    bool bare;                               /* leave out the histories, which 1984 P1 drops */
    const char *party; /* key of a struct mta_party; replaces number and address */
    bool converted;    /* MTA_FACT_BY_LIST: the content may not be the original */
};

/* Builds the claim for one recipient. For a report, the report's destination is used as the
 * recipient. */
struct mta_claim mta_claim_for(struct mta_work *work, uint32_t recipient, enum mta_fact fact);
/* Returns true if the claim exists in the store or in this work. */
bool mta_claim_exists(struct mta_work *work, struct mta_claim claim);
/* Returns true if the claim exists in the store. */
bool mta_claim_is_stored(struct mta_work *work, struct mta_claim claim);
/* Returns true if this transaction has added or noted the claim. */
bool mta_claim_is_noted(struct mta_work *work, struct mta_claim claim);
/* Adds the claim. Returns false if it already existed. */
bool mta_claim_add(struct mta_work *work, struct mta_claim claim);
/* Like mta_claim_add(), but only remembers the fact within this decision; nothing is stored. */
bool mta_claim_note(struct mta_work *work, struct mta_claim claim);

/* Adds a claim without checking for it first, so that the commit fails if it exists. Use this when
 * the decision has already relied on the claim being absent. */
void mta_claim_insist(struct mta_work *work, struct mta_claim claim);

/* Claims a digest until until_ms. Returns false if another transaction has already claimed it. */
bool mta_claim_briefly(struct mta_work *work, const uint8_t key[MTA_DIGEST], int64_t until_ms);
/* A digest that identifies the object. It is the same for all copies that show the same submission
 * time. */
const uint8_t *mta_claim_identity(struct mta_work *work);
/* Computes the identity that a message would have if its content had this checksum. */
bool mta_claim_identity_with(struct mta_work *work, struct slice checksum, uint8_t out[MTA_DIGEST]);
/* A digest of the lists that expanded the object, or that the report has passed. */
const uint8_t *mta_claim_lists(struct mta_work *work);
