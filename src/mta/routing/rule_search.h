/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the mail rules that apply to one recipient. decide/mail_rules.c carries them out. */
#pragma once

#include "conf/directory/rules/rules.h"
#include "mta/routing/routes.h"

#define MTA_REDIRECTED_BY_RULE "a mail rule redirects this mail"

/* Where a recipient leads without rules. The search shares these lookups with the decision, because
 * repeating them would cost more than testing a hundred rules. */
struct mta_destination {
    const struct conf_object *mailbox; /* set by the caller; NULL if the recipient has none */
    struct mta_route route;            /* set by the caller, or by the search if needed */
    bool has_route;
};

struct mta_rule_search {
    struct mta *mta;
    struct arena *arena; /* scratch memory */
    const struct mts_envelope *envelope;
    const struct mts_recipient *recipient;
    const struct mta_redirectors *redirectors; /* may be NULL */
    const char *source; /* DN of the inbound connector; "" for a submission */
    uint64_t size;
    bool is_distress;
    unsigned unknown_fields; /* see struct conf_rule_mail */
    struct mta_destination *destination;
    struct mta_route_query route_query; /* for the recipient */

    /* Set by the search. */
    const struct conf_rule *rule;    /* the last result */
    const struct conf_rule *skipped; /* the first match that did not apply to distress, or NULL */
    bool has_reached_target;         /* of a matching redirect rule */
    struct conf_rule_mail mail;      /* mail.error must be checked at the end */
};

/* Returns the next rule that applies, or NULL. The site must have rules. */
const struct conf_rule *mta_rule_search_next(struct mta_rule_search *search);
/* Tests only the condition of one rule. */
bool mta_rule_search_test(struct mta_rule_search *search, const struct conf_rule *rule);
/* Returns true if the recipient is the rule's target, or has got the mail from that target as its
 * member or forwarding recipient. */
bool mta_rule_search_has_reached_target(struct mta_rule_search *search,
                                        const struct conf_rule *rule);
/* Returns true if `source` is the connector of a gateway to Internet mail. */
bool mta_is_internet_source(const struct mta *mta, const char *source);
/* Returns false if mail from `source` gets no privileges by claiming to be a distress message. */
bool mta_accepts_distress_from(const struct mta *mta, const char *source);
