/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the condition of a mail rule. Each fact about the mail is computed when the first rule
 * needs it, so a further rule costs only a few comparisons. */
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/rules/condition.h"
#include "internet/mixer/address/address.h"
#include "oraddr/attr.h"
#include "oraddr/charset.h"
#include "text/ascii_text.h"
#include "text/caseless.h"

/* Any other error means that a peer's address is too odd to have the form in question. Failing for
 * such an address would make the peer retry the message for ever. */
static bool has_succeeded(struct conf_rule_mail *mail, int error)
{
    if (error == X4_ENOMEM)
        mail->error = error;
    return error == X4_OK;
}

static struct slice fold(struct conf_rule_mail *mail, struct slice text)
{
    struct slice folded;

    if (text_is_ascii(text)) /* The comparison ignores the case of these letters. */
        return text;
    folded = caseless_copy(text, mail->arena);
    if (!slice_present(folded))
        mail->error = X4_ENOMEM;
    return folded;
}

/* ---- the forms of an address ----------------------------------------------------------------- */

static const struct conf_object *owner_of(struct conf_rule_mail *mail, struct conf_rule_address *a)
{
    if (!a->has_owner)
        a->owner = mail->find_owner(mail->ctx, a->address);
    a->has_owner = true;
    return a->owner;
}

static bool has_key(struct conf_rule_mail *mail, struct conf_rule_address *a, const char *key)
{
    if (!a->key)
        a->key = conf_rule_address_key(a->address, mail->arena);
    if (!a->key)
        mail->error = X4_ENOMEM;
    return a->key && strcmp(a->key, key) == 0;
}

static void find_spaces(struct conf_rule_mail *mail, struct conf_rule_address *a)
{
    struct route_candidates found;

    a->has_spaces = true;
    if (!has_succeeded(mail, route_lookup(mail->rules->spaces, a->address, mail->arena, &found)))
        return;
    a->spaces = found.items;
    a->space_count = found.count;
}

static bool is_in_space(struct conf_rule_mail *mail, struct conf_rule_address *a, uint32_t space)
{
    if (!a->has_spaces)
        find_spaces(mail, a);
    for (size_t i = 0; i < a->space_count; i++) {
        if (a->spaces[i].target == space)
            return true;
    }
    return false;
}

/* Returns the Internet address that any gateway has put into a domain-defined attribute. */
static struct slice find_embedded_address(struct conf_rule_mail *mail,
                                          const struct or_address *address)
{
    BER_FOR(const struct or_dda, dda, address->ddas) {
        const struct or_attribute item = {OR_DDA, .type = dda->type, .text = dda->value};
        struct slice type, text;

        if (has_succeeded(mail, or_item_fold(&item, mail->arena, &type, &text)) &&
            or_dda_is_internet(type))
            return text;
    }
    return SLICE_NONE;
}

static struct slice map_to_internet(struct conf_rule_mail *mail, const struct or_address *address)
{
    const struct directory *directory = mail->rules->directory;
    const struct conf_object *gateway = NULL;

    while ((gateway = directory_next(directory, CONF_GATEWAY, gateway))) {
        const struct address_mapper mapper = {.map = conf_gateway_map(directory, gateway)};
        struct address_result mapped;
        const int error =
            address_to_internet(&mapper, address, ADDRESS_HEADING, mail->arena, &mapped);

        /* As a last resort a gateway puts any address into its own domain. That must not make all
         * partners match a pattern for that domain. */
        if (has_succeeded(mail, error) && !mapped.refusal && mapped.rule != ADDRESS_BY_LOCAL_PART &&
            mapped.rule != ADDRESS_BY_SHORT)
            return mapped.internet;
    }
    return find_embedded_address(mail, address);
}

static struct slice internet_form(struct conf_rule_mail *mail, struct conf_rule_address *a)
{
    if (!a->has_internet)
        a->internet = fold(mail, map_to_internet(mail, a->address));
    a->has_internet = true;
    return a->internet;
}

