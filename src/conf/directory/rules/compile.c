/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the conditions of mail rules, and works out once what each name and address in them stands
 * for. An unknown name is an error, because the rule would silently do nothing. */
#include "base/limits.h"
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "conf/directory/rules/condition.h"

#include <stdio.h>
#include <stdlib.h>

enum { RULES_ARENA = 256 * 1024 * 1024 };

static const struct filter_field fields[] = {
    [CONF_RULE_SIZE] = {"size", FILTER_SIZE},
    [CONF_RULE_PRIORITY] = {"priority", FILTER_WORD, "urgent|normal|non-urgent"},
    [CONF_RULE_CONNECTOR] = {"connector", FILTER_TEXT},
    [CONF_RULE_CONTENT_TYPE] = {"content-type", FILTER_TEXT},
    [CONF_RULE_MAILBOX] = {"mailbox", FILTER_TEXT},
    [CONF_RULE_LABEL] =
        {"label", FILTER_WORD,
         "none|unmarked|unclassified|restricted|confidential|secret|top-secret|other"},
    [CONF_RULE_FROM] = {"from", FILTER_TEXT},
    [CONF_RULE_FROM_MEMBER_OF] = {"from-member-of", FILTER_TEXT},
    [CONF_RULE_TO] = {"to", FILTER_TEXT},
    [CONF_RULE_RECIPIENT] = {"recipient", FILTER_WORD, "local|remote|unknown|unroutable"},
    [CONF_RULE_FIELDS] = {NULL},
};

int conf_rule_parse(const struct conf_object *rule, struct arena *arena, const struct filter **out,
                    struct filter_error *error)
{
    const struct filter_source source = {
        .text = conf_str(rule, "condition"), .fields = fields, .requires_fields = true};

    return filter_parse(&source, arena, out, error);
}

bool conf_rule_needs_target(const struct conf_object *rule)
{
    const int action = conf_enum(rule, "action");

    return action == CONF_REDIRECT || action == CONF_COPY;
}

const struct conf_object *conf_rule_find_named(const struct directory *directory,
                                               const struct conf_object *rule, size_t field,
                                               const struct filter_value *value)
{
    const struct conf_object *site = directory_above(directory, rule, CONF_SITE);
    const struct conf_object *o = NULL;
    char name[FILTER_TEXT_MAX + 1];

    snprintf(name, sizeof(name), "%.*s", SLICE_ARG(value->text));
    if (field == CONF_RULE_FROM || field == CONF_RULE_TO)
        return conf_find_in_site(directory, rule->dn, name, NULL);
    if (field == CONF_RULE_MAILBOX || field == CONF_RULE_FROM_MEMBER_OF) {
        const enum conf_class_id id = field == CONF_RULE_MAILBOX ? CONF_MAILBOX : CONF_LIST;

        o = conf_find_in_site(directory, rule->dn, name, NULL);
        return o && o->class_->id == id ? o : NULL;
    }
    if (field != CONF_RULE_CONNECTOR || !site)
        return NULL;
    while ((o = directory_next(directory, CONF_CONNECTOR, o))) {
        if (conf_dn_is_below(o->dn, site->dn) && conf_dn_equal(conf_dn_leaf(o->dn), name))
            return o;
    }
    return NULL;
}

bool conf_rule_has_sender_list(const struct directory *directory, const struct conf_object *rule,
                               bool (*test)(const void *ctx, const struct conf_object *list),
                               const void *ctx)
{
    const struct filter *condition;
    struct filter_error unused;
    struct arena arena;
    bool found;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    found = conf_rule_parse(rule, &arena, &condition, &unused) != X4_OK;
    for (const struct filter_term *t = found ? NULL : condition->terms; t; t = t->next) {
        if (t->field != CONF_RULE_FROM_MEMBER_OF)
            continue;
        for (const struct filter_value *v = t->values; v && !found; v = v->next)
            found = !test || test(ctx, conf_rule_find_named(directory, rule, t->field, v));
    }
    arena_free(&arena);
    return found;
}

