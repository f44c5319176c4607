/* SPDX-License-Identifier: Apache-2.0 */
/* Observes a dry run that follows list members and copies too, and collects the final recipients
 * (forecast.h). */
#include "mta/forecast/forecast.h"

#include "mta/decide/mail_rules.h"

struct collector {
    const struct mta_route_question *question;
    struct arena *arena;
    struct mta_forecast *out;
    struct mta_forecast_end **last_end;
};

static int add_end(struct collector *c, const struct mta_forecast_end *end)
{
    struct mta_forecast_end *kept = arena_alloc(c->arena, sizeof(*kept));

    if (!kept)
        return X4_ENOMEM;
    *kept = *end;
    *c->last_end = kept;
    c->last_end = &kept->next;
    return X4_OK;
}

static void note_rule(struct mta_forecast *out, const struct mta_work *w,
                      const struct mta_step *step)
{
    const struct conf_rule *rule = step->rule;

    if (step->is_uncertain) {
        out->possible = rule;
        return;
    }
    out->has_met_watched |= rule == out->watched;
    if (rule->action == CONF_HOLD && !out->held_by)
        out->held_by = rule;
    if ((rule->action == CONF_REJECT || rule->action == CONF_REDIRECT) && w == w->dry_run->original)
        out->taken_by = rule;
}

/* The histories in the envelope show whether the mail has passed the target of the rule. */
static bool is_after_watched(const struct mta_forecast *out, struct mta_work *w, uint32_t recipient)
{
    const struct conf_rule *rule = out->watched;
    struct mta_rule_search search = {.mta = w->mta,
                                     .arena = w->arena,
                                     .envelope = mta_work_envelope(w),
                                     .recipient = mta_work_fields(w, recipient),
                                     .redirectors = w->routing.redirectors};

    if (!out->has_met_watched)
        return false;
    if (rule == w->decide.acting_rule)
        return true;
    if (!rule->target || (rule->action == CONF_COPY) != mta_is_rule_copy(w))
        return false;
    return mta_rule_search_has_reached_target(&search, rule);
}

static const char *destination_of(const struct mta_route_explained *route)
{
    if (route->chosen >= 0)
        return route->candidate[route->chosen].connector;
    return route->list ? route->list : route->mailbox;
}

static int note_end(struct collector *c, struct mta_work *w, const struct mta_step *step)
{
    const struct mta_dry_run *run = w->dry_run;
    struct mta_route_end end;
    const int error = mta_route_describe_end(c->question, w, step, &end);

    if (error)
        return error;
    return add_end(c, &(struct mta_forecast_end){
                          .address = mta_work_fields(w, step->recipient)->name.address,
                          .dn = destination_of(&end.route),
                          .why = end.route.no_route,
                          .obstacle = end.obstacle,
                          .rejected_by = end.rejected_by,
                          .closed_gateway = end.closed_gateway,
                          .internet_address = end.internet_address,
                          .is_copy = run->is_copy,
                          .is_held = run->is_released,
                          .is_direct = w == run->original && end.obstacle != MTA_OBSTACLE_LOOP,
                          .is_after_watched = is_after_watched(c->out, w, step->recipient)});
}

static int observe(void *collector, struct mta_work *w, const struct mta_step *step)
{
    struct collector *c = collector;

    switch (step->kind) {
    case MTA_STEP_RULE: note_rule(c->out, w, step); return X4_OK;
    case MTA_STEP_DELIVERED:
    case MTA_STEP_RELAYED:
    case MTA_STEP_FAILED: return note_end(c, w, step);
    default: return X4_OK;
    }
}

int mta_forecast(struct mta_lookups *lookups, struct mta_route_question question,
                 struct arena *arena, struct mta_forecast *out)
{
    struct collector c = {&question, arena, out, &out->ends};
    struct mta_dry_run run = {.observe = observe,
                              .ctx = &c,
                              .arena = arena,
                              .quotas = lookups,
                              .branch_limit = out->limit};
    struct mta_party sender = {.object = NULL};
    const char *refusal;
    int error = mta_question_test_originator(lookups->mta, &question, &refusal);

    if (!error && question.from && question.sent_as)
        error = mta_party_of(mta_directory(lookups->mta), &question.sent_as->originator, arena,
                             &sender);
    if (error)
        return error;
    out->may_be_spoofed = sender.object && sender.object->class_->id != CONF_CONTACT;
    if (refusal)
        return add_end(&c, &(struct mta_forecast_end){.address = *question.to,
                                                      .why = refusal,
                                                      .obstacle = MTA_OBSTACLE_OTHER,
                                                      .is_direct = true});
    question.is_brief = true;
    error = mta_question_run(&question, &run);
    out->is_partial = run.is_partial;
    return error;
}
