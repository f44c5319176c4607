/* SPDX-License-Identifier: Apache-2.0 */
/* Warns if a rule probably does not do what its author meant (rule_preview.h). A sample can miss
 * the mail that a rule is for, so "never matches" is reported only if the samples cover every case.
 */
#include "management/impact/rules/rule_preview.h"

#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "management/common/forecast_text.h"
#include "management/impact/delivery/delivery_diff.h"
#include "text/ascii_text.h"

enum { TINY_SIZE = 100 }; /* Hardly any content is this short. */

#define WARN(t, ...)                                                                               \
    impact_report((t)->impact, IMPACT_RULE_CONDITION, (t)->rule->object, __VA_ARGS__)

static const struct rule_side *side_of(const struct rule_trial *t, const struct filter_term *term)
{
    return RECIPIENT_FIELDS & 1u << term->field ? &t->recipients : &t->senders;
}

/* ---- values that select more than they name -------------------------------------------------- */

static bool is_main_internet_address(struct rule_trial *t, const struct filter_value *v,
                                     const struct conf_object *owner)
{
    const struct conf_object *gateway = NULL;
    struct or_address address;

    if (or_address_parse(slice_str(conf_item(owner, "addresses", 0)), &t->arena, &address, NULL))
        return false;
    while ((gateway = directory_next(t->directory, CONF_GATEWAY, gateway))) {
        const struct address_mapper mapper = {.map = conf_gateway_map(t->directory, gateway)};
        struct address_result mapped;

        if (address_to_internet(&mapper, &address, ADDRESS_HEADING, &t->arena, &mapped) == X4_OK &&
            !mapped.refusal && filter_value_is(v, mapped.internet))
            return true;
    }
    return false;
}

static void check_owner(struct rule_trial *t, const struct filter_term *term,
                        const struct filter_value *v)
{
    const struct conf_rule_value *meaning = &t->rule->values[v->index];
    const struct conf_object *owner = meaning->owner;
    const char *name = conf_dn_leaf(owner->dn);
    bool is_one_of_several;

    if (term->field == CONF_RULE_FROM && owner->class_->id == CONF_LIST) {
        WARN(t,
             "'%.*s' tests for the address of the list %s, and not for its members; to select the "
             "members, use from-member-of:\"%s\"",
             SLICE_ARG(term->typed), name, name);
        return;
    }
    if (conf_rule_find_named(t->directory, t->rule->object, term->field, v))
        return;
    is_one_of_several = meaning->is_internet ? !is_main_internet_address(t, v, owner)
                                             : conf_count(owner, "addresses") > 1;
    if (is_one_of_several)
        WARN(t,
             "'%.*s' selects all addresses of the %s %s, not only this one. To treat an address "
             "separately, give it a mailbox or list of its own",
             SLICE_ARG(v->text), owner->class_->name, name);
}

/* Finds a local mailbox that a value selects although it seems to mean somebody else. */
static void check_bystanders(struct rule_trial *t, const struct filter_term *term,
                             const struct filter_value *v)
{
    const struct conf_rule_value *meaning = &t->rule->values[v->index];
    const bool is_any_internet = slice_eq(v->text, SLICE_LIT("*@*"));
    const char *remote_term = term->field == CONF_RULE_TO ? "recipient:remote" : "connector:*";

    if (term->negated || !(is_any_internet || (meaning->owner && meaning->space)))
        return;
    for (const struct rule_party *p = side_of(t, term)->first; p; p = p->next) {
        if (!p->object || !p->is_selected || p->is_named || !rule_value_selects(t, term, v, p))
            continue;
        if (is_any_internet)
            WARN(t,
                 "'*@*' also selects local users such as %s, because they have Internet addresses; "
                 "to exclude them, add %s",
                 p->name, remote_term);
        else
            WARN(t,
                 "'%.*s' also selects %s, whose address has the same attributes and more; to "
                 "select only %s, use that name",
                 SLICE_ARG(v->text), p->name, conf_dn_leaf(meaning->owner->dn));
        return;
    }
}

void rule_warn_of_new_meaning(struct rule_trial *t, const struct conf_rule *before)
{
    RULE_TERMS(term, t->rule) {
        TERM_VALUES(v, term) {
            const struct conf_rule_value *was = &before->values[v->index];
            const struct conf_rule_value *is = &t->rule->values[v->index];

            if (was->owner && is->is_aftn)
                WARN(t,
                     "'%.*s' will no longer mean the %s of that name, but an AFTN address; change "
                     "or delete the rule",
                     SLICE_ARG(v->text), was->owner->class_->name);
            if (is->owner && !was->owner)
                check_owner(t, term, v);
        }
    }
}

