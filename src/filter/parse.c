/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the text of a filter (filter.h) into its terms. People type filters by hand, so an error
 * says which term is wrong and why, and suggests a similar field or word. The file also writes a
 * quoted term, for programs that build filters. */
#include "base/ascii.h"
#include "base/error.h"
#include "base/quantity.h"
#include "base/words.h"
#include "filter/term.h"
#include "oraddr/labels.h"
#include "text/caseless.h"

#include <assert.h>
#include <stdio.h>

#define BLANKS  " \t\r\n"
#define INSTANT "a time such as -2h, yesterday, 2026-12-01 or 2026-12-01T08:00 (UTC)"

static const struct {
    const char *name, *expected;
    bool ordered;      /* takes < and > */
    unsigned relation; /* what field:value compares */
} types[] = {
    [FILTER_TEXT] = {"text", "a text", false, FILTER_EQUAL},
    [FILTER_WORD] = {"word", "a word", false, FILTER_EQUAL},
    [FILTER_NUMBER] = {"number", "a number", true, FILTER_EQUAL},
    [FILTER_SIZE] = {"size", "a size such as 500, 20K or 5M", true, FILTER_EQUAL},
    [FILTER_DURATION] = {"duration", "a duration such as 30s, 10m, 2h or 1d", true, FILTER_EQUAL},
    [FILTER_SINCE] = {"since", INSTANT, false, FILTER_GREATER | FILTER_EQUAL},
    [FILTER_UNTIL] = {"until", INSTANT, false, FILTER_LESS},
};

static const struct filter_field any_field = {.name = "a term", .type = FILTER_TEXT};

struct parser {
    const struct filter_source *source;
    struct arena *arena;
    struct filter_error *error;
    const char *term; /* where the present one begins */
    const char *at;
    unsigned values;
};

const char *filter_type_name(enum filter_type type)
{
    return types[type].name;
}

static size_t characters(const char *from, const char *to)
{
    size_t count = 0;

    for (; from < to; from++)
        count += ((uint8_t)*from & 0xc0) != 0x80;
    return count;
}

__attribute__((format(printf, 2, 3))) static int refuse_term(struct parser *p, const char *format,
                                                             ...)
{
    FORMAT_ARGUMENTS(p->error->text, sizeof(p->error->text), format);
    p->error->at = characters(p->source->text, p->term);
    p->error->len = characters(p->term, p->at + strcspn(p->at, BLANKS));
    return X4_ESYNTAX;
}

/* Refuses a text that is none of the allowed words. The error begins with the text lead, lists the
 * words, and suggests the most similar one. If none is similar, it ends with the advice. */
static int refuse_word(struct parser *p, const char *lead, const char *words, struct slice typed,
                       const char *advice)
{
    const struct slice meant = words_nearest(words, typed);
    struct buf list;
    int error = X4_ENOMEM;

    if (slice_present(meant))
        snprintf(p->error->meant, sizeof(p->error->meant), "%.*s", SLICE_ARG(meant));
    buf_init(&list, FILTER_TEXT_MAX);
    words_print(words, &list);
    if (slice_present(meant))
        buf_printf(&list, "; did you mean %s?", p->error->meant);
    else
        buf_text(&list, advice);
    if (lead && buf_cstr(&list))
        error = refuse_term(p, "%s %s", lead, buf_cstr(&list));
    buf_free(&list);
    return error;
}

static int refuse_field(struct parser *p, struct slice name)
{
    const struct filter_field *field = p->source->fields;
    const char *names = field->name;
    const char *advice =
        p->source->requires_fields ? "" : "; to search for this text, put it in double quotes";

    while (names && (++field)->name)
        names = arena_printf(p->arena, "%s|%s", names, field->name);
    if (!names)
        return X4_ENOMEM;
    return refuse_word(p, arena_printf(p->arena, "unknown field %.*s: expected", SLICE_ARG(name)),
                       names, name, advice);
}

static size_t find_field(const struct filter_field *fields, struct slice name)
{
    for (size_t i = 0; fields[i].name; i++) {
        if (slice_eq_nocase(slice_str(fields[i].name), name))
            return i;
    }
    return FILTER_ANY_FIELD;
}

