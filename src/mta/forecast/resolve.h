/* SPDX-License-Identifier: Apache-2.0 */
/* Determines the final destination of an address, following all redirections, without sending
 * anything. Lists are not expanded. */
#pragma once

#include "mta/forecast/explain.h"
#include "mta/forecast/question.h"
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

/* Where mail for one recipient ends. */
struct mta_route_end {
    struct mta_route_explained route;
    enum mta_obstacle obstacle;
    const struct conf_rule *rejected_by;
    /* For an unknown name, the address that gets its mail if the originator allows that; or
     * NULL. */
    const char *default_recipient;
    /* The gateway that would not relay for the originator or, if the question names no originator,
     * for everybody; or NULL. */
    const struct conf_object *closed_gateway;
    const char *internet_address; /* to which a gateway would send the mail, or NULL */
};

struct mta_resolved_rule {
    const struct conf_rule *rule;
    bool is_uncertain; /* It depends on facts that the question lacks, so it was not followed. */
};

struct mta_route_resolved {
    struct {
        struct or_address to;
        const char *mailbox; /* DN of the mailbox, contact or mail rule that redirects */
        const char *why;
    } redirection[MTA_REDIRECTIONS];
    size_t count;
    struct mta_route_end end;
    const char *copy_to;             /* forwarding recipient who gets an extra copy, or NULL */
    struct mta_resolved_rule *rules; /* the mail rules that apply, in order */
    size_t rule_count;
    const char *originator_refusal; /* by the connector that the message comes from; or NULL */
};

/* Assumes that held mail is released. Checking quotas requires the store, so the result is final
 * only if `lookups` has no reads pending afterwards. */
int mta_route_resolve(struct mta_lookups *lookups, struct mta_route_question question,
                      struct arena *arena, struct mta_route_resolved *out);
/* Returns the rule that is certain to reject mail for the address itself, or NULL. */
const struct conf_rule *mta_find_rejecting_rule(struct mta *mta, struct mta_route_question question,
                                                struct arena *arena);
/* Describes the last step of a recipient in a dry run. This includes the relay policy of Internet
 * gateways. */
int mta_route_describe_end(const struct mta_route_question *question, struct mta_work *work,
                           const struct mta_step *step, struct mta_route_end *out);
