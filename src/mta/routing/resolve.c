/* SPDX-License-Identifier: Apache-2.0 */
/* Follows an address through the deputies of mailboxes, without sending anything, until it reaches
 * a mailbox, a list, a connector, or an obstacle at which mail would be returned (resolve.h). Lists
 * are not expanded. For an unknown name it finds the default recipient. */
#include "mta/routing/resolve.h"

#include "mta/config/blank_admd.h"

#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "mta/config/restrictions.h"
#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/routing/rule_search.h"
#include "mts/amend.h"

int mta_default_recipient(const struct mta *mta, const struct or_address *unknown, const char **out)
{
    const struct mta_settings *s = mta->settings;
    const int error = conf_assigned(s->server, "default-recipients", unknown, out);

    if (*out)
        *out = conf_party_address(s->directory, s->server, *out);
    return error;
}

static bool has_passed(const struct mta_route_resolved *f, const char *mailbox)
{
    for (size_t i = 0; i < f->count; i++)
        if (conf_dn_equal(f->redirection[i].mailbox, mailbox))
            return true;
    return false;
}

static int end_at_list(struct mta *mta, const struct mta_route_question *q,
                       const struct conf_object *list, size_t depth, struct mta_route_resolved *out)
{
    const int is_empty = out->count ? mta_list_reaches_nobody(mta_directory(mta), list) : 0;
    const struct mta_list_refusal r =
        mta_list_refusal(mta, list, (struct mta_senders){q->sent_as}, q->content_len, depth);

    out->route = (struct mta_route_explained){
        .list = list->dn, .chosen = -1, .no_route = is_empty > 0 ? MTA_TO_AN_EMPTY_LIST : r.why};
    if (out->route.no_route)
        out->obstacle = is_empty > 0 ? MTA_OBSTACLE_EMPTY_LIST : MTA_OBSTACLE_RESTRICTED;
    return is_empty < 0 ? is_empty : r.error;
}

/* X.411 has one diagnostic for a mailbox that is disabled and for one that is full. */
static enum mta_obstacle obstacle_at(struct mta *mta, const char *dn, const struct mta_verdict *v)
{
    const struct conf_object *mailbox = directory_find(mta_directory(mta), dn);

    if (v->reason == MTS_RESTRICTED_DELIVERY)
        return MTA_OBSTACLE_RESTRICTED;
    if (v->diagnostic == MTS_CONTENT_TOO_LONG)
        return MTA_OBSTACLE_SIZE;
    return mailbox && conf_bool(mailbox, "enabled") ? MTA_OBSTACLE_FULL : MTA_OBSTACLE_DISABLED;
}

/* Delivery restrictions also apply to the mailboxes that have redirected a message. So the envelope
 * of the question gets a recipient whose redirection history names them. */
int mta_question_redirect(struct mta_route_question *q, struct arena *arena)
{
    struct mts_envelope *env = arena_alloc(arena, sizeof(*env));
    struct mts_recipient *r = arena_alloc(arena, sizeof(*r));
    struct ber_list history = {.count = 0};
    char now[MTS_UTCTIME_LEN + 1];
    struct mts_redirection *step;

    if (!env || !r)
        return X4_ENOMEM;
    *env = *q->sent_as;
    if (env->recipients.count &&
        mts_extension_get(&BER_ITEM(env->recipients, struct mts_recipient, 0)->extensions,
                          MTS_EXT_REDIRECTION_HISTORY, arena, &history))
        return X4_ENOMEM;
    step = mts_list_append(&history, sizeof(*step), arena);
    if (!step)
        return X4_ENOMEM;
    mts_utctime_print(q->at_ms, now);
    *step = (struct mts_redirection){.intended = {.name.address = *q->to, .time = slice_str(now)},
                                     .reason = MTS_REDIRECT_RECIPIENT_ASSIGNED};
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

/* Mail from a list or a redirection may leave over the connector on which it arrived. */
static bool is_passed_on(const struct mta_route_question *q)
{
    return q->sent_as->recipients.count > 0 ||
           mts_extension_find(&q->sent_as->extensions, MTS_EXT_DL_EXPANSION_HISTORY);
}

/* ---- mail rules ------------------------------------------------------------------------------ */

/* The state of following one address. */
struct resolution {
    struct mta_lookups *lookups;
    struct arena *arena;
    struct mta_route_question question; /* about the current address */
    /* The same for the rules, which need an envelope and the source even after a redirection. */
    struct mta_route_question for_rules;
    struct mta_route_resolved *out;
    size_t list_depth; /* the number of lists through which the mail has passed */
};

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
    const bool has_originator = !or_address_absent(&q->sent_as->originator.address);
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
    return q->from && or_address_absent(&q->sent_as->originator.address) &&
           mta_is_internet_source(mta, q->from);
}