static bool is_blank(char c)
{
    return c && strchr(BLANKS, c);
}

static bool resembles_field(const struct filter_field *fields, struct slice name)
{
    for (const struct filter_field *field = fields; field->name; field++) {
        if (words_distance(name, slice_str(field->name)) <= 1)
            return true;
    }
    return false;
}

/* Decides whether a term that begins with an unknown name and an operator is text to search for. A
 * mistyped field must not pass as text, because the search would silently find nothing. */
static bool is_search_text(const struct parser *p, struct slice name)
{
    enum { ATTRIBUTE_MAX = 4 }; /* letters of S, OU, PRMD */
    const char *sign = p->at + name.len;

    if (slice_find(name, SLICE_LIT("_"))) /* ORDER_NO=7, but not message_id:7 */
        return !resembles_field(p->source->fields, name);
    if (*sign == '=') /* S=Smith */
        return name.len <= ATTRIBUTE_MAX && or_pair_ahead(slice_str(p->at));
    if (*sign == ':' && is_blank(sign[1])) { /* "Failed: backup", but not "form: ann" */
        const bool is_capitalized = ascii_lower(name.p[0]) != name.p[0];

        return is_capitalized || !resembles_field(p->source->fields, name);
    }
    return false;
}

/* Reads "field:", "field=", "field>=" and the like, if the term begins with it. */
static int read_field(struct parser *p, struct filter_term *term)
{
    struct slice name = slice_make(p->at, 0);
    const struct filter_field *field;
    size_t index;
    char sign;

    while (ascii_is_alpha(name.p[name.len]) || name.p[name.len] == '-' || name.p[name.len] == '_')
        name.len++;
    index = find_field(p->source->fields, name);
    sign = p->at[name.len];
    if (index != FILTER_ANY_FIELD && sign == '!' && p->at[name.len + 1] == '=')
        return refuse_term(p, "the != operator is not supported; use -%.*s:VALUE", SLICE_ARG(name));
    if (name.len == 0 || !sign || !strchr(":=<>", sign))
        return X4_OK;
    if (index == FILTER_ANY_FIELD)
        return is_search_text(p, name) ? X4_OK : refuse_field(p, name);
    term->field = index;
    field = &p->source->fields[term->field];
    p->at += name.len + 1;
    term->whole = sign == '=' || field->type == FILTER_WORD;
    term->relation = types[field->type].relation;
    if (sign != '<' && sign != '>')
        return field->type == FILTER_DURATION
                   ? refuse_term(p, "%s requires < or >, as in %s>10m", field->name, field->name)
                   : X4_OK;
    if (!types[field->type].ordered)
        return refuse_term(p, "%s does not support the %c operator; use %s:VALUE", field->name,
                           sign, field->name);
    term->relation = sign == '<' ? FILTER_LESS : FILTER_GREATER;
    if (*p->at == '=') {
        term->relation |= FILTER_EQUAL;
        p->at++;
    }
    return X4_OK;
}

/* Copies a value up to a comma or a blank outside of quotes. Returns false if a quote is not
 * closed. */
static bool read_text(struct parser *p, char *to)
{
    bool quoted = false;

    for (; *p->at && (quoted || !strchr("," BLANKS, *p->at)); p->at++) {
        if (*p->at == '"')
            quoted = !quoted;
        else if (quoted && *p->at == '\\' && (p->at[1] == '"' || p->at[1] == '\\'))
            *to++ = *++p->at;
        else
            *to++ = *p->at;
    }
    *to = '\0';
    return !quoted;
}

/* Copies a value of the form <left@right>, if there is one. A pasted Message-ID may have blanks,
 * commas and quotes, and follows a blank if its header line was pasted too. */
static bool read_message_id(struct parser *p, char *to)
{
    const char *id = p->at + strspn(p->at, BLANKS);
    const size_t len = *id == '<' ? 1 + strcspn(id + 1, "<>") : 0;

    if (id[len] != '>' || !memchr(id, '@', len) || !strchr("," BLANKS, id[len + 1]))
        return false;
    memcpy(to, id, len + 1);
    to[len + 1] = '\0';
    p->at = id + len + 1;
    return true;
}