static struct slice aftn_form(struct conf_rule_mail *mail, struct conf_rule_address *a)
{
    const struct amhs_tables *tables;
    struct amhs_mapped mapped;

    if (a->has_aftn)
        return a->aftn;
    a->has_aftn = true;
    tables = conf_aftn_edition(mail->rules->directory, mail->now_ms).tables;
    if (!has_succeeded(mail, amhs_to_letters(tables, a->address, &mapped)))
        return SLICE_NONE;
    a->aftn = arena_dup(mail->arena, slice_str(mapped.letters));
    if (!slice_present(a->aftn))
        mail->error = X4_ENOMEM;
    return a->aftn;
}

/* ---- terms ----------------------------------------------------------------------------------- */

static bool text_matches(const struct filter_value *value, struct slice text)
{
    return text.len > 0 && filter_value_matches(value, text);
}

static bool address_matches(struct conf_rule_mail *mail, struct conf_rule_address *a,
                            const struct filter_value *value, const struct conf_rule_value *meaning)
{
    if (!a->address)
        return false;
    if (meaning->space && is_in_space(mail, a, meaning->space))
        return true;
    if (meaning->owner && owner_of(mail, a) == meaning->owner)
        return true;
    if (meaning->is_internet)
        return text_matches(value, internet_form(mail, a));
    if (meaning->is_aftn)
        return text_matches(value, aftn_form(mail, a));
    return meaning->key && has_key(mail, a, meaning->key);
}

static struct slice field_text(struct conf_rule_mail *mail, enum conf_rule_field field)
{
    if (!mail->has_field[field])
        mail->fields[field] = fold(mail, slice_str(mail->read_field(mail->ctx, field)));
    mail->has_field[field] = true;
    return mail->fields[field];
}

static bool is_from_member(struct conf_rule_mail *mail, const struct conf_object *list)
{
    int found;

    if (!mail->from.address)
        return false;
    found = conf_is_member(mail->rules->directory, list, mail->from.address, mail->sender);
    if (found < 0)
        mail->error = found;
    return found > 0;
}

static bool value_matches(struct conf_rule_mail *mail, enum conf_rule_field field,
                          const struct filter_value *value, const struct conf_rule_value *meaning)
{
    if (field == CONF_RULE_FROM)
        return address_matches(mail, &mail->from, value, meaning);
    if (field == CONF_RULE_TO)
        return address_matches(mail, &mail->to, value, meaning);
    if (field == CONF_RULE_FROM_MEMBER_OF)
        return is_from_member(mail, meaning->owner);
    if (meaning->content_type.which)
        return mts_content_type_equal(&meaning->content_type, mail->content_type);
    return text_matches(value, field_text(mail, field));
}

static bool any_value_matches(const struct conf_rule *rule, const struct filter_term *term,
                              struct conf_rule_mail *mail)
{
    if (term->field == CONF_RULE_SIZE)
        return filter_number(term, (int64_t)mail->size);
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (value_matches(mail, (enum conf_rule_field)term->field, v, &rule->values[v->index]))
            return true;
    }
    return false;
}

bool conf_rule_matches(const struct conf_rule *rule, struct conf_rule_mail *mail)
{
    mail->is_uncertain = false;
    for (const struct filter_term *term = rule->condition->terms; term; term = term->next) {
        if (mail->unknown_fields & 1u << term->field)
            mail->is_uncertain = true;
        else if (any_value_matches(rule, term, mail) == term->negated)
            return false;
    }
    return true;
}

const struct conf_rule *conf_rules_next_match(struct conf_rule_mail *mail,
                                              const struct conf_rule *after)
{
    const struct conf_rule *end = mail->rules->rule + mail->rules->count;

    for (const struct conf_rule *rule = after ? after + 1 : mail->rules->rule; rule < end; rule++) {
        if (mail->rules->skips_copies && rule->action == CONF_COPY &&
            rule != mail->rules->kept_copy)
            continue;
        if (rule->is_enabled && conf_rule_matches(rule, mail))
            return mail->error ? NULL : rule;
    }
    return NULL;
}
