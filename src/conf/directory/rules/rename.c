/* SPDX-License-Identifier: Apache-2.0 */
/* Rewrites the condition of a mail rule when a recipient or connector that it names is renamed. The
 * other terms remain as the administrator has typed them. */
#include "base/limits.h"
#include "conf/directory/rules/condition.h"

struct renaming {
    const struct directory *directory;
    const struct conf_object *rule, *renamed;
    const char *name;
};

static bool names_object(const struct renaming *r, const struct filter_term *term,
                         const struct filter_value *value)
{
    return conf_rule_find_named(r->directory, r->rule, term->field, value) == r->renamed;
}

/* Returns the term that begins at this position of the text, if it names the object. */
static const struct filter_term *find_term(const struct renaming *r, const struct filter *condition,
                                           const char *at)
{
    for (const struct filter_term *term = condition->terms; term; term = term->next) {
        if ((const char *)term->typed.p != at)
            continue;
        for (const struct filter_value *v = term->values; v; v = v->next) {
            if (names_object(r, term, v))
                return term;
        }
    }
    return NULL;
}

/* The parser links the values in reverse order. */
static void put_values(const struct renaming *r, const struct filter_term *term,
                       const struct filter_value *value, struct buf *out)
{
    if (value->next) {
        put_values(r, term, value->next, out);
        buf_u8(out, ',');
    }
    filter_put_value(names_object(r, term, value) ? slice_str(r->name) : value->text, out);
}

bool conf_rule_rename(const struct directory *directory, const struct conf_object *rule,
                      const struct conf_object *renamed, const char *name, struct buf *out)
{
    const struct renaming r = {directory, rule, renamed, name};
    const char *at = conf_str(rule, "condition");
    const struct filter *condition;
    struct filter_error syntax;
    struct arena arena;
    bool is_changed = false;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_fail(out, conf_rule_parse(rule, &arena, &condition, &syntax));
    while (condition && *at) {
        const struct filter_term *term = find_term(&r, condition, at);

        if (!term) {
            buf_u8(out, (uint8_t)*at++);
            continue;
        }
        buf_append(out, at, strcspn(at, ":=") + 1);
        put_values(&r, term, term->values, out);
        at += term->typed.len;
        is_changed = true;
    }
    arena_free(&arena);
    return is_changed;
}
