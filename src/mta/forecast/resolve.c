/* SPDX-License-Identifier: Apache-2.0 */
/* Follows an address through the deputies of mailboxes, without sending anything, until it reaches
 * a mailbox, a list, a connector, or an obstacle at which mail would be returned (resolve.h). Lists
 * are not expanded. For an unknown name it finds the default recipient. */
#include "mta/forecast/resolve.h"

#include "mta/config/blank_admd.h"

#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "mta/config/restrictions.h"
#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/routing/admission.h"
#include "mta/routing/name_owner.h"
#include "mta/routing/rule_search.h"
#include "mts/amend.h"

/* ---- mail rules ------------------------------------------------------------------------------ */

static void note_rule(struct mta_route_resolved *out, struct mta_resolved_rule found)
{
    for (size_t i = 0; i < out->rule_count; i++) {
        if (out->rules[i].rule == found.rule)
            return;
    }
    out->rules[out->rule_count++] = found;
}

/* Nothing is assumed about these fields, because x400gw refuses mail on the strength of the answer.
 */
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

/* x400gw names no originator for the null sender, whose mail may become a report. Reports pass all
 * rules. */
static bool may_be_report(const struct mta *mta, const struct mta_route_question *q)
{
    return q->from && !mta_question_has_originator(q) && mta_is_internet_source(mta, q->from);
}

struct question_search {
    struct mta_rule_search search;
    struct mta_question_mail mail;
    struct mta_destination destination;
};

static int begin_search(struct mta *mta, const struct mta_route_question *q, struct arena *arena,
                        struct question_search *s)
{
    const struct or_address *originator = &q->sent_as->originator.address;
    const struct conf_object *sender = NULL;
    int error;

    mta_question_mail(q, &s->mail);
    s->destination = (struct mta_destination){.mailbox = NULL};
    s->search = (struct mta_rule_search){.mta = mta,
                                         .arena = arena,
                                         .envelope = q->sent_as,
                                         .recipient = &s->mail.recipient,
                                         .redirectors = q->redirectors,
                                         .source = q->from ? q->from : "",
                                         .size = q->content_len,
                                         .is_distress = q->is_distress,
                                         .destination = &s->destination,
                                         .route_query = s->mail.query};
    error = mta_find_mailbox(mta, q->to, &s->destination.mailbox);
    if (!error && !q->is_fully_specified && !or_address_absent(originator))
        error = mta_find_mailbox(mta, originator, &sender);
    s->search.unknown_fields = unknown_fields(q, sender != NULL);
    return error;
}

int mta_question_matches(struct mta *mta, const struct mta_route_question *q,
                         const struct conf_rule *rule, unsigned fields, struct arena *arena)
{
    struct question_search s;
    const int error = begin_search(mta, q, arena, &s);
    bool matches;

    if (error)
        return error;
    s.search.unknown_fields = ~fields;
    matches = mta_rule_search_test(&s.search, rule);
    return s.search.mail.error ? s.search.mail.error : matches;
}

/* Sets *last to the rule that rejects or redirects the address, or to NULL. If `out` is not NULL,
 * it gets all rules up to that one. */
static int find_rules(struct mta *mta, const struct mta_route_question *q, struct arena *arena,
                      struct mta_route_resolved *out, const struct conf_rule **last)
{
    struct question_search s;
    const int error = begin_search(mta, q, arena, &s);

    if (error)
        return error;
    while ((*last = mta_rule_search_next(&s.search))) {
        const bool is_final = (*last)->action == CONF_REJECT || (*last)->action == CONF_REDIRECT;
        const bool is_uncertain = s.search.mail.is_uncertain || may_be_report(mta, q);

        if (out)
            note_rule(out, (struct mta_resolved_rule){*last, is_uncertain, out->count});
        if (is_final && !is_uncertain)
            break;
    }
    return s.search.mail.error;
}

static struct mta_route_question with_envelope(struct mta_route_question question)
{
    static const struct mts_envelope anonymous = {.priority = MTS_NORMAL};

    if (!question.sent_as)
        question.sent_as = &anonymous;
    return question;
}

const struct conf_rule *mta_find_rejecting_rule(struct mta *mta, struct mta_route_question question,
                                                struct arena *arena)
{
    const struct conf_rule *rule = NULL;

    question = with_envelope(question);
    if (!mta->settings->mail_rules || find_rules(mta, &question, arena, NULL, &rule))
        return NULL;
    return rule && rule->action == CONF_REJECT ? rule : NULL;
}

