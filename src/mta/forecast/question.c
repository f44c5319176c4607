/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the envelopes of hypothetical mail (question.h). */
#include "mta/forecast/question.h"

#include "mta/config/restrictions.h"
#include "mta/routing/redirection.h"
#include "mts/amend.h"

bool mta_question_has_originator(const struct mta_route_question *q)
{
    return q->sent_as && !or_address_absent(&q->sent_as->originator.address);
}

bool mta_question_is_passed_on(const struct mta_route_question *q)
{
    if (!q->sent_as)
        return false;
    return q->sent_as->recipients.count > 0 ||
           mts_extension_find(&q->sent_as->extensions, MTS_EXT_DL_EXPANSION_HISTORY);
}

static struct mts_recipient recipient_of(const struct mta_route_question *q)
{
    struct mts_recipient recipient = {.name.address = *q->to};

    if (q->sent_as && q->sent_as->recipients.count)
        recipient.extensions =
            BER_ITEM(q->sent_as->recipients, struct mts_recipient, 0)->extensions;
    return recipient;
}

void mta_question_mail(const struct mta_route_question *q, struct mta_question_mail *out)
{
    /* Mail from a list or a redirection may leave over the connector on which it arrived. */
    const bool excludes_source = q->from && !mta_question_is_passed_on(q);

    out->recipient = recipient_of(q);
    out->envelope = q->sent_as ? *q->sent_as : (struct mts_envelope){.priority = MTS_NORMAL};
    out->envelope.recipients = (struct ber_list){.items = &out->recipient, .count = 1};
    out->query = (struct mta_route_query){.to = q->to,
                                          .from = excludes_source ? q->from : "",
                                          .exclude = "",
                                          .content_len = q->content_len,
                                          .envelope = &out->envelope,
                                          .redirectors = q->redirectors,
                                          .stand_in = q->stand_in,
                                          .choices = q->choices,
                                          .at_ms = q->at_ms};
    /* If the originator is unknown, no restrictions apply, and only the recipient's name can
     * prevent a downgrade to 1984 P1. */
    if (mta_question_has_originator(q))
        out->query.sent_as = &out->envelope;
    else
        out->envelope.originator = out->recipient.name;
}

int mta_question_redirect(struct mta_route_question *q, struct arena *arena)
{
    const struct mts_recipient before = recipient_of(q);
    struct mts_envelope *env = arena_alloc(arena, sizeof(*env));
    struct mts_recipient *r = arena_alloc(arena, sizeof(*r));
    struct ber_list history;

    if (!env || !r ||
        mta_redirection_record(&before, MTS_REDIRECT_RECIPIENT_ASSIGNED, q->at_ms, arena, &history))
        return X4_ENOMEM;
    if (q->from && !mta_question_is_passed_on(q)) /* The choices have excluded the source. */
        q->choices = NULL;
    *env = *q->sent_as;
    env->recipients = (struct ber_list){.items = r, .count = 1};
    q->sent_as = env;
    return mts_extension_set(&r->extensions, MTS_EXT_REDIRECTION_HISTORY, &history, arena);
}

int mta_question_expand(struct mta_route_question *q, const struct conf_object *list,
                        struct arena *arena)
{
    struct mts_envelope *env = arena_alloc(arena, sizeof(*env));
    struct mta_redirectors *last = arena_alloc(arena, sizeof(*last));
    struct ber_list history;
    int error;

    if (!env || !last)
        return X4_ENOMEM;
    *env = *q->sent_as;
    q->sent_as = env;
    q->is_copy = false;
    if (env->recipients.count) {
        *last = (struct mta_redirectors){env->recipients.items, q->redirectors};
        q->redirectors = last;
    }
    env->recipients = (struct ber_list){.count = 0};
    error = mts_extension_get(&env->extensions, MTS_EXT_DL_EXPANSION_HISTORY, arena, &history);
    if (error == X4_ENOMEM)
        return error;
    if (error)
        history = (struct ber_list){.count = 0};
    return mta_list_record(list, q->at_ms, history, env, arena);
}
