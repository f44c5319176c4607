/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a route question into the message that it describes, so that the tests of real
 * mail can be applied to it. The envelope of a question has no recipient, unless the mail has been
 * redirected; that recipient then only carries the redirection history. */
#pragma once

#include "mta/routing/routes.h"

struct mta_route_question {
    const struct or_address *to;
    const char *from; /* DN of the connector that the message comes from, or NULL */
    uint64_t content_len;
    const struct mts_envelope *sent_as; /* for delivery restrictions; NULL: none apply */
    /* These two are for callers that ask about many addresses, because explaining each row costs
     * far more than routing. */
    bool is_brief;               /* return only the chosen candidate, without explanations */
    struct mta_choices *choices; /* cache for questions that differ only in `to`, or NULL */
    int64_t at_ms;               /* selects the edition of the AFTN tables; 0: now */
    /* sent_as also has the priority, content type and label, and `from` is NULL only for a
     * submission. */
    bool is_fully_specified;
    bool is_distress;  /* so that only some rules apply */
    bool is_copy;      /* of a rule or a mailbox, and not yet passed to a list's members */
    bool is_rule_copy; /* so that no rules apply */
    const struct mta_redirectors *redirectors; /* as in struct mta_route_query */
    struct mta_queue *stand_in;                /* likewise */
};

struct mta_question_mail {
    struct mts_envelope envelope; /* has `recipient` as its only recipient */
    struct mts_recipient recipient;
    struct mta_route_query query; /* refers to the two members above */
};

void mta_question_mail(const struct mta_route_question *question, struct mta_question_mail *out);
bool mta_question_has_originator(const struct mta_route_question *question);
/* Returns true if the mail has passed a list or a redirection. */
bool mta_question_is_passed_on(const struct mta_route_question *question);

/* These turn a question with an envelope into the question for the mail that its recipient
 * redirects, or passes to its members. The caller then sets `to`. X4_OK, X4_ENOMEM. */
int mta_question_redirect(struct mta_route_question *question, struct arena *arena);
int mta_question_expand(struct mta_route_question *question, const struct conf_object *list,
                        struct arena *arena);
