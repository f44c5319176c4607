/* SPDX-License-Identifier: Apache-2.0 */
/* Warns of a mail rule whose condition is valid, but selects all mail or hardly any. */
#include "conf/directory/rules/condition.h"
#include "management/impact/checks.h"

static bool is_address(const struct filter_term *term)
{
    return term->field == CONF_RULE_FROM || term->field == CONF_RULE_TO;
}

static bool selects_all_mail(const struct filter *condition)
{
    for (const struct filter_term *term = condition->terms; term; term = term->next) {
        if (term->negated || !is_address(term) || !filter_value_is(term->values, SLICE_LIT("*")))
            return false;
    }
    return true;
}

/* Sizes, address spaces and wildcards can narrow each other down, but plain values cannot. */
static bool requires_plain_value(const struct filter_term *term)
{
    if (term->negated || term->field == CONF_RULE_SIZE)
        return false;
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (slice_find(v->text, SLICE_LIT("*")) || slice_find(v->text, SLICE_LIT("=")))
            return false;
    }
    return true;
}

static void check_term(struct impact *h, const struct conf_object *rule,
                       const struct filter_term *term)
{
    const struct filter_term *next = term->next;

    if (term->field == CONF_RULE_SIZE && term->relation == FILTER_EQUAL)
        impact_report(h, IMPACT_RULE_CONDITION, rule,
                      "'%.*s' tests for exactly this size; for larger messages, use size>",
                      SLICE_ARG(term->typed));
    if (!next || next->field != term->field)
        return;
    if (requires_plain_value(term) && requires_plain_value(next))
        impact_report(h, IMPACT_RULE_CONDITION, rule,
                      "'%.*s' and '%.*s' must both match; to match either value, list the values "
                      "in one term, separated by a comma",
                      SLICE_ARG(term->typed), SLICE_ARG(next->typed));
}

static bool is_unchanged(const struct conf_object *before, const struct conf_object *after)
{
    return before && conf_bool(before, "enabled") && !conf_differs(before, after, "condition") &&
           !conf_differs(before, after, "action");
}

void impact_check_rule(struct impact *h, const struct conf_object *before,
                       const struct conf_object *after)
{
    const struct filter *condition;
    struct filter_error unused;

    if (!after || !conf_bool(after, "enabled") || is_unchanged(before, after))
        return;
    if (conf_rule_parse(after, &h->arena, &condition, &unused)) {
        h->is_out_of_memory = true; /* The syntax has already been checked. */
        return;
    }
    if (conf_enum(after, "action") == CONF_REJECT && selects_all_mail(condition))
        impact_report(h, IMPACT_RULE_CONDITION, after,
                      "all mail will bounce, including local and outbound mail");
    for (const struct filter_term *term = condition->terms; term; term = term->next)
        check_term(h, after, term);
}
