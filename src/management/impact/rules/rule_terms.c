/* SPDX-License-Identifier: Apache-2.0 */
/* Puts the terms of a rule's condition into words, and finds a size, priority, content type and
 * label that they accept (rule_preview.h). */
#include "management/impact/rules/rule_preview.h"

#include "base/size_text.h"
#include "base/units.h"
#include "base/words.h"

/* ---- descriptions ---------------------------------------------------------------------------- */

static void describe_address(const struct filter_value *v, const struct conf_rule_value *meaning,
                             struct buf *out)
{
    const struct conf_object *owner = meaning->owner;
    const char *form = meaning->is_aftn ? "AFTN" : "Internet";

    if (owner) {
        buf_printf(out, "all addresses of the %s %s", owner->class_->name, conf_dn_leaf(owner->dn));
        if (meaning->space)
            buf_printf(out, " and all O/R addresses with %.*s", SLICE_ARG(v->text));
    } else if (slice_eq(v->text, SLICE_LIT("*"))) {
        buf_text(out, "all addresses");
    } else if (meaning->space) {
        buf_printf(out, "all O/R addresses with %.*s", SLICE_ARG(v->text));
    } else if (meaning->key) {
        buf_printf(out, "exactly the O/R address %.*s", SLICE_ARG(v->text));
    } else if (rule_value_has_wildcard(v)) {
        buf_printf(out, "everybody whose %s address matches %.*s", form, SLICE_ARG(v->text));
    } else {
        buf_printf(out, "the %s address %.*s", form, SLICE_ARG(v->text));
    }
}

static void describe_size(const struct filter_term *term, int64_t size, struct buf *out)
{
    static const char *const relations[] = {[FILTER_LESS] = "less than",
                                            [FILTER_EQUAL] = "exactly",
                                            [FILTER_LESS | FILTER_EQUAL] = "at most",
                                            [FILTER_GREATER] = "more than",
                                            [FILTER_GREATER | FILTER_EQUAL] = "at least"};

    buf_printf(out, "%s %lld byte%s", relations[term->relation], (long long)size,
               size == 1 ? "" : "s");
    if (size < KIB)
        return;
    buf_text(out, " (");
    size_print(size, out);
    buf_text(out, ")");
}

static void describe_content_type(const struct filter_value *v, const struct mts_content_type *type,
                                  struct buf *out)
{
    if (!type->which)
        buf_printf(out, "any type that matches %.*s", SLICE_ARG(v->text));
    else if (!mts_content_type_describe(type, out))
        buf_text(out, mts_content_type_number(type) == MTS_CONTENT_P2
                          ? "interpersonal message of 1984 (P2)"
                          : "interpersonal message of 1988 (P22)");
}

static void describe_recipient_kind(const struct filter_value *v, struct buf *out)
{
    static const char *const kinds[] = {"local mailboxes, lists and contacts",
                                        "addresses that have a route to another MTA or a gateway",
                                        "unknown names in our own domain",
                                        "addresses in other domains that have no route"};
    const int kind = words_find("local|remote|unknown|unroutable", v->text);

    buf_slice(out, kind < 0 ? v->text : slice_str(kinds[kind]));
}

/* The parser links the values in reverse order. */
static void describe_values(const struct conf_rule *rule, const struct filter_term *term,
                            const struct filter_value *v, struct buf *out)
{
    const struct conf_rule_value *meaning = &rule->values[v->index];
    const char *field = rule->condition->fields[term->field].name;

    if (v->next) {
        describe_values(rule, term, v->next, out);
        buf_text(out, ", or ");
    }
    switch (term->field) {
    case CONF_RULE_FROM:
    case CONF_RULE_TO: describe_address(v, meaning, out); break;
    case CONF_RULE_SIZE: describe_size(term, v->number, out); break;
    case CONF_RULE_CONTENT_TYPE: describe_content_type(v, &meaning->content_type, out); break;
    case CONF_RULE_RECIPIENT: describe_recipient_kind(v, out); break;
    case CONF_RULE_FROM_MEMBER_OF:
        buf_printf(out, "the members of the list %s (now %zu)", conf_dn_leaf(meaning->owner->dn),
                   conf_count(meaning->owner, "members"));
        break;
    case CONF_RULE_CONNECTOR:
    case CONF_RULE_MAILBOX:
        if (meaning->owner)
            buf_printf(out, "the %s %s", field, conf_dn_leaf(meaning->owner->dn));
        else if (slice_eq(v->text, SLICE_LIT("*")))
            buf_printf(out, "any %s", field);
        else
            buf_printf(out, "any %s whose name matches %.*s", field, SLICE_ARG(v->text));
        break;
    default: buf_slice(out, v->text); break;
    }
}