/* ---- values and terms that never match ------------------------------------------------------- */

/* Returns true if the value selects a sample that was not made up for it. */
static bool selects_existing(struct rule_trial *t, const struct filter_term *term,
                             const struct filter_value *v)
{
    for (const struct rule_party *p = side_of(t, term)->first; p; p = p->next) {
        if (p->kind != PARTY_ADDRESS && rule_value_selects(t, term, v, p))
            return true;
    }
    return false;
}

static void check_aftn_pattern(struct rule_trial *t, const struct filter_term *term,
                               const struct filter_value *v)
{
    const bool has_air_traffic =
        directory_next_of(t->directory, CONF_AIR_GATEWAY_CLASSES | 1u << CONF_AFTN_TABLES, NULL) !=
        NULL;

    if (strlen(rule_fill_wildcards(t, v->text, "")) > AFTN_LETTERS)
        WARN(t,
             "'%.*s' can never match: capitals are read as an AFTN address, which has only eight "
             "letters",
             SLICE_ARG(v->text));
    else if (!has_air_traffic && !selects_existing(t, term, v))
        WARN(t,
             "'%.*s' is read as a pattern for AFTN addresses, but this site has no AFTN tables or "
             "gateway. To match surnames, use \"S=%.*s\"",
             SLICE_ARG(v->text), SLICE_ARG(v->text));
}

static const char *advice_for_internet_value(struct slice text)
{
    if (slice_find(text, SLICE_LIT(";")))
        return "; separate several addresses with commas";
    if (!text_is_ascii(text))
        return "; write an international domain in its ASCII form, which begins with xn--";
    return "";
}

/* Each Internet address or pattern has a sample that was made from it, if any address can match. */
static void check_internet_value(struct rule_trial *t, const struct filter_term *term,
                                 const struct filter_value *v)
{
    for (const struct rule_party *p = side_of(t, term)->first; p; p = p->next) {
        if (rule_value_selects(t, term, v, p))
            return;
    }
    WARN(t, "no address was found that matches '%.*s'%s", SLICE_ARG(v->text),
         advice_for_internet_value(v->text));
}

static void check_size(struct rule_trial *t, const struct filter_term *term,
                       const struct filter_value *v)
{
    const bool lacks_unit = v->text.p[v->text.len - 1] <= '9';

    if (term->relation == FILTER_EQUAL)
        WARN(t, "'%.*s' tests for exactly this size; for larger messages, use size>",
             SLICE_ARG(term->typed));
    else if (lacks_unit && v->number > 0 && v->number <= TINY_SIZE)
        WARN(t, "the size in '%.*s' is in bytes; for MiB, write %lldM", SLICE_ARG(term->typed),
             (long long)v->number);
}

static void check_value(struct rule_trial *t, const struct filter_term *term,
                        const struct filter_value *v)
{
    const struct conf_rule_value *meaning = &t->rule->values[v->index];
    const bool is_pattern = rule_value_has_wildcard(v);

    switch (term->field) {
    case CONF_RULE_SIZE: check_size(t, term, v); break;
    case CONF_RULE_CONTENT_TYPE:
        if (meaning->content_type.which)
            break;
        t->unsatisfied &= ~(1u << term->field); /* Not every type that matches has been tried. */
        if (!is_pattern)
            WARN(t, "'%.*s' can never match; a content type is " MTS_CONTENT_TYPE_FORMS,
                 SLICE_ARG(v->text));
        break;
    case CONF_RULE_CONNECTOR:
    case CONF_RULE_MAILBOX:
        if (is_pattern && v->text.len > 1 && !t->senders.lacks_example &&
            !selects_existing(t, term, v))
            WARN(t, "'%.*s' matches the name of no %s", SLICE_ARG(v->text),
                 t->rule->condition->fields[term->field].name);
        break;
    case CONF_RULE_FROM:
    case CONF_RULE_TO:
        if (meaning->owner)
            check_owner(t, term, v);
        if (meaning->is_aftn && is_pattern)
            check_aftn_pattern(t, term, v);
        if (meaning->is_internet && !meaning->owner)
            check_internet_value(t, term, v);
        check_bystanders(t, term, v);
        break;
    default: break;
    }
}