struct question_search {
    struct mta_rule_search search;
    struct mts_recipient recipient;
    struct mta_destination destination;
};

static int begin_search(struct mta *mta, const struct mta_route_question *q, struct arena *arena,
                        struct question_search *s)
{
    const struct ber_list *redirected = &q->sent_as->recipients; /* see mta_question_redirect() */
    const struct or_address *originator = &q->sent_as->originator.address;
    const struct conf_object *sender = NULL;
    int error;

    *s = (struct question_search){.recipient.name.address = *q->to};
    s->search = (struct mta_rule_search){
        .mta = mta,
        .arena = arena,
        .envelope = q->sent_as,
        .recipient = &s->recipient,
        .redirectors = q->redirectors,
        .source = q->from ? q->from : "",
        .size = q->content_len,
        .is_distress = q->is_distress,
        .destination = &s->destination,
        .route_query = {
            .to = q->to, .from = "", .exclude = "", .stand_in = q->stand_in, .at_ms = q->at_ms}};
    if (!is_passed_on(q))
        s->search.route_query.from = s->search.source;
    if (redirected->count)
        s->recipient.extensions = BER_ITEM(*redirected, struct mts_recipient, 0)->extensions;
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

static int follow(struct resolution *r);

static int end_in_loop(struct mta_route_resolved *out)
{
    out->route.no_route = MTA_REDIRECTION_LOOP;
    out->obstacle = MTA_OBSTACLE_LOOP;
    return X4_OK;
}

/* Real mail never returns to an address in its redirection history, even if the rule that
 * redirected it from there would now let it pass. */
static int follow_unless_visited(struct resolution *r)
{
    const struct mts_recipient *recipient = r->for_rules.sent_as->recipients.items;
    struct ber_list history;

    if (mts_extension_get(&recipient->extensions, MTS_EXT_REDIRECTION_HISTORY, r->arena, &history))
        return X4_ENOMEM;
    BER_FOR(const struct mts_redirection, step, history) {
        if (or_address_equal(&step->intended.name.address, r->question.to))
            return end_in_loop(r->out);
    }
    return follow(r);
}

static int follow_redirection(struct resolution *r, const char *dn, const char *address,
                              const char *why)
{
    struct mta_route_question *q = &r->question;
    struct mta_route_resolved *out = r->out;
    struct or_address *to;
    int error;

    if (out->count == MTA_REDIRECTIONS || has_passed(out, dn))
        return end_in_loop(out);
    out->redirection[out->count].mailbox = dn;
    out->redirection[out->count].why = why;
    to = &out->redirection[out->count++].to;
    error = or_address_parse(slice_str(address), r->arena, to, NULL);
    if (!error && q->sent_as)
        error = mta_question_redirect(q, r->arena);
    if (!error && r->for_rules.sent_as)
        error = mta_question_redirect(&r->for_rules, r->arena);
    q->to = r->for_rules.to = to;
    if (q->from) /* a redirected message may go back the way it came */
        q->choices = NULL;
    q->from = NULL;
    if (error)
        return error;
    return out->rules ? follow_unless_visited(r) : follow(r);
}

/* A mailbox tests the size only on delivery, so it is sent a probe. */
static int ask_mailbox(struct resolution *r, struct mta_verdict *v)
{
    const struct mta_local *local = &r->lookups->mta->local;
    const struct conf_object *mailbox = local->find_dn(local->ctx, r->out->route.mailbox);
    const struct mts_apdu probe = {
        .which = MTS_PROBE + 1,
        .probe.content_length = {.present = true, .value = (int64_t)r->question.content_len}};
    const int error = local->screen(local->ctx, mailbox, (struct mta_senders){r->question.sent_as},
                                    r->lookups, v);
    struct mta_verdict probed;

    if (error || !v->delivered)
        return error;
    local->deliver(local->ctx, mailbox, &(struct mta_delivery){.apdu = &probe, .test_only = true},
                   &probed);
    probed.deputy = v->deputy;
    if (!probed.delivered)
        *v = probed;
    return X4_OK;
}

static int follow_recipient(struct resolution *r)
{
    struct mta *mta = r->lookups->mta;
    const struct mta_route_question *q = &r->question;
    struct mta_route_resolved *out = r->out;
    struct mta_route_explained *route = &out->route;
    struct mta_verdict v = {.delivered = true};
    struct mta_party party;
    int error =
        mta_find_party(mta->settings, &(struct or_name){.address = *q->to}, r->arena, &party);

    if (mta_party_is_list(&party))
        return end_at_list(mta, q, party.object, r->list_depth, out);
    if (mta_party_forwards(&party, &v))
        *route = (struct mta_route_explained){.mailbox = party.object->dn, .chosen = -1};
    else if (!error)
        error = mta_route_explain(mta, q, r->arena, route);
    if (!error && route->is_unknown)
        return mta_default_recipient(mta, q->to, &out->default_recipient);
    if (!error && route->no_route)
        out->obstacle = MTA_OBSTACLE_RESTRICTED;
    if (!error && route->mailbox && v.delivered)
        error = ask_mailbox(r, &v);
    if (error || v.delivered) {
        out->copy_to = v.keeps ? v.deputy : NULL;
        return error;
    }
    if (v.deputy)
        return follow_redirection(r, route->mailbox, v.deputy, v.text);
    route->no_route = v.text;
    out->obstacle = obstacle_at(mta, route->mailbox, &v);
    return X4_OK;
}

static int follow(struct resolution *r)
{
    const struct conf_rule *rule = NULL;
    const int error =
        r->out->rules ? find_rules(r->lookups->mta, &r->for_rules, r->arena, r->out, &rule) : X4_OK;

    if (error)
        return error;
    if (!rule)
        return follow_recipient(r);
    r->out->route = (struct mta_route_explained){.chosen = -1};
    if (rule->action == CONF_REDIRECT)
        return follow_redirection(r, rule->object->dn, rule->target, MTA_REDIRECTED_BY_RULE);
    r->out->obstacle = MTA_OBSTACLE_RESTRICTED;
    r->out->rejected_by = rule;
    r->out->route.no_route =
        arena_printf(r->arena, "the rule %s rejects it", conf_dn_leaf(rule->object->dn));
    return r->out->route.no_route ? X4_OK : X4_ENOMEM;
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
    error = address_check_relay(mapper.map, &r->for_rules.sent_as->originator.address, &to);
    if (error || !to.refusal)
        return error == X4_ENOMEM ? error : X4_OK;
    out->closed_gateway = gateway;
    if (!r->question.sent_as)
        return X4_OK;
    out->obstacle = MTA_OBSTACLE_RELAY;
    out->route.no_route = arena_printf(r->arena,
                                       "the gateway %s does not relay for this sender "
                                       "(relay-from), and %s is not in its local-domains",
                                       conf_dn_leaf(gateway->dn), out->internet_address);
    return out->route.no_route ? X4_OK : X4_ENOMEM;
}

static void clear_result(struct mta_route_resolved *out)
{
    out->route = (struct mta_route_explained){.chosen = -1};
    out->count = out->rule_count = 0;
    out->rules = NULL;
    out->rejected_by = NULL;
    out->closed_gateway = NULL;
    out->internet_address = NULL;
    out->default_recipient = out->copy_to = NULL;
    out->obstacle = MTA_NO_OBSTACLE;
}

int mta_route_resolve(struct mta_lookups *lookups, struct mta_route_question question,
                      struct arena *arena, struct mta_route_resolved *out)
{
    clear_result(out);
    return follow(&(struct resolution){lookups, arena, question, .out = out});
}

int mta_route_resolve_with_rules(struct mta_lookups *lookups, struct mta_route_question question,
                                 struct arena *arena, struct mta_route_resolved *out)
{
    const struct conf_rules *rules = lookups->mta->settings->mail_rules;
    struct resolution r = {lookups, arena, question, with_envelope(question), out};
    struct ber_list lists;
    int error = mts_extension_get(&r.for_rules.sent_as->extensions, MTS_EXT_DL_EXPANSION_HISTORY,
                                  arena, &lists);

    clear_result(out);
    if (error == X4_ENOMEM)
        return error;
    r.list_depth = error ? 0 : lists.count;
    if (or_address_absent(&r.for_rules.sent_as->originator.address))
        r.question.sent_as = NULL;
    if (is_passed_on(&r.for_rules))
        r.question.from = NULL;
    if (rules && !question.is_rule_copy) {
        out->rules = arena_array(arena, rules->count, sizeof(*out->rules));
        if (!out->rules)
            return X4_ENOMEM;
    }
    error = r.for_rules.sent_as->recipients.count ? follow_unless_visited(&r) : follow(&r);
    out->last = r.for_rules;
    if (error || out->route.no_route || out->route.chosen < 0)
        return error;
    return ask_gateway(&r);
}