const char *conf_rule_address_key(const struct or_address *address, struct arena *arena)
{
    struct buf key;
    int error;

    buf_init(&key, LIMIT_ENVELOPE);
    error = or_address_key(address, &key);
    if (!error)
        return arena_keep_str(arena, &key);
    buf_free(&key);
    return error == X4_ENOMEM ? NULL : "";
}

/* ---- one value ------------------------------------------------------------------------------- */

struct compilation {
    struct conf_rules *rules;
    const struct conf_object *rule;
    struct buf *why;
};

static int add_space(struct compilation *c, const char *space, struct conf_rule_value *out)
{
    out->space = (uint32_t)route_table_rows(c->rules->spaces) + 1;
    return route_table_add(c->rules->spaces, slice_str(space), ROUTE_COST_MIN, out->space, c->why);
}

static int set_exact_address(struct compilation *c, const char *text, struct conf_rule_value *out)
{
    struct or_address address;
    const int error = or_address_parse(slice_str(text), &c->rules->arena, &address, c->why);

    if (error)
        return error;
    out->key = conf_rule_address_key(&address, &c->rules->arena);
    return out->key ? X4_OK : X4_ENOMEM;
}

static int compile_or_address(struct compilation *c, const char *text, bool is_exact,
                              struct conf_rule_value *out)
{
    const int error = or_space_check(slice_str(text), &c->rules->arena, c->why);

    if (error)
        return error;
    if (route_has_wildcard(slice_str(text)))
        return add_space(c, text, out);
    out->owner = conf_recipient_at(c->rules->directory, text);
    return is_exact ? set_exact_address(c, text, out) : add_space(c, text, out);
}

/* An inbound alias is not the Internet form of its owner's address, so the owner is looked up. */
static int compile_internet_address(struct compilation *c, const char *text,
                                    struct conf_rule_value *out)
{
    const struct conf_typed typed = {text, ADDRESS_HEADING, .is_address = true};
    struct conf_meant meant;
    int error;

    if (*text == '@' || text[strlen(text) - 1] == '@' || strpbrk(text, "<> ")) {
        buf_text(c->why, "expected an address such as carol@example.org or *@example.org");
        return X4_ESYNTAX;
    }
    out->is_internet = true;
    if (strchr(text, '*'))
        return X4_OK;
    error = conf_meant_address(c->rules->directory, typed, &c->rules->arena, &meant, c->why);
    if (!error)
        out->owner = conf_recipient_at(c->rules->directory, meant.address);
    /* Even if no gateway of ours maps the address, a partner's gateway may send mail from it. */
    return error == X4_ENOMEM ? error : X4_OK;
}

