/* SPDX-License-Identifier: Apache-2.0 */
/* Tries each new or changed mail rule on sample messages (rule_preview.h).
 *
 * The terms of a condition are independent of each other, so not every pair of a sender and a
 * recipient is needed. Each sender is tried with a few recipients, and each recipient with a few
 * senders. */
#include "management/impact/rules/rule_preview.h"

#include "mta/config/lists.h"

enum {
    RULES_PREVIEWED = 100,
    COUNTERPARTS_OF_A_KIND = 2,
    FEW_MEMBERS = 2,
    /* The list members that are followed for one rule, beyond the first few of each list. */
    MEMBERS_FOLLOWED = 5000,
    MEMBERS_FOLLOWED_IN_LARGE_SITE = 32,
};

/* The copies that other rules make matter only in an example. */
static struct mta_forecast follow(struct rule_trial *t, struct mta_route_question question,
                                  size_t members, bool is_example)
{
    struct mta_offline_router *router = t->impact->route_diff->after;
    struct mta_forecast forecast = {.limit = members, .watched = t->rule};
    int error;

    arena_reset(&t->scratch);
    if (is_example)
        error = mta_offline_forecast(router, question, &t->scratch, &forecast);
    else
        error = mta_offline_forecast_without_copies(router, question, &t->scratch, &forecast);
    t->impact->is_out_of_memory |= error != X4_OK;
    return forecast;
}

/* Uses at most half of what is left, so that later lists get their share. */
static struct mta_forecast follow_further(struct rule_trial *t, struct mta_route_question question,
                                          bool is_example)
{
    const size_t share = FEW_MEMBERS + t->members_left / 2;
    const struct mta_forecast forecast =
        follow(t, question, share < MTA_MEMBERS_AT_ONCE ? share : MTA_MEMBERS_AT_ONCE, is_example);

    for (const struct mta_forecast_end *end = forecast.ends; end && t->members_left;
         end = end->next)
        t->members_left--;
    t->has_long_list |= forecast.is_partial;
    return forecast;
}

/* Returns true if the rule applies to the message. */
static bool try_message(struct rule_trial *t, struct rule_party *sender,
                        struct rule_party *recipient)
{
    const struct mta_route_question question = rule_question(t, sender, recipient);
    const bool is_example = rule_wants_example(t, sender, recipient);
    const bool checks_target = t->rule->target && sender->source && !sender->is_affected;
    struct mta_forecast forecast = follow(t, question, 0, false);

    if (forecast.is_partial && (!forecast.has_met_watched || checks_target))
        forecast = follow_further(t, question, false);
    /* Redirected mail passes the rules again, so an earlier redirection need not hide the rule. */
    if (recipient->is_selected && !forecast.has_met_watched && forecast.taken_by &&
        forecast.taken_by < t->rule)
        t->earlier = forecast.taken_by;
    if (!forecast.has_met_watched)
        return false;
    if (is_example) {
        forecast = follow_further(t, question, true);
        rule_add_example(t, sender, recipient, &forecast);
    }
    if (t->is_new)
        rule_warn_of_sample(t, sender, recipient, &forecast);
    sender->is_affected = recipient->is_affected = true;
    return true;
}

static void try_sender(struct rule_trial *t, struct rule_party *sender)
{
    size_t tried[PARTY_KINDS][2] = {{0}};

    for (struct rule_party *to = t->recipients.first; to; to = to->next) {
        if (!to->is_affected && !to->is_selected)
            continue;
        if (tried[to->kind][to->is_affected]++ < COUNTERPARTS_OF_A_KIND &&
            try_message(t, sender, to))
            return;
    }
}

/* The rule may also apply to the members or the forwarding recipient of a recipient. */
static bool may_be_affected(const struct rule_trial *t, const struct rule_party *recipient)
{
    return recipient->is_selected || recipient->kind != PARTY_MAILBOX ||
           conf_any_deputy(recipient->object) || t->impact->after->mail_rules->may_redirect;
}

static void try_recipient(struct rule_trial *t, struct rule_party *recipient)
{
    size_t tried[PARTY_KINDS] = {0};
    const size_t most = recipient->is_selected ? COUNTERPARTS_OF_A_KIND : 1;

    for (struct rule_party *from = t->senders.first; from; from = from->next) {
        if (from->is_selected && tried[from->kind]++ < most && try_message(t, from, recipient))
            return;
    }
}

static void try_samples(struct rule_trial *t)
{
    t->members_left = rule_site_is_large(t) ? MEMBERS_FOLLOWED_IN_LARGE_SITE : MEMBERS_FOLLOWED;
    for (struct rule_party *to = t->recipients.first; to; to = to->next) {
        if (may_be_affected(t, to))
            try_recipient(t, to);
    }
    for (struct rule_party *from = t->senders.first; from; from = from->next) {
        if (from->is_selected)
            try_sender(t, from);
    }
}

static void preview(struct rule_trial *t)
{
    struct impact *h = t->impact;

    if (!h->rule_previews)
        h->rule_previews = json_array();
    if (json_array_size(h->rule_previews) == RULES_PREVIEWED) {
        if (t->is_new && impact_is_first(h, IMPACT_RULE_CONDITION, SLICE_LIT("limit")))
            impact_report(h, IMPACT_RULE_CONDITION, t->rule->object,
                          "this rule and the later ones were not checked, because more than %d "
                          "rules change at once",
                          RULES_PREVIEWED);
        return;
    }
    t->examples = json_array();
    if (t->rule->is_enabled) {
        rule_choose_message(t);
        rule_choose_parties(t);
        if (!t->unsatisfied)
            try_samples(t);
        if (t->is_new)
            rule_warn_of_results(t);
    }
    h->is_out_of_memory |= json_array_append_new(h->rule_previews, rule_summarize(t)) != 0;
    json_decref(t->examples);
}

static bool acts_differently(const struct conf_object *before, const struct conf_object *after)
{
    return !before || !conf_bool(before, "enabled") || conf_differs(before, after, "condition") ||
           conf_differs(before, after, "action") || conf_differs(before, after, "target");
}

/* Most rules keep their place, so the search begins there. */
static const struct conf_rule *find_compiled(const struct conf_rules *rules,
                                             const struct conf_object *object, size_t place)
{
    for (size_t i = 0; rules && i < rules->count; i++) {
        const struct conf_rule *rule = &rules->rule[(place + i) % rules->count];

        if (rule->object == object)
            return rule;
    }
    return NULL;
}

void impact_preview_rules(struct impact *h)
{
    const struct conf_rules *rules = h->after->mail_rules;

    for (size_t i = 0; rules && !h->renamed && i < rules->count; i++) {
        const struct conf_rule *rule = &rules->rule[i];
        const struct conf_rule *same = find_compiled(h->before->mail_rules, rule->object, i);
        struct rule_trial t = {.impact = h, .directory = h->after->directory, .rule = rule};

        arena_init(&t.arena, MTA_FORECAST_ARENA);
        arena_init(&t.scratch, MTA_FORECAST_ARENA);
        if (!same) {
            t.is_new = acts_differently(directory_find(h->before->directory, rule->object->dn),
                                        rule->object);
            preview(&t);
        } else if (rule->is_enabled && !h->is_sync) {
            rule_warn_of_new_meaning(&t, same);
        }
        arena_free(&t.scratch);
        arena_free(&t.arena);
    }
}