/* ---- following an address -------------------------------------------------------------------- */

/* The state of following one address. */
struct resolution {
    struct mta_lookups *lookups;
    struct arena *arena;
    struct mta_route_question question; /* about the current address; has an envelope */
    struct mta_route_resolved *out;
    struct mta_question_mail mail; /* for that question */
};

static int follow(struct resolution *r);

static int end_at(struct resolution *r, enum mta_obstacle obstacle, const char *why)
{
    r->out->obstacle = obstacle;
    r->out->route.no_route = why;
    return why ? X4_OK : X4_ENOMEM;
}

static int end_with_refusal(struct resolution *r, struct mta_refusal refusal)
{
    const bool is_too_long = refusal.diagnostic == MTS_CONTENT_TOO_LONG;

    return end_at(r, is_too_long ? MTA_OBSTACLE_SIZE : MTA_OBSTACLE_OTHER, refusal.text);
}

static struct mta_senders senders_of(const struct resolution *r)
{
    return (struct mta_senders){r->mail.query.sent_as};
}

/* Returns 1 if the last redirection has closed a loop, 0 if not, or X4_ENOMEM. */
static int has_looped(const struct resolution *r)
{
    const struct mts_recipient *recipient = &r->mail.recipient;
    struct ber_list history;

    if (!r->question.sent_as->recipients.count)
        return 0;
    if (mts_extension_get(&recipient->extensions, MTS_EXT_REDIRECTION_HISTORY, r->arena, &history))
        return X4_ENOMEM;
    return mta_redirection_loops(mta_directory(r->lookups->mta), &history, &recipient->name,
                                 r->question.is_copy, r->arena);
}

static int follow_redirection(struct resolution *r, const char *dn, const char *address,
                              const char *why)
{
    struct mta_route_resolved *out = r->out;
    struct or_address *to;
    int error;

    if (out->count == MTA_REDIRECTIONS)
        return end_at(r, MTA_OBSTACLE_LOOP, MTA_REDIRECTION_LOOP);
    out->redirection[out->count].mailbox = dn;
    out->redirection[out->count].why = why;
    to = &out->redirection[out->count++].to;
    error = or_address_parse(slice_str(address), r->arena, to, NULL);
    if (!error)
        error = mta_question_redirect(&r->question, r->arena);
    r->question.to = to;
    return error ? error : follow(r);
}

static int reaches_nobody(void *mta, const struct conf_object *list)
{
    return mta_list_reaches_nobody(mta_directory(mta), list);
}

static int end_at_list(struct resolution *r, const struct conf_object *list)
{
    struct mta_list_refusal refusal;
    struct ber_list passed;
    int result = mts_extension_get(&r->mail.envelope.extensions, MTS_EXT_DL_EXPANSION_HISTORY,
                                   r->arena, &passed);

    r->out->route = (struct mta_route_explained){.list = list->dn, .chosen = -1};
    if (result == X4_ENOMEM)
        return result;
    if (result)
        passed = (struct ber_list){.count = 0};
    refusal = mta_list_refusal(r->lookups->mta, list, senders_of(r), r->question.content_len,
                               passed.count);
    if (refusal.error)
        return refusal.error;
    if (refusal.why)
        return end_at(r, MTA_OBSTACLE_RESTRICTED, refusal.why);
    result = mta_test_empty_list(&(struct mta_list_arrival){
        .directory = mta_directory(r->lookups->mta),
        .list = list,
        .expansions = passed,
        .is_redirected =
            mts_extension_find(&r->mail.recipient.extensions, MTS_EXT_REDIRECTION_HISTORY),
        .reaches_nobody = reaches_nobody,
        .ctx = r->lookups->mta});
    return result > 0 ? end_at(r, MTA_OBSTACLE_EMPTY_LIST, MTA_TO_AN_EMPTY_LIST) : result;
}

/* X.411 has one diagnostic for a mailbox that is disabled and for one that is full. */
static enum mta_obstacle obstacle_at(const struct conf_object *mailbox, const struct mta_verdict *v)
{
    if (v->reason == MTS_RESTRICTED_DELIVERY)
        return MTA_OBSTACLE_RESTRICTED;
    if (v->diagnostic == MTS_CONTENT_TOO_LONG)
        return MTA_OBSTACLE_SIZE;
    return conf_bool(mailbox, "enabled") ? MTA_OBSTACLE_FULL : MTA_OBSTACLE_DISABLED;
}

