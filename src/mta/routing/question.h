/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a route question (routes.h) into the message that it describes, so that the tests of real
 * mail can be applied to it. The envelope of a question has no recipient, unless the mail has been
 * redirected; that recipient then only carries the redirection history. */
#pragma once

#include "mta/routing/routes.h"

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
