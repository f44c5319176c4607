/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a rule's condition says whose mail the rule takes. The delivery diff
 * (delivery_diff.h) treats the effect of such a rule as intended. */
#include "management/impact/delivery/delivery_diff.h"

/* An address pattern such as *@*.* may be as wide as a plain *, so it names nobody. A pattern for
 * the names of mailboxes or connectors does, unless it is just that *. */
static bool names_somebody(const struct conf_rule *rule, const struct filter_term *term)
{
    const bool has_addresses = term->field == CONF_RULE_FROM || term->field == CONF_RULE_TO;

    TERM_VALUES(v, term) {
        const struct conf_rule_value *meaning = &rule->values[v->index];
        const bool is_pattern = !meaning->owner && (meaning->space || rule_value_has_wildcard(v));

        if (is_pattern && (has_addresses || slice_trim(v->text, "*").len == 0))
            return false;
    }
    return true;
}

static bool names_sender(const struct conf_object *sender, const struct conf_rule *rule,
                         const struct filter_term *term)
{
    TERM_VALUES(v, term) {
        if (sender && term->field == CONF_RULE_FROM && rule->values[v->index].owner == sender)
            return true;
    }
    return false;
}

bool delivery_rule_has_recipient_pattern(const struct conf_rule *rule)
{
    RULE_TERMS(term, rule) {
        if (term->field == CONF_RULE_TO && !term->negated && !names_somebody(rule, term))
            return true;
    }
    return false;
}

/* A partner's connector or address space is enough to block or hold its mail, but not for what may
 * be meant as a catch-all. */
bool delivery_rule_is_aimed(const struct delivery_sender *sender, const struct conf_rule *rule)
{
    const bool is_from_partner = sender->party.source && !sender->is_internet;
    bool names_partner = false;

    RULE_TERMS(term, rule) {
        const bool selects_people =
            term->field == CONF_RULE_TO || SENDER_FIELDS & 1u << term->field;

        if (term->negated || !selects_people)
            continue;
        if (term->field == CONF_RULE_CONNECTOR)
            names_partner |= names_somebody(rule, term);
        else if (names_somebody(rule, term) || names_sender(sender->party.object, rule, term))
            return true;
        else if (term->field == CONF_RULE_FROM)
            names_partner |= is_from_partner;
    }
    return names_partner && rule->action != CONF_REDIRECT &&
           !delivery_rule_has_recipient_pattern(rule);
}