/* Returns true if the samples include every address that the term selects. */
static bool is_enumerated(const struct rule_trial *t, const struct filter_term *term)
{
    if (term->field != CONF_RULE_FROM && term->field != CONF_RULE_TO &&
        term->field != CONF_RULE_MAILBOX)
        return false;
    if (term->negated)
        return term->field != CONF_RULE_MAILBOX && slice_eq(term->values->text, SLICE_LIT("*"));
    TERM_VALUES(v, term) {
        if (rule_value_has_wildcard(v) || t->rule->values[v->index].space)
            return false;
    }
    return true;
}

/* Returns true if the term selects whole connectors or Internet domains. Two such terms overlap
 * only if they have a value in common, and that value has a sample. */
static bool selects_whole_groups(const struct filter_term *term)
{
    TERM_VALUES(v, term) {
        const bool is_domain =
            slice_has_prefix(v->text, "*@") && !slice_find(slice_from(v->text, 1), SLICE_LIT("*"));
        const bool is_connector = term->field == CONF_RULE_CONNECTOR && !rule_value_has_wildcard(v);

        if (!is_domain && !is_connector)
            return false;
    }
    return !term->negated;
}

static bool are_disjoint(struct rule_trial *t, const struct filter_term *a,
                         const struct filter_term *b)
{
    if (!b || a->field != b->field || !selects_whole_groups(a) || !selects_whole_groups(b))
        return false;
    for (const struct rule_party *p = side_of(t, a)->first; p; p = p->next) {
        if (rule_value_selects(t, a, NULL, p) && rule_value_selects(t, b, NULL, p))
            return false;
    }
    return true;
}

static bool selects_nobody(struct rule_trial *t, const struct rule_side *side)
{
    for (const struct rule_party *p = side->first; p; p = p->next) {
        if (p->is_selected)
            return false;
    }
    RULE_TERMS(term, t->rule) {
        if (side_of(t, term) == side &&
            (is_enumerated(t, term) || are_disjoint(t, term, term->next)))
            return !side->lacks_example;
    }
    return false;
}

static void warn_of_contradiction(struct rule_trial *t, unsigned fields)
{
    bool has_repeated_field = false;
    struct buf terms;

    buf_init(&terms, LIMIT_ENVELOPE);
    RULE_TERMS(term, t->rule) {
        if (!(fields & 1u << term->field))
            continue;
        buf_printf(&terms, "%s%.*s", terms.len ? " " : "", SLICE_ARG(term->typed));
        has_repeated_field |=
            term->next && term->next->field == term->field && term->field != CONF_RULE_SIZE;
    }
    WARN(t, "'%s' can never match%s", rule_text(t, arena_keep_str(&t->arena, &terms)),
         has_repeated_field ? ". Two terms must both match; to match either value, list the values "
                              "in one term, separated by a comma"
                            : "");
}

static unsigned tested_fields(const struct conf_rule *rule)
{
    unsigned fields = 0;

    RULE_TERMS(term, rule)
        fields |= 1u << term->field;
    return fields;
}

/* Returns the fields whose values follow from the rule's terms for other fields. For example, a
 * sender's address determines the lists of which it is a member. */
static unsigned implied_fields(const struct rule_trial *t)
{
    unsigned fields = 0;

    RULE_TERMS(term, t->rule) {
        if (term->negated)
            continue;
        if (term->field == CONF_RULE_FROM)
            fields |= 1u << CONF_RULE_FROM_MEMBER_OF;
        else if (term->field == CONF_RULE_FROM_MEMBER_OF && !t->has_long_list)
            fields |= 1u << CONF_RULE_FROM;
        else if (is_enumerated(t, term))
            fields |= side_of(t, term)->fields;
    }
    return fields;
}

static bool has_negated_term(const struct conf_rule *rule)
{
    RULE_TERMS(term, rule) {
        if (term->negated && !slice_eq(term->values->text, SLICE_LIT("*")))
            return true;
    }
    return false;
}

/* All samples have the same size, priority, content type and label. If the earlier rule tests one
 * of these, other mail may get past it. */
static bool is_hidden_by_earlier_rule(const struct rule_trial *t)
{
    unsigned covered = tested_fields(t->rule) & (SENDER_FIELDS | RECIPIENT_FIELDS);

    if (!t->earlier || json_array_size(t->examples) > 0)
        return false;
    if (t->rule->action != CONF_COPY && t->rule->applies_to_distress &&
        !t->earlier->applies_to_distress)
        return false;
    if (!has_negated_term(t->earlier)) /* The samples may lack the earlier rule's exceptions. */
        covered |= implied_fields(t);
    return !conf_differs(t->earlier->object, t->rule->object, "condition") ||
           (tested_fields(t->earlier) & ~covered) == 0;
}

