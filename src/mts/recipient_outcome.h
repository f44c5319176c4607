/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the outcome for each recipient of a message from all the evidence so far: the recipients
 * as they were sent, what this MTA did with them, and every report. The order of the reports does
 * not matter. Tracking, the delivery status and x400drop all use this function, so that they cannot
 * disagree. docs/reference/outcomes.md describes the rule for users:
 *
 * - Direct evidence (report_match.h) decides. Of several direct results, the one that is last in
 *   enum mts_result applies.
 * - Without direct evidence, or after a mere handover, reports for one other address decide, as
 *   for an alias.
 * - If the recipient is known to be a list, or reports came for several other addresses, it has
 *   been expanded, and a failure is the failure of a member. Reports that all have a redirection
 *   history are instead about copies for one recipient, at different steps of its forwarding.
 * - Indirect evidence of an arrival replaces an abandoned transfer. It replaces a definite failure
 *   only if a delivery report names the recipient as the intended one.
 *
 * Addresses are texts, as the callers store them. They are parsed only if the texts differ. */
#pragma once

#include "base/arena.h"
#include "mts/report_match.h"

#define MTS_NO_RECIPIENT SIZE_MAX
/* For people, in the supplementary information of our report on an unconfirmed transfer. */
#define MTS_DOUBT_TEXT "the next MTA may have received it"

/* From the weakest evidence to the strongest. */
enum mts_result {
    MTS_RESULT_PENDING,
    MTS_RESULT_RELAYED,
    MTS_RESULT_STOPPED, /* removed without a report, although the next MTA may have a copy */
    /* A gateway has passed the message to a system that confirms nothing. It can still bounce. */
    MTS_RESULT_HANDED_OVER,
    MTS_RESULT_FAILED,
    /* An MTA has given up a transfer. If only the confirmation was lost, this copy has arrived,
     * whatever became of other copies. */
    MTS_RESULT_ABANDONED,
    MTS_RESULT_EXPANDED,
    MTS_RESULT_DELIVERED, /* A failure beside a delivery is about another copy. */
};

static inline bool mts_result_is_failure(enum mts_result result)
{
    return result == MTS_RESULT_ABANDONED || result == MTS_RESULT_FAILED;
}

/* Returns the result of a non-delivery, given the X.411 names of its codes. Both may be NULL. */
enum mts_result mts_result_of_failure(const char *reason, const char *diagnostic);

/* What a report says about one recipient. */
struct mts_reported_result {
    enum mts_result result;
    const char *address;
    const char *intended; /* the recipient before a redirection, or NULL */
    int64_t number;       /* 0 if unknown */
    bool is_about_member;
    const char *list; /* the first list in the expansion history, or NULL if it is not known */
    /* This proves a redirection. Some MTAs also name a list as the intended recipient. */
    bool has_redirection_history;

    /* Set by mts_compute_outcomes(). Both are indexes of recipients. */
    size_t named;     /* the recipient that has the report's address */
    size_t on_behalf; /* the one for which it is indirect evidence, or MTS_NO_RECIPIENT */
};

enum mts_recipient_role {
    MTS_ROLE_SPECIFIED, /* in the message as this MTA accepted it */
    MTS_ROLE_DERIVED,   /* added by this MTA, as a list member or a forwarding recipient */
    MTS_ROLE_FOREIGN,   /* added by another MTA, according to a report or a copy that came back */
};

struct mts_recipient_outcome {
    const char *address;
    int64_t number; /* of a specified recipient; otherwise 0 */
    enum mts_recipient_role role;
    size_t redirected_to; /* by this MTA; otherwise MTS_NO_RECIPIENT */
    /* Set this to what this MTA did. mts_compute_outcomes() replaces it with the outcome. */
    enum mts_result result;
    bool was_addressed_again; /* This MTA has seen a further copy, as from another MTA's list. */
    bool was_in_doubt;        /* A copy may have left this MTA without a confirmation. */

    /* Set by mts_compute_outcomes(). */
    const struct mts_reported_result *report; /* that decided the result; NULL if none did */
    bool is_indirect;                         /* The result is that of another address. */
    bool has_failed_member;
    bool is_resend_safe; /* Direct evidence shows that nobody has the message. */
};

struct mts_message_evidence {
    /* The array must have space for one more recipient per report, because each reported address
     * that is not among the recipients is appended. */
    struct mts_recipient_outcome *recipients;
    size_t recipient_count;
    struct mts_reported_result *reports;
    size_t report_count;
    /* True at the originator. A relay may see reports on recipients that took another route. */
    bool has_all_recipients;
};

/* Returns X4_OK or X4_ENOMEM. The time is O(n log n), as there may be 32767 recipients. */
int mts_compute_outcomes(struct mts_message_evidence *message, struct arena *arena);
