/* SPDX-License-Identifier: Apache-2.0 */
/* A claim records that something has happened to a recipient of an object. It is a digest of both,
 * which a transaction stores and which can be stored only once. So of two copies of a message, only
 * one can claim a delivery. These functions make claims, look them up and add them to a decision.
 *
 * An MTS-identifier is not enough to identify an object: some systems make it from the clock and
 * use it for two messages within a second, or for a probe and the message after it. So the digest
 * covers the content too, and the fields of the envelope that are the same in every copy, whatever
 * route it takes and whichever P1 carries it. */
#pragma once

#include "mta/work/work.h"

/* What a claim records. The numbers are part of the stored digests. */
enum mta_fact {
    MTA_FACT_DELIVERED,  /* or the probe answered */
    MTA_FACT_RETURNED,   /* failed here, and reported if that was requested */
    MTA_FACT_LOOPED,     /* like MTA_FACT_RETURNED, but because of a loop */
    MTA_FACT_DELETED,    /* by an operator */
    MTA_FACT_FORWARDED,  /* sent to a next hop that hides the trace, see hidden_loops.c */
    MTA_FACT_REPORTED,   /* the originator has the result */
    MTA_FACT_REDIRECTED, /* besides MTA_FACT_DELIVERED */
    /* These are about a party, which is a mailbox, list or address (config/lists.h), regardless of
       its recipient number and of the lists through which it was reached. */
    MTA_FACT_LISTED,        /* a list has made it a recipient */
    MTA_FACT_ABSENT,        /* its copy has been redirected to a list */
    MTA_FACT_SERVED,        /* the mailbox or list has the message */
    MTA_FACT_BY_LIST,       /* served by way of a list; holds for any form of the content */
    MTA_FACT_LED_HERE,      /* the redirections that began with this name have ended at this MTA */
    MTA_FACT_DEPUTY_SERVED, /* delivered after a redirection, whatever its history */
    /* These are about a list that is the deputy of its own members, see list_deputy.c: */
    MTA_FACT_LED_BACK, /* the member's copy has come back to it, in any form of the content */
    MTA_FACT_EXEMPTED, /* the originator wants no copy for the party */
    MTA_FACT_TAKEN,    /* one of its members ends here */
    /* This one is about any list. */
    MTA_FACT_BEGUN, /* the list is expanding the object whose id is in `number` */
    /* These are about a mailbox that has the message in the place of another recipient, whom: */
    MTA_FACT_FOR_NAMED,   /* the originator has named, and who has not got it */
    MTA_FACT_FOR_UNNAMED, /* a list has added, or who has kept the message too */
};

/* Everything that goes into the digest of a claim. The recipient number alone would be ambiguous,
 * because all members of a list have the number of the list. */
struct mta_claim {
    enum mta_fact fact;
    const uint8_t *identity; /* of a converted copy, see hidden_loops.c; NULL: that of the work */
    int64_t resend_count;    /* of the object, see resend.c */
    int64_t number;
    const struct or_address *address;
    const struct ber_list *extensions;       /* with the redirection history */
    const struct mts_report_content *result; /* MTA_FACT_REPORTED: the report, or NULL */
    int result_type;                         /* enum mts_report_type_kind */
    const struct or_address *reader;         /* who is told the result; see dedup.c */
    const struct or_address *intended;       /* the originally intended recipient, or NULL */
    const char *passage;                     /* MTA_FACT_FORWARDED: the connector */
    bool bare;                               /* leave out the histories, which 1984 P1 drops */
    const char *party; /* key of a struct mta_party, in the place of number and address */
    bool converted;    /* MTA_FACT_BY_LIST: the content may not be the original */
};

/* Makes the claim for one recipient of a work. If the work is a report, its destination stands for
 * the recipient. */
struct mta_claim mta_claim_for(struct mta_work *work, uint32_t recipient, enum mta_fact fact);
/* Does the claim exist, in the store or in this work? */
bool mta_claim_exists(struct mta_work *work, struct mta_claim claim);
/* Does it exist in the store? */
bool mta_claim_is_stored(struct mta_work *work, struct mta_claim claim);
/* Has this transaction added or noted it? */
bool mta_claim_is_noted(struct mta_work *work, struct mta_claim claim);
/* Adds the claim. False: it existed. */
bool mta_claim_add(struct mta_work *work, struct mta_claim claim);
/* Like mta_claim_add(), but only remembers the fact within this decision; nothing is stored. */
bool mta_claim_note(struct mta_work *work, struct mta_claim claim);

/* Adds a claim without looking whether it exists, so that the commit fails if it does. That is for
 * a claim on whose absence the work has already acted. */
void mta_claim_insist(struct mta_work *work, struct mta_claim claim);

/* Claims a digest until that time only. False: another transaction has claimed it. */
bool mta_claim_briefly(struct mta_work *work, const uint8_t key[MTA_DIGEST], int64_t until_ms);
/* A digest that identifies the object. It is the same for all copies that show the same submission
 * time. */
const uint8_t *mta_claim_identity(struct mta_work *work);
/* Computes the identity that a message would have if its content had this checksum. */
bool mta_claim_identity_with(struct mta_work *work, struct slice checksum, uint8_t out[MTA_DIGEST]);
/* A digest of the lists that expanded the object, or that the report has passed. */
const uint8_t *mta_claim_lists(struct mta_work *work);
