/* SPDX-License-Identifier: Apache-2.0 */
/* Predicts everywhere that a message would end up, without sending it. resolve.h follows one
 * address; a forecast also follows list members and copies. Both observe a dry run of the real
 * decision (work/dry_run.h), so route queries, previews and real mail agree.
 *
 * The module predicts what the MTA would do, and changes nothing. explain.h gives the reasons for a
 * route, offline.h runs predictions under other settings, and preview.h does so for queued items.
 */
#pragma once

#include "mta/forecast/resolve.h"

enum { MTA_FORECAST_ARENA = 256 * 1024 * 1024 };

/* A final recipient of the message or of a copy. */
struct mta_forecast_end {
    struct mta_forecast_end *next;
    struct or_address address;
    const char *dn;  /* of the mailbox, list or connector; may be NULL for a failure */
    const char *why; /* the mail bounces; NULL if it does not */
    /* As in struct mta_route_end. */
    enum mta_obstacle obstacle;
    const struct conf_rule *rejected_by;
    const struct conf_object *closed_gateway;
    const char *internet_address;
    bool is_copy;
    bool is_held;          /* The mail gets here only after its release. */
    bool is_direct;        /* No list or redirection is involved. */
    bool is_after_watched; /* The watched rule has rejected, redirected or copied this mail. */
};

struct mta_forecast {
    /* Set by the caller. */
    size_t limit;                    /* the number of members and copies to follow */
    const struct conf_rule *watched; /* may be NULL */

    struct mta_forecast_end *ends;
    const struct conf_rule *held_by;  /* the first rule that holds mail for any recipient */
    const struct conf_rule *taken_by; /* rejects or redirects the original recipient */
    const struct conf_rule *possible; /* a rule that depends on facts which the question lacks */
    bool has_met_watched;
    /* A local sender arrives on a connector. Whether that counts as spoofing, which accept-from and
     * the relay policy reject, depends on the mail that has left before. */
    bool may_be_spoofed;
    bool is_partial; /* The limit was reached. */
};

/* The results are in the arena. Quotas are checked as in mta_route_resolve(). Returns X4_OK or
 * X4_ENOMEM. */
int mta_forecast(struct mta_lookups *lookups, struct mta_route_question question,
                 struct arena *arena, struct mta_forecast *forecast);