static void check_matches_anything(struct rule_trial *t)
{
    const uint64_t limit = t->impact->after->size_limit;

    if (t->unsatisfied)
        warn_of_contradiction(t, t->unsatisfied);
    else if (selects_nobody(t, &t->senders))
        warn_of_contradiction(t, SENDER_FIELDS);
    else if (selects_nobody(t, &t->recipients))
        warn_of_contradiction(t, RECIPIENT_FIELDS);
    else if (limit && t->size > limit && t->size > ORDINARY_SIZE)
        WARN(t, "the rule can never match, because the server's message-size-limit bounces such "
                "large messages first");
    else if (is_hidden_by_earlier_rule(t))
        WARN(t,
             "the earlier rule %s takes the matching mail first; give this rule a lower position",
             conf_dn_leaf(t->earlier->object->dn));
}

/* ---- mail that is disclosed ------------------------------------------------------------------ */

/* A copy may leave the site if the rule says whose mail it is for. */
static void check_disclosure(struct rule_trial *t, const struct rule_party *sender,
                             const struct rule_party *recipient, const struct mta_forecast_end *end)
{
    const struct conf_object *exit = end->dn ? directory_find(t->directory, end->dn) : NULL;

    if (t->rule->action != CONF_COPY || !end->is_copy || !end->is_after_watched || end->why)
        return;
    if (!exit || exit->class_->id != CONF_CONNECTOR)
        return;
    if (delivery_rule_is_aimed(&(struct delivery_sender){.party = *sender}, t->rule))
        return;
    if (impact_is_first(t->impact, IMPACT_SECURITY_LOWERED, slice_str(t->rule->object->dn)))
        impact_report(t->impact, IMPACT_SECURITY_LOWERED, t->rule->object,
                      "the condition names no sender or recipient, and copies of mail such as that "
                      "for %s will be sent to %s over the connector %s",
                      recipient->name, forecast_end_name(t->directory, end, &t->scratch),
                      conf_dn_leaf(exit->dn));
}

/* ---- mail that bounces ----------------------------------------------------------------------- */

static bool is_exempted(struct rule_trial *t, const struct rule_party *recipient)
{
    RULE_TERMS(term, t->rule) {
        if (term->negated && side_of(t, term) == &t->recipients &&
            rule_value_selects(t, term, NULL, recipient))
            return true;
    }
    return false;
}

void rule_warn_of_sample(struct rule_trial *t, const struct rule_party *sender,
                         const struct rule_party *recipient, const struct mta_forecast *forecast)
{
    const bool is_from_partner = sender->source && sender->kind != PARTY_STRANGER;

    if (impact_has_warned(t->impact, IMPACT_MAIL_STOPPED, t->rule->object))
        return;
    for (const struct mta_forecast_end *end = forecast->ends; end; end = end->next) {
        check_disclosure(t, sender, recipient, end);
        if (!end->is_after_watched || !end->why)
            continue;
        if (end->obstacle == MTA_OBSTACLE_LOOP && !end->is_copy && !t->has_warned_of_loop) {
            WARN(t,
                 "mail for %s will bounce, because redirecting it to %s leads to a loop. Choose "
                 "another target, or change the forwarding or rule that sends the mail back",
                 recipient->name, conf_str(t->rule->object, "target"));
            t->has_warned_of_loop = true;
        }
        if (t->rule->target && is_from_partner && !t->has_warned_of_target)
            t->has_warned_of_target = partner_warn(t->impact, t->rule->object, sender->source, end);
        if (t->rule->target || recipient->is_selected || recipient->is_affected ||
            !is_exempted(t, recipient))
            continue;
        WARN(t,
             "mail for %s is allowed, but will bounce when it is passed on to %s, because the rule "
             "is tested again for list members and forwarding recipients. Add them to the "
             "exceptions in the condition",
             recipient->name, forecast_end_name(t->directory, end, &t->scratch));
        return;
    }
}

void rule_warn_of_results(struct rule_trial *t)
{
    RULE_TERMS(term, t->rule) {
        TERM_VALUES(v, term)
            check_value(t, term, v);
    }
    check_matches_anything(t);
}
