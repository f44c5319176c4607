/* SPDX-License-Identifier: Apache-2.0 */
/* Determines the final destination of an address, following all redirections, without sending
 * anything. Used for operator queries, and to detect list members that are redirected back to their
 * list (decide/list_deputy.c). */
#pragma once

#include "mta/forecast/explain.h"
#include "mta/routing/redirection.h"
#include "mta/work/lookups.h"

/* Why mail for a known address would bounce. */
enum mta_obstacle {
    MTA_NO_OBSTACLE,
    MTA_OBSTACLE_RESTRICTED, /* a mailbox, list, connector or rule refuses the sender or the size */
    MTA_OBSTACLE_DISABLED,
    MTA_OBSTACLE_FULL,
    MTA_OBSTACLE_LOOP,
    MTA_OBSTACLE_EMPTY_LIST, /* the list reaches nobody */
    MTA_OBSTACLE_RELAY,      /* an Internet gateway does not relay for the originator */
    MTA_OBSTACLE_SIZE,       /* the size limit of a mailbox, or of this MTA */
    MTA_OBSTACLE_OTHER,      /* any other test; the API has no name for it */
};

struct mta_resolved_rule {
    const struct conf_rule *rule;
    bool is_uncertain;   /* It depends on facts that the question lacks, so it was not followed. */
    size_t redirections; /* how many came before the rule first applied */
};

struct mta_route_resolved {
    struct {
        struct or_address to;
        const char *mailbox; /* DN of the mailbox, contact or mail rule that redirects */
        const char *why;
    } redirection[MTA_REDIRECTIONS];
    size_t count;
    struct mta_route_explained route; /* route of the final address */
    /* For an unknown name, the address that gets its mail if the originator allows that; or
     * NULL. */
    const char *default_recipient;
    const char *copy_to; /* forwarding recipient who gets an extra copy, or NULL */
    enum mta_obstacle obstacle;
    /* The mail rules that apply, in order; NULL unless mta_route_resolve_with_rules() found a site
     * with rules. */
    struct mta_resolved_rule *rules;
    size_t rule_count;
    /* The remaining members are also set only by mta_route_resolve_with_rules(). */
    const struct conf_rule *rejected_by;
    const char *originator_refusal; /* by the connector that the message comes from; or NULL */
    /* The question for the final address, with the redirections in its envelope. */
    struct mta_route_question last;
    /* The gateway that would not relay for the originator or, if the question names no originator,
     * for everybody; or NULL. */
    const struct conf_object *closed_gateway;
    const char *internet_address; /* to which a gateway would send the mail, or NULL */
};
/* Checking quotas requires the store, so the result is final only if `lookups` has no reads pending
 * afterwards. */
int mta_route_resolve(struct mta_lookups *lookups, struct mta_route_question question,
                      struct arena *arena, struct mta_route_resolved *out);
/* Like mta_route_resolve(), but also applies the tests of the whole message, the mail rules and the
 * relay policy of Internet gateways. It assumes that held mail is released. */
int mta_route_resolve_with_rules(struct mta_lookups *lookups, struct mta_route_question question,
                                 struct arena *arena, struct mta_route_resolved *out);
/* Returns the rule that is certain to reject mail for the address itself, or NULL. */
const struct conf_rule *mta_find_rejecting_rule(struct mta *mta, struct mta_route_question question,
                                                struct arena *arena);
/* Tests the terms of a rule's condition whose fields are among the bits of `fields`. Returns 1 if
 * they all match, 0 if not, or X4_ENOMEM. */
int mta_question_matches(struct mta *mta, const struct mta_route_question *question,
                         const struct conf_rule *rule, unsigned fields, struct arena *arena);