/* A mailbox tests the size only on delivery, so it is sent a probe. */
static int follow_mailbox(struct resolution *r, const struct conf_object *mailbox)
{
    const struct mta_local *local = &r->lookups->mta->local;
    const struct mts_apdu probe = {
        .which = MTS_PROBE + 1,
        .probe.content_length = {.present = true, .value = (int64_t)r->question.content_len}};
    const struct mta_refusal refusal = mta_test_delivery(&r->mail.envelope, &r->mail.recipient);
    struct mta_verdict screened, v;
    const int error = local->screen(local->ctx, mailbox, senders_of(r), r->lookups, &screened);

    if (error)
        return error;
    v = screened;
    if (screened.delivered && refusal.text)
        v = (struct mta_verdict){.text = refusal.text};
    else if (screened.delivered)
        local->deliver(local->ctx, mailbox,
                       &(struct mta_delivery){.apdu = &probe, .test_only = true}, &v);
    if (v.delivered) {
        r->out->copy_to = screened.keeps ? screened.deputy : NULL;
        return X4_OK;
    }
    if (screened.deputy)
        return follow_redirection(r, mailbox->dn, screened.deputy, v.text);
    if (screened.delivered && refusal.text)
        return end_with_refusal(r, refusal);
    return end_at(r, obstacle_at(mailbox, &v), v.text);
}

static int end_at_connector(struct resolution *r)
{
    struct mta *mta = r->lookups->mta;
    struct mta_route_explained *route = &r->out->route;
    const int error = mta_route_explain(mta, &r->question, r->arena, route);

    if (error || !route->no_route)
        return error;
    if (route->is_unknown)
        return mta_default_recipient(mta, r->question.to, &r->out->default_recipient);
    return end_at(r, route->needs_1988 ? MTA_OBSTACLE_OTHER : MTA_OBSTACLE_RESTRICTED,
                  route->no_route);
}

static int follow_recipient(struct resolution *r)
{
    struct mta *mta = r->lookups->mta;
    const struct conf_object *mailbox;
    struct mta_disposition d;
    int error = mta_find_mailbox(mta, r->question.to, &mailbox);

    if (!error && mailbox)
        error = mta_route_explain(mta, &r->question, r->arena, &r->out->route);
    if (error)
        return error;
    if (mailbox)
        return follow_mailbox(r, mailbox);
    error = mta_find_disposition(mta->settings, &r->mail.recipient, r->arena, &d);
    if (error)
        return error;
    switch (d.action) {
    case MTA_REFUSE: return end_with_refusal(r, d.refusal);
    case MTA_EXPAND_LIST: return end_at_list(r, d.object);
    case MTA_FORWARD_TO_CONTACT:
        r->out->route = (struct mta_route_explained){.mailbox = d.object->dn, .chosen = -1};
        return follow_redirection(r, d.object->dn, d.forwarding.deputy, d.forwarding.text);
    case MTA_RELAY: break;
    }
    return end_at_connector(r);
}

static int follow(struct resolution *r)
{
    const struct conf_rule *rule = NULL;
    int result;

    mta_question_mail(&r->question, &r->mail);
    result = has_looped(r);
    if (result > 0)
        return end_at(r, MTA_OBSTACLE_LOOP, MTA_REDIRECTION_LOOP);
    if (result == 0 && r->out->rules)
        result = find_rules(r->lookups->mta, &r->question, r->arena, r->out, &rule);
    if (result < 0)
        return result;
    if (!rule)
        return follow_recipient(r);
    r->out->route = (struct mta_route_explained){.chosen = -1};
    if (rule->action == CONF_REDIRECT)
        return follow_redirection(r, rule->object->dn, rule->target, MTA_REDIRECTED_BY_RULE);
    r->out->rejected_by = rule;
    return end_at(r, MTA_OBSTACLE_RESTRICTED,
                  arena_printf(r->arena, "the rule %s rejects it", conf_dn_leaf(rule->object->dn)));
}

/* ---- the whole message ----------------------------------------------------------------------- */

/* The connector tests the originator only when the message arrives. A refusal does not hide another
 * obstacle, because x400gw also asks about addresses that a sender merely claims. */
static int test_originator(struct resolution *r, const struct mta_route_question *q)
{
    struct mta_question_mail mail;
    const char **why = &r->out->originator_refusal;
    int error;

    if (!q->from || !mta_question_has_originator(q) || mta_question_is_passed_on(q))
        return X4_OK;
    mta_question_mail(q, &mail);
    error = mta_connector_refuses_originator(r->lookups->mta, q->from, &mail.envelope, why);
    if (error || !*why || r->out->route.no_route)
        return error;
    return end_at(r, MTA_OBSTACLE_OTHER, *why);
}