json_t *rule_describe_terms(struct rule_trial *t)
{
    static const char *const beginnings[CONF_RULE_FIELDS][2] = {
        [CONF_RULE_SIZE] = {"The size is", "The size is not"},
        [CONF_RULE_PRIORITY] = {"The priority is", "The priority is not"},
        [CONF_RULE_CONNECTOR] = {"Arrives on", "Does not arrive on"},
        [CONF_RULE_CONTENT_TYPE] = {"The content type is:", "The content type is not:"},
        [CONF_RULE_MAILBOX] = {"Submitted by", "Not submitted by"},
        [CONF_RULE_LABEL] = {"The security label is", "The security label is not"},
        [CONF_RULE_FROM] = {"From", "From anybody except"},
        [CONF_RULE_FROM_MEMBER_OF] = {"From", "From anybody except"},
        [CONF_RULE_TO] = {"To", "To anybody except"},
        [CONF_RULE_RECIPIENT] = {"To", "To anybody except"}};
    json_t *all = json_array();

    RULE_TERMS(term, t->rule) {
        struct buf text;

        buf_init(&text, LIMIT_ENVELOPE);
        buf_printf(&text, "%s ", beginnings[term->field][term->negated]);
        describe_values(t->rule, term, term->values, &text);
        if (json_array_append_new(all, json_string(buf_cstr(&text))))
            t->impact->is_out_of_memory = true;
        buf_free(&text);
    }
    return all;
}

/* ---- a message that matches ------------------------------------------------------------------ */

const char *rule_fill_wildcards(struct rule_trial *t, struct slice pattern, const char *filler)
{
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    for (size_t i = 0; i < pattern.len; i++) {
        if (pattern.p[i] == '*')
            buf_text(&text, filler);
        else
            buf_u8(&text, pattern.p[i]);
    }
    return rule_text(t, arena_keep_str(&t->arena, &text));
}

static const char *read_word(void *trial, enum conf_rule_field field)
{
    return ((struct rule_trial *)trial)->words[field];
}

static bool accepts(struct rule_trial *t, enum conf_rule_field field)
{
    struct conf_rule_mail mail = {.arena = &t->arena,
                                  .size = t->size,
                                  .content_type = &t->envelope.content_type,
                                  .read_field = read_word,
                                  .ctx = t,
                                  .unknown_fields = ~(1u << field)};

    return conf_rule_matches(t->rule, &mail);
}

/* Tries the words in order, and returns the index of the first that matches, or -1. */
static int choose_word(struct rule_trial *t, enum conf_rule_field field, const char *words)
{
    struct slice rest = slice_str(words);

    for (int i = 0; rest.len > 0; i++) {
        const char *word = rule_text(t, arena_str(&t->arena, slice_take_until(&rest, '|')));

        t->words[field] = word;
        if (field == CONF_RULE_CONTENT_TYPE &&
            mts_content_type_parse(word, &t->arena, &t->envelope.content_type))
            continue;
        if (accepts(t, field))
            return i;
    }
    t->unsatisfied |= 1u << field;
    return -1;
}

static int choose_content_type(struct rule_trial *t)
{
    const char *words = "P22|P2|EDI|unidentified|2.999";

    RULE_TERMS(term, t->rule) {
        if (term->field != CONF_RULE_CONTENT_TYPE)
            continue;
        TERM_VALUES(v, term)
            words = rule_text(
                t, arena_printf(&t->arena, "%s|%s", words, rule_fill_wildcards(t, v->text, "1")));
    }
    return choose_word(t, CONF_RULE_CONTENT_TYPE, words);
}

/* Takes the ordinary size, or else the smallest matching size next to one that a term names. */
static void choose_size(struct rule_trial *t)
{
    uint64_t best = UINT64_MAX;

    t->size = ORDINARY_SIZE;
    if (accepts(t, CONF_RULE_SIZE))
        return;
    RULE_TERMS(term, t->rule) {
        if (term->field != CONF_RULE_SIZE)
            continue;
        TERM_VALUES(v, term) {
            for (uint64_t n = 0; n < 3; n++) {
                t->size = (uint64_t)v->number + n - 1;
                if (t->size > 0 && t->size < best && accepts(t, CONF_RULE_SIZE))
                    best = t->size;
            }
        }
    }
    t->size = best;
    if (best == UINT64_MAX)
        t->unsatisfied |= 1u << CONF_RULE_SIZE;
}

static void set_label(struct rule_trial *t, int rank)
{
    const uint8_t label[] = {0x31, 3, BER_T_INTEGER, 1,
                             (uint8_t)(rank - 1)}; /* SET { classification } */
    static const uint8_t type[] = {0x80, 1, MTS_EXT_MESSAGE_SECURITY_LABEL};
    struct mts_extension *extension = arena_alloc(&t->arena, sizeof(*extension));
    const struct slice value = arena_dup(&t->arena, slice_make(label, sizeof(label)));

    if (!extension || !slice_present(value)) {
        t->impact->is_out_of_memory = true;
        return;
    }
    *extension = (struct mts_extension){.type = slice_make(type, sizeof(type)), .value = value};
    t->envelope.extensions = (struct ber_list){.items = extension, .count = 1};
}

void rule_choose_message(struct rule_trial *t)
{
    const struct filter_field *fields = t->rule->condition->fields;
    /* These words are in the order of enum mts_priority, and the labels in the order of rank. */
    const int priority = choose_word(t, CONF_RULE_PRIORITY, "normal|non-urgent|urgent");
    const int rank = choose_word(t, CONF_RULE_LABEL, fields[CONF_RULE_LABEL].words);
    const bool is_interpersonal = choose_content_type(t) == 0;

    choose_word(t, CONF_RULE_RECIPIENT, fields[CONF_RULE_RECIPIENT].words);
    choose_size(t);
    t->envelope.priority = priority < 0 ? MTS_NORMAL : priority;
    if (rank > 0)
        set_label(t, rank);
    t->is_ordinary =
        priority == MTS_NORMAL && rank == 0 && is_interpersonal && t->size == ORDINARY_SIZE;
}
