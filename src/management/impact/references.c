/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the settings that depend on a person who is removed, or who gets a new primary address.
 * A rename rewrites the references by name, and a leave removes them. But an address in a rule or
 * a sender restriction is only a pattern, which silently ceases to match. This file also checks for
 * the mail that a deleted rule leaves behind. */
#include "management/impact/rules/rule_preview.h"

#include "conf/directory/index/parties.h"
#include "mta/core/node.h"
#include "route/samples.h"

enum { TESTS_MAX = 100000 }; /* of a person against a setting; bounds the work of an import */

/* One state of the person: before or after the change. */
struct holder {
    const struct mta_settings *settings;
    const struct conf_object *object; /* NULL after a removal */
    struct or_address address;        /* the primary address */
    struct conf_sender lists;
};

struct check {
    struct impact *h;
    struct holder was, is;
    const char *name;
    size_t tests;
};

/* ---- rules ----------------------------------------------------------------------------------- */

static const struct conf_object *owner_is_holder(void *holder, const struct or_address *address)
{
    (void)address;
    return ((const struct holder *)holder)->object;
}

static bool selects(struct check *c, struct holder *holder, const struct conf_rule *rule,
                    const struct filter_value *value)
{
    struct filter_value only = *value;
    struct filter_term term = {.field = CONF_RULE_FROM, .values = &only};
    const struct filter condition = {.terms = &term};
    struct conf_rule_mail mail = {.rules = holder->settings->mail_rules,
                                  .arena = &c->h->arena,
                                  .now_ms = c->h->now_ms,
                                  .from.address = &holder->address,
                                  .find_owner = owner_is_holder,
                                  .ctx = holder};
    bool matches;

    only.next = NULL;
    matches = conf_rule_matches(
        &(struct conf_rule){.condition = &condition, .values = rule->values}, &mail);
    c->h->is_out_of_memory |= mail.error != X4_OK;
    return matches;
}

/* A pattern for a whole unit or domain is not about this person. */
static bool is_personal_address(struct check *c, const struct conf_rule *rule,
                                const struct filter_term *term, const struct filter_value *value)
{
    enum { DEPTH_OF_A_NAME = 9 };
    struct route_space_traits traits;

    if (rule_value_has_wildcard(value) ||
        conf_rule_find_named(c->was.settings->directory, rule->object, term->field, value))
        return false;
    if (!rule->values[value->index].space)
        return true;
    return route_space_traits(value->text, &c->h->arena, &traits) == X4_OK &&
           traits.depth == DEPTH_OF_A_NAME;
}

/* Returns NULL if the rule is out of use after the change, or if its author has edited it. */
static const struct conf_rule *continued_rule(const struct impact *h, const struct conf_rule *rule)
{
    const struct conf_rules *rules = h->after->mail_rules;

    for (size_t i = 0; rules && i < rules->count; i++) {
        const struct conf_rule *now = &rules->rule[i];

        if (now->is_enabled && strcmp(now->object->dn, rule->object->dn) == 0)
            return h->renamed || !conf_differs(rule->object, now->object, "condition") ? now : NULL;
    }
    return NULL;
}

static void check_rule_value(struct check *c, const struct conf_rule *rule,
                             const struct filter_term *term, const struct filter_value *value)
{
    const struct conf_rule *now;

    c->tests++;
    if (!selects(c, &c->was, rule, value) || !is_personal_address(c, rule, term, value))
        return;
    now = continued_rule(c->h, rule);
    if (!now || impact_has_warned(c->h, IMPACT_REFERENCE_LOST, now->object))
        return;
    if (!c->is.object)
        impact_report(c->h, IMPACT_REFERENCE_LOST, now->object,
                      "'%.*s' is the address of %s, who is removed; the rule will apply to the "
                      "next holder of the address. Change or delete the rule",
                      SLICE_ARG(value->text), c->name);
    else if (!selects(c, &c->is, now, value))
        impact_report(c->h, IMPACT_REFERENCE_LOST, now->object,
                      "'%.*s' does not match the new address of %s, %s. Use the name \"%s\" in the "
                      "condition instead",
                      SLICE_ARG(value->text), c->name, impact_show_address(c->h, &c->is.address),
                      conf_dn_leaf(c->is.object->dn));
}

static void check_rules(struct check *c)
{
    const struct conf_rules *rules = c->was.settings->mail_rules;

    for (size_t i = 0; rules && i < rules->count; i++) {
        RULE_TERMS(term, &rules->rule[i]) {
            if (term->field != CONF_RULE_FROM && term->field != CONF_RULE_TO)
                continue;
            TERM_VALUES(value, term)
                check_rule_value(c, &rules->rule[i], term, value);
        }
    }
}

/* ---- sender restrictions, after a change of address ------------------------------------------ */

static bool is_listed(struct check *c, struct holder *holder, const struct conf_object *o,
                      const char *attribute)
{
    const int found = conf_has_sender(holder->settings->directory, o, attribute, &holder->address,
                                      &holder->lists);

    c->h->is_out_of_memory |= found < 0;
    return found > 0;
}