/* A duration requires a unit, because a bare 10 could mean seconds or minutes. */
static bool read_quantity(enum filter_type type, const char *text, int64_t now_ms, int64_t *out)
{
    struct instant at;

    if (type == FILTER_NUMBER || type == FILTER_SIZE)
        return *text != '-' && quantity_read(text, type == FILTER_SIZE ? "B" : "", out);
    if (type == FILTER_DURATION)
        return duration_read(text, out);
    at = instant_read(text, now_ms, 0);
    *out = at.ms;
    return at.is_valid;
}

/* Printed sums have a space before each unit, as in "2 h 3 min". In "age>2h 3M", the second word is
 * therefore a search term. Adding it to the quantity would select unrelated mail. */
static bool is_followed_by_term(const char *word, size_t len)
{
    const size_t number_len = strspn(word, "+-.,0123456789");
    const bool has_unit = number_len > 0 && ascii_is_alpha((uint8_t)word[len - 1]);

    return has_unit && ascii_is_digit((uint8_t)word[len + strspn(word + len, BLANKS)]);
}

size_t filter_quantity_length(enum filter_type type, const char *text, int64_t now_ms)
{
    char candidate[64];
    const size_t word_len = strcspn(text, BLANKS);
    size_t len = strnlen(text, sizeof(candidate) - 1);
    int64_t number;

    if (word_len == 0)
        return 0;
    if (word_len < len && is_followed_by_term(text, word_len))
        len = word_len;
    for (; len > 0; len--) {
        const bool ends_word = !is_blank(text[len - 1]) && strchr("," BLANKS, text[len]);

        if (!ends_word)
            continue;
        memcpy(candidate, text, len);
        candidate[len] = '\0';
        if (read_quantity(type, candidate, now_ms, &number))
            return len;
    }
    return 0;
}

/* Copies an unquoted quantity, if there is one. A comma separates thousands only in a comparison,
 * because number:1,290 lists two numbers. */
static bool read_quantity_text(struct parser *p, enum filter_type type, unsigned relation, char *to)
{
    const size_t len =
        type > FILTER_WORD ? filter_quantity_length(type, p->at, p->source->now_ms) : 0;

    if (len == 0 || (relation == FILTER_EQUAL && memchr(p->at, ',', len)))
        return false;
    memcpy(to, p->at, len);
    to[len] = '\0';
    p->at += len;
    return true;
}

static struct slice shown_word(const struct filter_field *field, struct slice word)
{
    for (const struct filter_synonym *s = field->synonyms; s && s->shown; s++) {
        if (words_find(s->words, word) == 0)
            return slice_make(s->shown, strcspn(s->shown, "|"));
    }
    return word;
}

void filter_shown_words(const struct filter_field *field, struct buf *out)
{
    for (struct slice rest = slice_str(field->words); rest.len;) {
        buf_slice(out, shown_word(field, slice_take_until(&rest, '|')));
        if (rest.len)
            buf_u8(out, '|');
    }
}

static int refuse_value(struct parser *p, const struct filter_field *field, const char *typed)
{
    struct buf words;
    int error = X4_ENOMEM;

    buf_init(&words, FILTER_TEXT_MAX);
    filter_shown_words(field, &words);
    if (buf_cstr(&words))
        error = refuse_word(p, arena_printf(p->arena, "%s must be", field->name), buf_cstr(&words),
                            slice_str(typed), "");
    buf_free(&words);
    return error;
}

static int add_value(struct parser *p, struct filter_term *term, struct slice text, int64_t number)
{
    struct filter_value *value = arena_alloc(p->arena, sizeof(*value));

    if (!value)
        return X4_ENOMEM;
    if (p->values == FILTER_VALUES_MAX)
        return refuse_term(p, "too many values in the filter (maximum %d)", FILTER_VALUES_MAX);
    value->text = arena_dup(p->arena, text);
    value->caseless = caseless_copy(text, p->arena);
    value->number = number;
    value->index = p->values++;
    value->next = term->values;
    term->values = value;
    return slice_present(value->text) && slice_present(value->caseless) ? X4_OK : X4_ENOMEM;
}

