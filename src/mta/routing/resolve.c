/* SPDX-License-Identifier: Apache-2.0 */
/* Follows an address through the deputies of mailboxes, without sending anything, until it reaches
 * a mailbox, a list, a connector, or an obstacle at which mail would be returned (resolve.h). Lists
 * are not expanded. For an unknown name it finds the default recipient. */
#include "mta/routing/resolve.h"

#include "mta/config/blank_admd.h"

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
                       const struct conf_object *list, struct mta_route_resolved *out)
{
    const int is_empty = out->count ? mta_list_reaches_nobody(mta_directory(mta), list) : 0;
    const struct mta_list_refusal r =
        mta_list_refusal(mta, list, (struct mta_senders){q->sent_as}, q->content_len, 0);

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
    return mailbox && conf_bool(mailbox, "enabled") ? MTA_OBSTACLE_FULL : MTA_OBSTACLE_DISABLED;
}

/* Delivery restrictions also apply to the mailboxes that have redirected a message. So the envelope
 * of the question gets a recipient whose redirection history names them. */
static int record_redirection(struct mta *mta, struct mta_route_question *q, struct arena *arena)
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
    mts_utctime_print(mta_wall(mta), now);
    *step = (struct mts_redirection){.intended = {.name.address = *q->to, .time = slice_str(now)},
                                     .reason = MTS_REDIRECT_RECIPIENT_ASSIGNED};
    env->recipients = (struct ber_list){.items = r, .count = 1};
    q->sent_as = env;
    return mts_extension_set(&r->extensions, MTS_EXT_REDIRECTION_HISTORY, &history, arena);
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

/* Sets *last to the rule that rejects or redirects the address, or to NULL. If `out` is not NULL,
 * it gets all rules up to that one. */
static int find_rules(struct mta *mta, const struct mta_route_question *q, struct arena *arena,
                      struct mta_route_resolved *out, const struct conf_rule **last)
{
    const struct ber_list *redirected = &q->sent_as->recipients; /* see record_redirection() */
    struct mts_recipient recipient = {.name.address = *q->to};
    struct mta_destination destination = {.has_route = false};
    struct mta_rule_search search = {
        .mta = mta,
        .arena = arena,
        .envelope = q->sent_as,
        .recipient = &recipient,
        .source = q->from ? q->from : "",
        .size = q->content_len,
        .destination = &destination,
        .route_query = {.to = q->to, .from = "", .exclude = "", .at_ms = q->at_ms}};
    const struct or_address *originator = &q->sent_as->originator.address;
    const struct conf_object *sender = NULL;
    int error = mta_find_mailbox(mta, q->to, &destination.mailbox);

    if (!error && !or_address_absent(originator))
        error = mta_find_mailbox(mta, originator, &sender);
    if (error)
        return error;
    search.unknown_fields = unknown_fields(q, sender != NULL);
    if (redirected->count == 0) /* A redirected message may go back the way it came. */
        search.route_query.from = search.source;
    if (redirected->count)
        recipient.extensions = BER_ITEM(*redirected, struct mts_recipient, 0)->extensions;
    while ((*last = mta_rule_search_next(&search))) {
        const bool is_final = (*last)->action == CONF_REJECT || (*last)->action == CONF_REDIRECT;
        const bool is_uncertain = search.mail.is_uncertain || may_be_report(mta, q);

        if (out)
            note_rule(out, (struct mta_resolved_rule){*last, is_uncertain});
        if (is_final && !is_uncertain)
            break;
    }
    return search.mail.error;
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

static int follow_redirection(struct resolution *r, const char *dn, const char *address,
                              const char *why)
{
    struct mta_route_question *q = &r->question;
    struct mta_route_resolved *out = r->out;
    struct or_address *to;
    int error;

    if (out->count == MTA_REDIRECTIONS || has_passed(out, dn)) {
        out->route.no_route = MTA_REDIRECTION_LOOP;
        out->obstacle = MTA_OBSTACLE_LOOP;
        return X4_OK;
    }
    out->redirection[out->count].mailbox = dn;
    out->redirection[out->count].why = why;
    to = &out->redirection[out->count++].to;
    error = or_address_parse(slice_str(address), r->arena, to, NULL);
    if (!error && q->sent_as)
        error = record_redirection(r->lookups->mta, q, r->arena);
    if (!error && out->rules)
        error = record_redirection(r->lookups->mta, &r->for_rules, r->arena);
    q->to = r->for_rules.to = to;
    if (q->from) /* a redirected message may go back the way it came */
        q->choices = NULL;
    q->from = NULL;
    return error ? error : follow(r);
}

static int follow_recipient(struct resolution *r)
{
    struct mta *mta = r->lookups->mta;
    const struct mta_local *local = &mta->local;
    const struct mta_route_question *q = &r->question;
    struct mta_route_resolved *out = r->out;
    struct mta_route_explained *route = &out->route;
    struct mta_verdict v = {.delivered = true};
    struct mta_party party;
    int error =
        mta_find_party(mta->settings, &(struct or_name){.address = *q->to}, r->arena, &party);

    if (mta_party_is_list(&party))
        return end_at_list(mta, q, party.object, out);
    if (mta_party_forwards(&party, &v))
        *route = (struct mta_route_explained){.mailbox = party.object->dn, .chosen = -1};
    else if (!error)
        error = mta_route_explain(mta, q, r->arena, route);
    if (!error && route->is_unknown)
        return mta_default_recipient(mta, q->to, &out->default_recipient);
    if (!error && route->no_route)
        out->obstacle = MTA_OBSTACLE_RESTRICTED;
    if (!error && route->mailbox && v.delivered)
        error = local->screen(local->ctx, local->find_dn(local->ctx, route->mailbox),
                              (struct mta_senders){q->sent_as}, r->lookups, &v);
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
    r->out->route.no_route =
        arena_printf(r->arena, "the rule %s rejects it", conf_dn_leaf(rule->object->dn));
    return r->out->route.no_route ? X4_OK : X4_ENOMEM;
}

static void clear_result(struct mta_route_resolved *out)
{
    out->count = out->rule_count = 0;
    out->rules = NULL;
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

    if (!rules)
        return mta_route_resolve(lookups, question, arena, out);
    clear_result(out);
    out->rules = arena_array(arena, rules->count, sizeof(*out->rules));
    return out->rules ? follow(&r) : X4_ENOMEM;
}
