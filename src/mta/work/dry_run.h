/* SPDX-License-Identifier: Apache-2.0 */
/* A dry run is the decision about a hypothetical message, made by the code that decides on real
 * mail. Its works have no transaction, and they queue, report, track and log nothing. Instead they
 * show each step to an observer. A dry run needs only the MTA's settings and clock, and so can run
 * on any thread. decide/dry_run.c starts it.
 *
 * The message has no past, so the tests for duplicates and loops treat it like a submission. Only
 * the mail rules and the router know its inbound connector. */
#pragma once

#include "mta/core/local.h"

struct conf_rule;
struct mta_work;

struct mta_step {
    enum {
        MTA_STEP_RULE,       /* `rule` applies */
        MTA_STEP_REDIRECTED, /* to `address`, because of `why`; a failure follows if that loops */
        MTA_STEP_COPIED,     /* the mailbox has the message, and `address` is due a copy */
        MTA_STEP_LIST, /* the recipient is the list `object`, which may yet refuse the message */
        /* Each of these is the last step of a recipient. */
        MTA_STEP_DELIVERED, /* to the mailbox `object` */
        MTA_STEP_RELAYED,   /* The recipient is not local. The observer asks the router. */
        MTA_STEP_FAILED,
    } kind;
    uint32_t recipient;
    const struct conf_rule *rule;
    bool is_uncertain; /* The rule depends on unknown fields, and is not carried out. */
    const char *address, *why;
    const struct conf_object *object;
    const struct mts_outcome *failure;
};

struct mta_dry_run {
    /* Returns X4_OK or X4_ENOMEM. The work's envelope lasts as long as the arena. */
    int (*observe)(void *ctx, struct mta_work *work, const struct mta_step *step);
    void *ctx;
    struct arena *arena;
    struct mta_lookups *quotas; /* The result is final only if they are complete afterwards. */

    const struct or_address *to;
    /* May be NULL. Without an originator, no delivery restrictions apply. If the message has been
     * redirected before, the envelope has a recipient with that history. */
    const struct mts_envelope *sent_as;
    const struct mta_redirectors *redirectors; /* may be NULL */
    const char *source;                        /* DN of the inbound connector, or NULL */
    bool avoids_source; /* No list or redirection has passed it on, so it may not go back. */
    uint64_t content_len;
    bool is_distress;
    unsigned unknown_fields;    /* see struct conf_rule_mail */
    bool may_be_report;         /* Reports pass all rules, so no rule is certain to apply. */
    int64_t at_ms;              /* as in struct mta_route_query */
    struct mta_queue *stand_in; /* likewise */
    size_t branch_limit;        /* the number of list members and copies to follow */
    bool is_forwarding_only;    /* Ignore the mail rules, and stop at a list. */

    /* Set by the run. */
    bool is_partial;  /* There were more members or copies. */
    bool is_released; /* The current step follows the release from a hold. */
    bool is_copy;     /* The current step concerns a copy, or mail that stems from one. */
    const struct mta_work *original; /* the work with the recipient `to` */
    size_t branches;
    int64_t last_id;
    struct list passes; /* see decide/dry_run.c */
};

/* Shows the step to the observer. Returns false, and does nothing, for real mail. */
bool mta_dry_run_observe(struct mta_work *work, const struct mta_step *step);
/* Counts a list member or a copy. Returns false if a dry run has reached its limit. */
bool mta_dry_run_may_branch(struct mta_work *work);
/* Returns true for a dry run that follows no members or copies, and so reaches nobody twice. */
bool mta_dry_run_has_one_path(const struct mta_work *work);
/* Returns true for a dry run whose message has no originator. */
bool mta_dry_run_is_anonymous(const struct mta_work *work);