/* Returns the enumerated values ("a|b") that a word stands for, or NULL if it is unknown. */
static const char *values_of_word(const struct filter_field *field, const char *word)
{
    assert(field->words);
    for (const struct filter_synonym *s = field->synonyms; s && s->shown; s++) {
        if (words_index(s->shown, word) >= 0)
            return s->words;
    }
    return words_index(field->words, word) >= 0 ? word : NULL;
}

/* The word may be typed as listings show it, such as "not delivered". */
static int add_word(struct parser *p, struct filter_term *term, char *word)
{
    const struct filter_field *field = &p->source->fields[term->field];
    const char *values;
    int error = X4_OK;

    for (char *space = strchr(word, ' '); space; space = strchr(space, ' '))
        *space = '-';
    values = values_of_word(field, word);
    if (!values)
        return refuse_value(p, field, word);
    for (struct slice rest = slice_str(values); rest.len && !error;)
        error = add_value(p, term, slice_take_until(&rest, '|'), 0);
    return error;
}

static int read_value(struct parser *p, struct filter_term *term)
{
    const struct filter_field *field =
        term->field == FILTER_ANY_FIELD ? &any_field : &p->source->fields[term->field];
    char text[FILTER_TEXT_MAX + 1];
    int64_t number = 0;

    if (!read_quantity_text(p, field->type, term->relation, text) && !read_message_id(p, text) &&
        !read_text(p, text))
        return refuse_term(p, "the closing quote is missing");
    /* An empty value would match everything, and commands act on what matches. */
    if (!*text)
        return refuse_term(p, "%s requires a value", field->name);
    if (field->type == FILTER_WORD)
        return add_word(p, term, text);
    if (field->type > FILTER_WORD && !read_quantity(field->type, text, p->source->now_ms, &number))
        return refuse_term(p, "%s must be %s", field->name, types[field->type].expected);
    return add_value(p, term, slice_str(text), number);
}

static int read_term(struct parser *p, struct filter *filter)
{
    struct filter_term *term = arena_alloc(p->arena, sizeof(*term)), **place = &filter->terms;
    int error;

    if (!term)
        return X4_ENOMEM;
    p->term = p->at;
    term->field = FILTER_ANY_FIELD;
    term->negated = *p->at == '-';
    p->at += term->negated;
    error = read_field(p, term);
    if (!error)
        error = read_value(p, term);
    while (!error && *p->at == ',') {
        p->at++;
        if (term->field == FILTER_ANY_FIELD && is_blank(*p->at))
            break; /* It is the comma of a sentence, as in a subject. */
        error = read_value(p, term);
    }
    term->typed = slice_make(p->term, (size_t)(p->at - p->term));
    while (*place && (*place)->field <= term->field)
        place = &(*place)->next;
    term->next = *place;
    *place = term;
    return error;
}

int filter_parse(const struct filter_source *source, struct arena *arena, const struct filter **out,
                 struct filter_error *error)
{
    struct parser p = {.source = source, .arena = arena, .error = error};
    struct filter *filter = arena_alloc(arena, sizeof(*filter));

    *out = NULL;
    *error = (struct filter_error){.at = 0};
    if (!filter)
        return X4_ENOMEM;
    filter->fields = source->fields;
    p.term = p.at = source->text ? source->text : "";
    if (strlen(p.at) > FILTER_TEXT_MAX)
        return refuse_term(&p, "the filter is too long (maximum %d bytes)", FILTER_TEXT_MAX);
    for (p.at += strspn(p.at, BLANKS); *p.at; p.at += strspn(p.at, BLANKS)) {
        const int result = read_term(&p, filter);

        if (result)
            return result;
    }
    *out = filter;
    return X4_OK;
}

void filter_put_value(struct slice value, struct buf *out)
{
    buf_u8(out, '"');
    buf_escaped(out, value, "\"\\");
    buf_u8(out, '"');
}

void filter_put_term(const char *field, struct slice value, struct buf *out)
{
    buf_printf(out, "%s%s:", out->len ? " " : "", field);
    filter_put_value(value, out);
}
