/* SPDX-License-Identifier: Apache-2.0 */
/* Observes a dry run for one address, which follows no members and no copies, and describes its
 * steps for operators (resolve.h). For an unknown name it finds the default recipient. */
#include "mta/forecast/resolve.h"

#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "conf/directory/rules/rules.h"
#include "mta/decide/decide.h"

/* ---- the end of a recipient ------------------------------------------------------------------ */

static int end_at(struct mta_route_end *out, enum mta_obstacle obstacle, const char *why)
{
    out->obstacle = obstacle;
    out->route.no_route = why;
    return why ? X4_OK : X4_ENOMEM;
}

/* Returns the rule, mailbox, contact or list that has taken the step, or NULL. */
static const struct conf_object *find_actor(struct mta_work *w, const struct mta_step *step)
{
    const struct or_name *name = &mta_work_fields(w, step->recipient)->name;
    const struct conf_object *mailbox;

    if (step->object)
        return step->object;
    if (w->decide.refusal || step->kind == MTA_STEP_RELAYED)
        return NULL;
    if (w->decide.acting_rule)
        return w->decide.acting_rule->object;
    mailbox = mta_work_mailbox(w, &name->address);
    return mailbox ? mailbox : mta_work_party(w, name).object;
}

static enum mta_obstacle obstacle_of(struct mta_work *w, const struct conf_object *actor,
                                     const struct mts_outcome *failure)
{
    if (failure->diagnostic == MTS_REDIRECTION_LOOP_DETECTED)
        return MTA_OBSTACLE_LOOP;
    if (actor && actor->class_->id == CONF_LIST) {
        /* X.411 has one diagnostic for a list that is empty and for one that is nested too deep. */
        const bool is_empty = failure->diagnostic == MTS_DL_EXPANSION_FAILURE &&
                              mta_work_expansions(w).count < MTA_LIST_DEPTH;

        return is_empty ? MTA_OBSTACLE_EMPTY_LIST : MTA_OBSTACLE_RESTRICTED;
    }
    if (failure->reason == MTS_RESTRICTED_DELIVERY)
        return MTA_OBSTACLE_RESTRICTED;
    if (failure->diagnostic == MTS_CONTENT_TOO_LONG)
        return MTA_OBSTACLE_SIZE;
    if (!actor || actor->class_->id != CONF_MAILBOX)
        return MTA_OBSTACLE_OTHER;
    /* It also has one diagnostic for a mailbox that is disabled and for one that is full. */
    return conf_bool(actor, "enabled") ? MTA_OBSTACLE_FULL : MTA_OBSTACLE_DISABLED;
}

/* Unlike the report, the text for operators names the rule. */
static int end_with_failure(struct mta_work *w, const struct conf_object *actor,
                            const struct mts_outcome *failure, struct mta_route_end *out)
{
    const struct conf_rule *rule = w->decide.acting_rule;

    if (!rule || rule->action != CONF_REJECT)
        return end_at(out, obstacle_of(w, actor, failure), failure->supplementary);
    out->rejected_by = rule;
    return end_at(out, MTA_OBSTACLE_RESTRICTED,
                  arena_printf(w->arena, "the rule %s rejects it", conf_dn_leaf(rule->object->dn)));
}

/* x400gw applies its relay policy only after x400d has routed the mail to it. */
static int ask_gateway(struct mta_work *w, const struct or_address *recipient,
                       struct mta_route_end *out)
{
    const struct mta_settings *s = w->mta->settings;
    const char *dn = out->route.candidate[out->route.chosen].connector;
    const struct conf_object *gateway =
        conf_gateway_behind(s->directory, directory_find(s->directory, dn));
    struct address_mapper mapper = {.map = NULL};
    struct address_result to;
    int error;

    if (!gateway || gateway->class_->id != CONF_GATEWAY)
        return X4_OK;
    mapper.map = conf_gateway_map(s->directory, gateway);
    error = address_to_internet(&mapper, recipient, ADDRESS_RECIPIENT, w->arena, &to);
    if (error || to.refusal)
        return error == X4_ENOMEM ? error : X4_OK;
    /* The connector to another of our MTAs also carries mail that is not for its gateway. */
    if (to.rule != ADDRESS_BY_DDA && conf_gateway_is_elsewhere(s->directory, gateway, s->server))
        return X4_OK;
    out->internet_address = (const char *)to.internet.p;
    error = address_check_relay(mapper.map, &mta_work_envelope(w)->originator.address, &to);
    if (error || !to.refusal)
        return error == X4_ENOMEM ? error : X4_OK;
    out->closed_gateway = gateway;
    if (mta_dry_run_is_anonymous(w))
        return X4_OK;
    return end_at(out, MTA_OBSTACLE_RELAY,
                  arena_printf(w->arena,
                               "the gateway %s does not relay for this sender "
                               "(relay-from), and %s is not in its local-domains",
                               conf_dn_leaf(gateway->dn), out->internet_address));
}

static int end_at_connector(struct mta_work *w, const struct or_address *to,
                            struct mta_route_end *out)
{
    const struct mta_route_explained *route = &out->route;