static bool is_aftn_pattern(const char *text)
{
    const bool has_only_capitals = !text[strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ*")];

    return conf_is_aftn_address(text) || (has_only_capitals && strchr(text, '*'));
}

static int compile_address(struct compilation *c, const char *text, bool is_exact,
                           struct conf_rule_value *out)
{
    const struct directory *directory = c->rules->directory;
    const struct conf_object *nearest;

    if (strcmp(text, "*") == 0)
        return add_space(c, text, out);
    out->is_aftn = is_aftn_pattern(text);
    if (out->is_aftn)
        return X4_OK;
    if (conf_typed_kind(text) == CONF_TYPED_OR_ADDRESS && strpbrk(text, "=:"))
        return compile_or_address(c, text, is_exact, out);
    if (conf_typed_kind(text) == CONF_TYPED_INTERNET)
        return compile_internet_address(c, text, out);
    buf_text(c->why, "unknown mailbox, list or contact; ");
    nearest = conf_nearest_recipient(directory, text);
    if (nearest)
        buf_printf(c->why, "did you mean \"%s\"?", conf_dn_leaf(nearest->dn));
    else
        buf_text(c->why, "an address looks like \"S=Smith; P=ACME\", *@example.org or EGLLZPZX");
    return X4_ESYNTAX;
}

static int compile_content_type(struct compilation *c, const char *text,
                                struct conf_rule_value *out)
{
    const bool is_numeric = !text[strspn(text, "0123456789.*")];
    const int error = mts_content_type_parse(text, &c->rules->arena, &out->content_type);

    if (error == X4_OK || error == X4_ENOMEM)
        return error;
    out->content_type.which = 0;
    if (is_numeric) /* Stored rules may have any such value, not only patterns. */
        return X4_OK;
    buf_text(c->why, "expected " MTS_CONTENT_TYPE_FORMS);
    return X4_ESYNTAX;
}

static int compile_value(struct compilation *c, const struct filter_term *term,
                         const struct filter_value *value, struct conf_rule_value *out)
{
    const char *text = arena_str(&c->rules->arena, value->text);

    if (!text)
        return X4_ENOMEM;
    out->owner = conf_rule_find_named(c->rules->directory, c->rule, term->field, value);
    if (out->owner && out->owner->class_->id == CONF_CONTACT)
        return set_exact_address(c, conf_recipient_address(out->owner), out);
    if (out->owner)
        return X4_OK;
    switch (term->field) {
    case FILTER_ANY_FIELD:
        buf_text(c->why, "each term needs a field, such as from: or to:; put a value that "
                         "contains spaces in double quotes, and separate alternatives with commas");
        return X4_ESYNTAX;
    case CONF_RULE_FROM:
    case CONF_RULE_TO: return compile_address(c, text, term->whole, out);
    case CONF_RULE_CONTENT_TYPE: return compile_content_type(c, text, out);
    case CONF_RULE_FROM_MEMBER_OF:
        buf_text(c->why, "no distribution list has exactly this name");
        return X4_ESYNTAX;
    case CONF_RULE_CONNECTOR:
    case CONF_RULE_MAILBOX:
        if (strchr(text, '*'))
            return X4_OK;
        buf_printf(c->why, "no %s has exactly this name", fields[term->field].name);
        return X4_ESYNTAX;
    default: return X4_OK;
    }
}

/* ---- rules ----------------------------------------------------------------------------------- */

static size_t count_values(const struct filter *condition)
{
    size_t count = 0;

    for (const struct filter_term *term = condition->terms; term; term = term->next) {
        for (const struct filter_value *v = term->values; v; v = v->next)
            count++;
    }
    return count;
}

/* The field that is spelled most like to-member-of has the opposite meaning. */
static const char *explain_syntax_error(const struct conf_object *rule,
                                        const struct filter_error *error)
{
    const bool suggests_senders = strcmp(error->meant, fields[CONF_RULE_FROM_MEMBER_OF].name) == 0;

    if (suggests_senders && strcasestr(conf_str(rule, "condition"), "to-member"))
        return "there is no field to-member-of; to select mail that is addressed to a list, use "
               "to:LIST. To select all mail for its members, name them, as in to:Ann,Bob";
    return error->text;
}

static int compile_condition(struct conf_rules *rules, struct conf_rule *rule, struct buf *why)
{
    struct compilation c = {rules, rule->object, why};
    struct conf_rule_value *values;
    struct filter_error syntax = {.at = 0};
    int error = conf_rule_parse(rule->object, &rules->arena, &rule->condition, &syntax);

    if (error) {
        buf_text(why, explain_syntax_error(rule->object, &syntax));
        return error;
    }
    if (!rule->condition->terms) {
        buf_text(why, "must not be empty; to select all mail, use to:*");
        return X4_ESYNTAX;
    }
    values = arena_array(&rules->arena, count_values(rule->condition), sizeof(*values));
    if (!values)
        return X4_ENOMEM;
    rule->values = values;
    for (const struct filter_term *term = rule->condition->terms; term; term = term->next) {
        for (const struct filter_value *v = term->values; v; v = v->next) {
            buf_reset(why);
            buf_printf(why, "'%.*s': ", SLICE_ARG(v->text));
            error = compile_value(&c, term, v, &values[v->index]);
            if (error)
                return error == X4_ENOMEM ? error : X4_ESYNTAX;
        }
    }
    return X4_OK;
}

static int compile_rule(struct conf_rules *rules, const struct conf_object *o, bool has_air_traffic,
                        struct conf_rule *out)
{
    struct buf unused;
    int error;

    out->object = o;
    out->action = (enum conf_rule_action)conf_enum(o, "action");
    out->is_enabled = conf_bool(o, "enabled");
    out->applies_to_distress =
        !has_air_traffic || out->action == CONF_COPY || conf_bool(o, "include-distress");
    rules->may_redirect |= out->is_enabled && out->action == CONF_REDIRECT;
    rules->may_hold |= out->is_enabled && out->action == CONF_HOLD;
    buf_init(&unused, LIMIT_ENVELOPE);
    error = compile_condition(rules, out, &unused);
    buf_free(&unused);
    if (error || !conf_rule_needs_target(o))
        return error;
    out->target = conf_party_address(rules->directory, o, conf_str(o, "target"));
    return or_name_parse(slice_str(out->target), &rules->arena, &out->target_name, NULL);
}

/* Returns NULL if out of memory. */
static struct conf_rules *new_rules(const struct directory *directory, size_t count)
{
    struct conf_rules *rules = calloc(1, sizeof(*rules));

    if (!rules)
        return NULL;
    rules->directory = directory;
    arena_init(&rules->arena, RULES_ARENA);
    rules->rule = arena_array(&rules->arena, count, sizeof(*rules->rule));
    if (!rules->rule || route_table_new(&rules->spaces))
        conf_rules_free(&rules);
    return rules;
}

void conf_rules_free(struct conf_rules **rules)
{
    if (!*rules)
        return;
    route_table_free(&(*rules)->spaces);
    arena_free(&(*rules)->arena);
    free(*rules);
    *rules = NULL;
}

int conf_rule_check_condition(const struct directory *directory, const struct conf_object *rule,
                              struct buf *why)
{
    struct conf_rules *rules = new_rules(directory, 1);
    int error;

    if (!rules)
        return X4_ENOMEM;
    rules->rule->object = rule;
    error = compile_condition(rules, rules->rule, why);
    conf_rules_free(&rules);
    return error;
}

static int compare_positions(const void *first, const void *second)
{
    const struct conf_object *a = ((const struct conf_rule *)first)->object;
    const struct conf_object *b = ((const struct conf_rule *)second)->object;
    const int64_t difference = conf_int(a, "position") - conf_int(b, "position");

    if (difference == 0)
        return conf_dn_compare(a->dn, b->dn);
    return difference < 0 ? -1 : 1;
}

int conf_rules_compile(const struct directory *directory, const struct conf_object *site,
                       struct conf_rules **out)
{
    const struct conf_object *o = NULL;
    struct conf_rules *rules;
    size_t count = 0;
    bool has_air_traffic;
    int error = X4_OK;

    *out = NULL;
    while ((o = directory_next_within(directory, site, CONF_RULE, o)))
        count++;
    if (count == 0)
        return X4_OK;
    rules = new_rules(directory, count);
    if (!rules)
        return X4_ENOMEM;
    has_air_traffic = conf_has_air_traffic(directory);
    while (!error && (o = directory_next_within(directory, site, CONF_RULE, o)))
        error = compile_rule(rules, o, has_air_traffic, &rules->rule[rules->count++]);
    if (!error)
        error = route_table_seal(rules->spaces);
    if (error) {
        conf_rules_free(&rules);
        return error;
    }
    qsort(rules->rule, count, sizeof(*rules->rule), compare_positions);
    *out = rules;
    return X4_OK;
}