static void check_restriction(struct check *c, const struct conf_object *now, const char *attribute)
{
    const struct conf_object *then;

    if (!json_object_get(now->json, attribute))
        return;
    then = now == c->h->renamed_to ? c->h->renamed
                                   : directory_find(c->was.settings->directory, now->dn);
    if (!then || (!c->h->renamed && conf_differs(then, now, attribute)))
        return;
    if (is_listed(c, &c->was, then, attribute) && !is_listed(c, &c->is, now, attribute))
        impact_report(c->h, IMPACT_REFERENCE_LOST, now,
                      "%s does not match the new address of %s, %s. Add the name \"%s\" to it",
                      attribute, c->name, impact_show_address(c->h, &c->is.address),
                      conf_dn_leaf(c->is.object->dn));
}

static void check_restrictions(struct check *c)
{
    const struct conf_object *o = NULL;

    while ((o = directory_next_of(c->is.settings->directory, CONF_MARK_SENDERS, o))) {
        c->tests++;
        check_restriction(c, o, "accept-from");
        check_restriction(c, o, "reject-from");
        check_restriction(c, o, "originators");
    }
}

/* ---- references, after a removal ------------------------------------------------------------- */

static bool is_absence_at_stake(const struct impact *h, const struct conf_object *mailbox,
                                const char *attribute)
{
    int64_t until;

    if (conf_str(mailbox, attribute) == conf_deputy_outside_absence(mailbox))
        return true;
    if (conf_str(mailbox, attribute) != conf_away_deputy(mailbox))
        return false;
    return !conf_time(mailbox, "away-until", true, &until) || until > h->now_ms;
}

static bool check_reference(void *ctx, const struct conf_object *then,
                            const struct conf_attribute *a)
{
    struct check *c = ctx;
    const struct conf_object *now = directory_find(c->is.settings->directory, then->dn);
    const json_t *value = now ? json_object_get(now->json, a->name) : NULL;
    const char *first = conf_party_item(value, 0);

    if (!now)
        return true;
    if (strcmp(a->name, "accept-from") == 0 && json_array_size(value) == 1 &&
        conf_party_recipient(c->was.settings->directory, then, first) == c->was.object)
        impact_report(c->h, IMPACT_REFERENCE_LOST, now,
                      "%s is the only sender in accept-from, so all its mail will be rejected",
                      c->name);
    else if (!first && conf_names_deputy(a) && is_absence_at_stake(c->h, then, a->name))
        impact_report(c->h, IMPACT_REFERENCE_LOST, now,
                      "its mail will no longer be forwarded to %s during the absence. Choose "
                      "another forwarding recipient",
                      c->name);
    else if (!first && now->class_->id == CONF_SERVER)
        impact_report(c->h, IMPACT_REFERENCE_LOST, now,
                      "%s is its %s, which will no longer be set. Choose another recipient for it",
                      c->name, a->name);
    return true;
}

/* ---- the checks ------------------------------------------------------------------------------ */

static bool read_holder(struct impact *h, struct holder *holder, const struct conf_object *o)
{
    holder->object = o;
    return !o || or_address_parse(slice_str(conf_recipient_address(o)), &h->arena, &holder->address,
                                  NULL) == X4_OK;
}

static void check_person(struct check *c, const struct conf_object *was,
                         const struct conf_object *is)
{
    const struct conf_object *heir;

    if (is && strcmp(conf_recipient_address(was), conf_recipient_address(is)) == 0)
        return;
    /* A configuration file renames a person by giving the address to a new object. */
    heir = is ? NULL : conf_recipient_at(c->is.settings->directory, conf_recipient_address(was));
    if (heir && heir->class_->id != CONF_CONTACT)
        return;
    arena_reset(&c->h->arena);
    c->name = conf_dn_leaf(was->dn);
    if (!read_holder(c->h, &c->was, was) || !read_holder(c->h, &c->is, is))
        return;
    if (is || was->class_->id != CONF_CONTACT) /* The address of a contact remains in use. */
        check_rules(c);
    if (is)
        check_restrictions(c);
    else
        conf_each_reference(c->was.settings->directory, was, check_reference, c);
}

void impact_check_references(struct impact *h, const struct conf_diff *changes)
{
    struct check c = {h, .was.settings = h->before, .is.settings = h->after};

    for (size_t i = 0; i < changes->count && c.tests < TESTS_MAX; i++) {
        const struct conf_object *was = changes->items[i].before;

        if (conf_is_recipient(was))
            check_person(&c, was, was == h->renamed ? h->renamed_to : changes->items[i].after);
    }
    conf_sender_free(&c.was.lists);
    conf_sender_free(&c.is.lists);
}

/* Only the store knows which rule holds a message, and in a cluster only one node has the count. */
void impact_check_held_mail(struct impact *h, const struct mta *mta,
                            const struct conf_diff *changes)
{
    const struct mta_queue *holds = mta_find_queue(mta, "(deferred)");

    if (changes->renamed || !holds || (mta_is_home(holds) && holds->held_count == 0))
        return;
    for (size_t i = 0; i < changes->counts[DIRECTORY_REMOVED]; i++) {
        const struct conf_object *o = changes->items[i].before;

        if (o->class_->id == CONF_RULE && conf_enum(o, "action") == CONF_HOLD)
            impact_report(h, IMPACT_MAIL_STOPPED, o,
                          "deleting the rule does not release any mail that it holds. To find "
                          "that mail, search the queue for rule=\"%s\"",
                          conf_dn_leaf(o->dn));
    }
}