    if (!route->no_route)
        return route->chosen >= 0 ? ask_gateway(w, to, out) : X4_OK;
    if (route->is_unknown)
        return mta_default_recipient(w->mta, to, &out->default_recipient);
    return end_at(out, route->needs_1988 ? MTA_OBSTACLE_OTHER : MTA_OBSTACLE_RESTRICTED,
                  route->no_route);
}

static int explain_route(const struct mta_route_question *q, struct mta_work *w, uint32_t recipient,
                         struct mta_route_explained *out)
{
    struct mta_route_query query = mta_route_query_for(w, recipient, "");

    if (q->choices && w == w->dry_run->original)
        query.choices = q->choices;
    return mta_route_explain(w->mta, &query, q->is_brief, w->arena, out);
}

int mta_route_describe_end(const struct mta_route_question *q, struct mta_work *w,
                           const struct mta_step *step, struct mta_route_end *out)
{
    const struct conf_object *actor = find_actor(w, step);
    const bool is_mailbox = actor && actor->class_->id == CONF_MAILBOX;
    int error = X4_OK;

    *out = (struct mta_route_end){.route.chosen = -1};
    /* A full answer also shows the connectors that a mailbox takes precedence over. */
    if (step->kind == MTA_STEP_RELAYED || (is_mailbox && !q->is_brief))
        error = explain_route(q, w, step->recipient, &out->route);
    else if (actor && actor->class_->id == CONF_LIST)
        out->route.list = actor->dn;
    else if (actor && actor->class_->id != CONF_RULE)
        out->route.mailbox = actor->dn;
    if (error || w->error)
        return error ? error : w->error;
    if (step->kind == MTA_STEP_RELAYED)
        return end_at_connector(w, &mta_work_fields(w, step->recipient)->name.address, out);
    return step->failure ? end_with_failure(w, actor, step->failure, out) : X4_OK;
}

/* ---- the path to that end -------------------------------------------------------------------- */

struct resolution {
    const struct mta_route_question *question;
    struct mta_route_resolved *out;
};

static void note_rule(struct mta_route_resolved *out, const struct mta_step *step)
{
    for (size_t i = 0; i < out->rule_count; i++) {
        if (out->rules[i].rule == step->rule)
            return;
    }
    out->rules[out->rule_count++] = (struct mta_resolved_rule){step->rule, step->is_uncertain};
}

static int note_redirection(struct mta_route_resolved *out, struct mta_work *w,
                            const struct mta_step *step)
{
    const struct conf_object *actor = find_actor(w, step);
    const size_t n = out->count;

    if (!actor || n == MTA_REDIRECTIONS)
        return w->error;
    out->count++;
    out->redirection[n].mailbox = actor->dn;
    out->redirection[n].why = step->why;
    return or_address_parse(slice_str(step->address), w->arena, &out->redirection[n].to, NULL);
}

static int observe(void *resolution, struct mta_work *w, const struct mta_step *step)
{
    const struct resolution *r = resolution;

    switch (step->kind) {
    case MTA_STEP_RULE: note_rule(r->out, step); return X4_OK;
    case MTA_STEP_REDIRECTED: return note_redirection(r->out, w, step);
    case MTA_STEP_COPIED: r->out->copy_to = step->address; return X4_OK;
    case MTA_STEP_LIST: r->out->end.route.list = step->object->dn; return X4_OK;
    default: return mta_route_describe_end(r->question, w, step, &r->out->end);
    }
}

int mta_route_resolve(struct mta_lookups *lookups, struct mta_route_question question,
                      struct arena *arena, struct mta_route_resolved *out)
{
    const struct conf_rules *rules = lookups->mta->settings->mail_rules;
    struct resolution r = {&question, out};
    struct mta_dry_run run = {.observe = observe, .ctx = &r, .arena = arena, .quotas = lookups};
    int error;

    out->end = (struct mta_route_end){.route.chosen = -1};
    out->count = out->rule_count = 0;
    out->copy_to = NULL;
    out->rules = arena_array(arena, rules ? rules->count : 0, sizeof(*out->rules));
    error = out->rules ? mta_question_run(&question, &run) : X4_ENOMEM;
    if (!error)
        error = mta_question_test_originator(lookups->mta, &question, &out->originator_refusal);
    /* The refusal does not hide another obstacle, because x400gw also asks about addresses that a
     * sender merely claims. */
    if (error || !out->originator_refusal || out->end.route.no_route)
        return error;
    return end_at(&out->end, MTA_OBSTACLE_OTHER, out->originator_refusal);
}

const struct conf_rule *mta_find_rejecting_rule(struct mta *mta, struct mta_route_question question,
                                                struct arena *arena)
{
    struct mta_route_resolved resolved;
    struct mta_lookups lookups;
    int error;

    mta_lookups_init(&lookups, mta);
    lookups.ignores_quotas = question.is_brief = true;
    error = mta_route_resolve(&lookups, question, arena, &resolved);
    mta_lookups_free(&lookups);
    return error || resolved.count > 0 ? NULL : resolved.end.rejected_by;
}