/* Sets no_route in the result if the message fails for all recipients. */
static int test_message(struct resolution *r)
{
    struct mta *mta = r->lookups->mta;
    const int64_t at_ms = r->question.at_ms ? r->question.at_ms : mta_wall(mta);
    const struct mta_tested_message message = {.settings = mta->settings,
                                               .envelope = &r->mail.envelope,
                                               .content_len = r->question.content_len,
                                               .arrival_ms = at_ms,
                                               .decided_ms = at_ms,
                                               .is_copy = r->question.is_copy};
    struct mta_refusal refusal;

    mta_question_mail(&r->question, &r->mail);
    refusal = mta_test_envelope(&message);
    if (!refusal.text)
        refusal = mta_test_limits(&message);
    return refusal.text ? end_with_refusal(r, refusal) : X4_OK;
}

/* x400gw applies its relay policy only after x400d has routed the mail to it. */
static int ask_gateway(struct resolution *r)
{
    const struct mta_settings *s = r->lookups->mta->settings;
    struct mta_route_resolved *out = r->out;
    const char *dn = out->route.candidate[out->route.chosen].connector;
    const struct conf_object *gateway =
        conf_gateway_behind(s->directory, directory_find(s->directory, dn));
    struct address_mapper mapper = {.map = NULL};
    struct address_result to;
    int error;

    if (!gateway || gateway->class_->id != CONF_GATEWAY)
        return X4_OK;
    mapper.map = conf_gateway_map(s->directory, gateway);
    error = address_to_internet(&mapper, r->question.to, ADDRESS_RECIPIENT, r->arena, &to);
    if (error || to.refusal)
        return error == X4_ENOMEM ? error : X4_OK;
    /* The connector to another of our MTAs also carries mail that is not for its gateway. */
    if (to.rule != ADDRESS_BY_DDA && conf_gateway_is_elsewhere(s->directory, gateway, s->server))
        return X4_OK;
    out->internet_address = (const char *)to.internet.p;
    error = address_check_relay(mapper.map, &r->question.sent_as->originator.address, &to);
    if (error || !to.refusal)
        return error == X4_ENOMEM ? error : X4_OK;
    out->closed_gateway = gateway;
    if (!mta_question_has_originator(&r->question))
        return X4_OK;
    return end_at(r, MTA_OBSTACLE_RELAY,
                  arena_printf(r->arena,
                               "the gateway %s does not relay for this sender "
                               "(relay-from), and %s is not in its local-domains",
                               conf_dn_leaf(gateway->dn), out->internet_address));
}

static void clear_result(struct mta_route_resolved *out)
{
    out->route = (struct mta_route_explained){.chosen = -1};
    out->count = out->rule_count = 0;
    out->rules = NULL;
    out->rejected_by = NULL;
    out->originator_refusal = NULL;
    out->closed_gateway = NULL;
    out->internet_address = NULL;
    out->default_recipient = out->copy_to = NULL;
    out->obstacle = MTA_NO_OBSTACLE;
}

int mta_route_resolve(struct mta_lookups *lookups, struct mta_route_question question,
                      struct arena *arena, struct mta_route_resolved *out)
{
    clear_result(out);
    return follow(&(struct resolution){lookups, arena, with_envelope(question), out});
}

int mta_route_resolve_with_rules(struct mta_lookups *lookups, struct mta_route_question question,
                                 struct arena *arena, struct mta_route_resolved *out)
{
    const struct conf_rules *rules = lookups->mta->settings->mail_rules;
    struct resolution r = {lookups, arena, with_envelope(question), out};
    int error;

    clear_result(out);
    lookups->ignores_default_quota =
        question.is_distress &&
        mta_accepts_distress_from(lookups->mta, question.from ? question.from : "");
    if (rules && !question.is_rule_copy) {
        out->rules = arena_array(arena, rules->count, sizeof(*out->rules));
        if (!out->rules)
            return X4_ENOMEM;
    }
    error = test_message(&r);
    if (!error && !out->route.no_route)
        error = follow(&r);
    out->last = r.question;
    if (!error && !out->route.no_route && out->route.chosen >= 0)
        error = ask_gateway(&r);
    return error ? error : test_originator(&r, &question);
}
