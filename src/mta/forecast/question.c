/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the envelopes of hypothetical mail, and submits them to the tests of real mail
 * (question.h). */
#include "mta/forecast/question.h"

#include "mta/config/blank_admd.h"
#include "mta/decide/decide.h"
#include "mta/routing/name_owner.h"
#include "mta/routing/redirection.h"
#include "mta/routing/rule_search.h"
#include "mts/amend.h"

bool mta_question_has_originator(const struct mta_route_question *q)
{
    return q->sent_as && !or_address_absent(&q->sent_as->originator.address);
}

/* Returns true if the mail has passed a list or a redirection. */
static bool is_passed_on(const struct mta_route_question *q)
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
    const bool excludes_source = q->from && !is_passed_on(q);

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

/* Returns the fields of rule conditions that the question leaves open. No value is assumed for
 * them, because x400gw refuses mail on the strength of the answer. */
static unsigned unknown_fields(const struct mta_route_question *q, bool is_from_mailbox)
{
    const bool has_originator = mta_question_has_originator(q);
    unsigned fields =
        1u << CONF_RULE_PRIORITY | 1u << CONF_RULE_CONTENT_TYPE | 1u << CONF_RULE_LABEL;

    if (q->is_fully_specified)
        return 0;
    if (q->content_len == 0)
        fields |= 1u << CONF_RULE_SIZE;
    if (!has_originator)
        fields |= 1u << CONF_RULE_FROM | 1u << CONF_RULE_FROM_MEMBER_OF;
    if (!has_originator && !q->from)
        fields |= 1u << CONF_RULE_MAILBOX;
    if (!is_from_mailbox && !q->from)
        fields |= 1u << CONF_RULE_CONNECTOR;
    return fields;
}

int mta_question_run(const struct mta_route_question *q, struct mta_dry_run *run)
{
    struct mta *mta = run->quotas->mta;
    const bool has_originator = mta_question_has_originator(q);
    const struct conf_object *sender = NULL;

    if (has_originator && !q->is_fully_specified && mta->settings->mail_rules &&
        mta_find_mailbox(mta, &q->sent_as->originator.address, &sender))
        return X4_ENOMEM;
    run->to = q->to;
    run->sent_as = q->sent_as;
    run->redirectors = q->redirectors;
    run->source = q->from;
    run->avoids_source = !is_passed_on(q);
    run->content_len = q->content_len;
    run->is_distress = q->is_distress;
    run->unknown_fields = unknown_fields(q, sender != NULL);
    /* x400gw names no originator for the null sender, whose mail may become a report. */
    run->may_be_report = q->from && !has_originator && mta_is_internet_source(mta, q->from);
    run->at_ms = q->at_ms;
    run->stand_in = q->stand_in;
    return mta_dry_run(run);
}

/* The connector tests the originator only when the message arrives. */
int mta_question_test_originator(struct mta *mta, const struct mta_route_question *q,
                                 const char **why)
{
    struct mta_question_mail mail;

    *why = NULL;
    if (!q->from || !mta_question_has_originator(q) || is_passed_on(q))
        return X4_OK;
    mta_question_mail(q, &mail);
    return mta_connector_refuses_originator(mta, q->from, &mail.envelope, why);
}

int mta_question_matches(struct mta *mta, const struct mta_route_question *q,
                         const struct conf_rule *rule, unsigned fields, struct arena *arena)
{
    struct mta_destination destination = {.mailbox = NULL};
    struct mta_question_mail mail;
    struct mta_rule_search search = {.mta = mta,
                                     .arena = arena,
                                     .envelope = q->sent_as,
                                     .recipient = &mail.recipient,
                                     .redirectors = q->redirectors,
                                     .source = q->from ? q->from : "",
                                     .size = q->content_len,
                                     .is_distress = q->is_distress,
                                     .unknown_fields = ~fields,
                                     .destination = &destination};
    bool matches;

    if (mta_find_mailbox(mta, q->to, &destination.mailbox))
        return X4_ENOMEM;
    mta_question_mail(q, &mail);
    search.route_query = mail.query;
    matches = mta_rule_search_test(&search, rule);
    return search.mail.error ? search.mail.error : matches;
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
