/* SPDX-License-Identifier: Apache-2.0 */
/* A route question describes a hypothetical message, for a dry run or for a single test of real
 * mail. The envelope of a question has no recipient, unless the mail has been redirected; that
 * recipient then only carries the redirection history. */
#pragma once

#include "mta/routing/routes.h"
#include "mta/work/dry_run.h"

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
    bool is_distress;                          /* so that only some rules apply */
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

/* Puts the message into a dry run that has its observer, arena and quotas, and starts the run. */
int mta_question_run(const struct mta_route_question *question, struct mta_dry_run *run);
/* Sets *why if the inbound connector would refuse the originator, or else to NULL. */
int mta_question_test_originator(struct mta *mta, const struct mta_route_question *question,
                                 const char **why);
/* Tests the terms of a rule's condition whose fields are among the bits of `fields`. Returns 1 if
 * they all match, 0 if not, or X4_ENOMEM. */
int mta_question_matches(struct mta *mta, const struct mta_route_question *question,
                         const struct conf_rule *rule, unsigned fields, struct arena *arena);

/* These turn a question with an envelope into the question for the mail that its recipient
 * redirects, or passes to its members. The caller then sets `to`. X4_OK, X4_ENOMEM. */
int mta_question_redirect(struct mta_route_question *question, struct arena *arena);
int mta_question_expand(struct mta_route_question *question, const struct conf_object *list,
                        struct arena *arena);
