/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the operators, quotation marks and wildcards of other products in a filter, and
 * periods that cannot contain anything; see hints.h. */
#include "management/search/hints.h"

#include "base/ascii.h"
#include "base/json_time.h"
#include "base/limits.h"
#include "base/scan.h"
#include "base/words.h"
#include "conf/directory/index/typed_address.h"
#include "management/search/internet.h"
#include "oraddr/attr.h"

enum { HINTS_MAX = 4 };

struct explanation {
    const struct hint_subject *subject;
    json_t *hints;
    struct arena arena;
};

/* Takes ownership of the text. */
static void add_hint(struct explanation *e, json_t *text)
{
    bool is_wanted = text && json_array_size(e->hints) < HINTS_MAX;

    JSON_FOR(earlier, e->hints)
        is_wanted = is_wanted && !json_equal(earlier, text);
    if (is_wanted)
        json_array_append(e->hints, text);
    json_decref(text);
}

/* Returns the part of a term before its values, such as "-from:". */
static struct slice label_of(const struct explanation *e, const struct filter_term *term)
{
    size_t len = term->negated ? strlen("-") : 0;

    if (term->field != FILTER_ANY_FIELD)
        len += strlen(e->subject->filter->fields[term->field].name) + strlen(":");
    return slice_sub(term->typed, 0, len);
}

/* ---- operators ------------------------------------------------------------------------------- */

#define USE_SPACE "All terms must match anyway, so separate them with spaces only."
#define USE_COMMA "To match any of several values, separate them with commas, as in from:ann,bob."
#define USE_MINUS "To exclude a term, put - directly before it, as in -from:ann."

static const struct {
    const char *word, *advice;
} operators[] = {
    {"AND", USE_SPACE}, {"&&", USE_SPACE}, {"&", USE_SPACE},   {"+", USE_SPACE}, {"OR", USE_COMMA},
    {"||", USE_COMMA},  {"|", USE_COMMA},  {"NOT", USE_MINUS}, {"!", USE_MINUS},
};

static const char *advice_on_operator(struct slice word)
{
    for (size_t i = 0; i < sizeof(operators) / sizeof(*operators); i++) {
        if (scan_is(word, operators[i].word))
            return operators[i].advice;
    }
    return NULL;
}

/* Returns NULL unless the value, which is not in quotes, has an operator attached to it. */
static const char *advice_on_punctuation(const struct filter_term *term, struct slice value)
{
    const bool is_bare = term->field == FILTER_ANY_FIELD;

    if (slice_has_prefix(value, "!"))
        return USE_MINUS;
    if (is_bare && slice_has_prefix(value, "+") && value.len > 1 && ascii_is_alpha(value.p[1]))
        return USE_SPACE;
    if (slice_has_prefix(value, "(") || slice_has_prefix(value, "{"))
        return "Brackets do not group terms. " USE_COMMA;
    if (scan_has_any(value, "|"))
        return USE_COMMA;
    /* Semicolons also separate the attributes of an O/R address. */
    if (scan_has_any(value, ";") && !scan_has_any(value, "="))
        return USE_COMMA;
    return NULL;
}

static bool explain_operator(struct explanation *e, const struct filter_term *term,
                             struct slice value)
{
    const char *advice = advice_on_operator(term->typed);

    if (advice) {
        add_hint(e, json_sprintf("%.*s is not an operator, and was searched for as text. %s",
                                 SLICE_ARG(term->typed), advice));
        return true;
    }
    advice = scan_has_any(term->typed, "\"") ? NULL : advice_on_punctuation(term, value);
    if (advice)
        add_hint(e, json_sprintf("%.*s was searched for as text, including its punctuation. %s",
                                 SLICE_ARG(value), advice));
    return advice != NULL;
}

/* ---- fields ---------------------------------------------------------------------------------- */

static bool has_field(const struct filter *filter, const char *name)
{
    for (const struct filter_field *field = filter->fields; field->name; field++) {
        if (strcmp(field->name, name) == 0)
            return true;
    }
    return false;
}

/* The parser rejects an unknown field, unless its name has an underscore. */
static bool explain_foreign_field(struct explanation *e, const struct filter_term *term)
{
    static const struct {
        const char *foreign, *field, *replacement;
    } known[] = {{"newer_than", "since", "since:-"},
                 {"older_than", "until", "until:-"},
                 {"newer_than", "age", "age<"},
                 {"older_than", "age", "age>"}};
    struct slice value = term->typed;
    const struct slice name = slice_take_until(&value, ':');
    const char *advice = "";

    if (term->field != FILTER_ANY_FIELD || value.len == 0 || !scan_has_any(name, "_") ||
        scan_has_any(name, "\"=@"))
        return false;
    for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++) {
        if (scan_is(name, known[i].foreign) && has_field(e->subject->filter, known[i].field))
            advice = arena_printf(&e->arena, " Use %s%.*s instead.", known[i].replacement,
                                  SLICE_ARG(value));
    }
    add_hint(e, json_sprintf("%.*s is not a field, so %.*s was searched for as text.%s",
                             SLICE_ARG(name), SLICE_ARG(term->typed), advice ? advice : ""));
    return true;
}

/* ---- quotation marks ------------------------------------------------------------------------- */

/* Returns the length of the quotation mark at the start of the text, or 0. Word processors and
 * phones substitute the typographic marks. */
static size_t foreign_quote_length(struct slice text)
{
    static const char *const marks[] = {"'", "`", "‘", "’", "‚", "“", "”", "„", "«", "»"};

    for (size_t i = 0; i < sizeof(marks) / sizeof(*marks); i++) {
        if (slice_has_prefix(text, marks[i]))
            return strlen(marks[i]);
    }
    return 0;
}

/* The apostrophe in 'Pat O'Brien' is not a closing mark, because its word continues. */
static struct slice text_before_closing_quote(struct slice text)
{
    for (size_t at = 1; at < text.len; at++) {
        const size_t mark = foreign_quote_length(slice_from(text, at));
        const struct slice after = slice_from(text, at + mark);

        if (mark && (after.len == 0 || scan_span(after, " \t,\"") > 0))
            return slice_sub(text, 0, at);
    }
    return SLICE_NONE;
}

/* The closing mark may be in a later term, so this reads on in the text of the filter. */
static bool explain_quotes(struct explanation *e, const struct filter_term *term)
{
    const struct slice label = label_of(e, term);
    struct slice rest = slice_str((const char *)term->typed.p + label.len);
    struct slice quoted;
    size_t mark;

    (void)scan_skip(&rest, "\""); /* x400ctl quotes the values of its options. */
    mark = foreign_quote_length(rest);
    quoted = mark ? text_before_closing_quote(slice_from(rest, mark)) : SLICE_NONE;
    if (quoted.len == 0)
        return false;
    add_hint(e, json_sprintf("The character %.*s was searched for as text, because only straight "
                             "double quotes enclose a value. Use %.*s\"%.*s\" instead.",
                             (int)mark, rest.p, SLICE_ARG(label), SLICE_ARG(quoted)));
    return true;
}

/* ---- wildcards ------------------------------------------------------------------------------- */

static void explain_foreign_wildcard(struct explanation *e, struct slice value)
{
    const bool is_like_sql = slice_has_prefix(value, "%") || value.p[value.len - 1] == '%';
    const bool is_like_regex = slice_has_prefix(value, "^") || value.p[value.len - 1] == '$' ||
                               slice_find(value, SLICE_LIT(".*"));
    const bool is_like_glob = scan_has_any(slice_sub(value, 0, value.len - 1), "?");
    /* An O/R address may also be enclosed in slashes. */
    const bool is_in_slashes = value.len > 2 && *value.p == '/' && value.p[value.len - 1] == '/' &&
                               !scan_has_any(value, "=");

    if (is_in_slashes) {
        add_hint(e,
                 json_sprintf("%.*s was searched for as text, and not as a regular expression. "
                              "Omit the slashes. The only wildcard is *, which matches any text.",
                              SLICE_ARG(value)));
        return;
    }
    if (!is_like_sql && !is_like_regex && !is_like_glob)
        return;
    add_hint(e, json_sprintf("In %.*s, all characters except * were searched for as text. The only "
                             "wildcard is *, which matches any text.",
                             SLICE_ARG(value)));
}

/* A bare word is also compared with the addresses of a message. */
static bool searches_mail_addresses(const struct filter *filter, const struct filter_term *term)
{
    for (size_t i = 0; filter->fields[i].name; i++) {
        if (words_index("from|to", filter->fields[i].name) >= 0 &&
            (term->field == i || term->field == FILTER_ANY_FIELD))
            return true;
    }
    return false;
}

/* Returns the O/R attributes that a gateway maps the domain to, or NULL. */
static const char *attributes_of_domain(struct explanation *e, struct slice domain)
{
    const char *sample = arena_printf(&e->arena, "someone@%.*s", SLICE_ARG(domain));
    struct address_result mapped;
    struct or_attributes all;
    struct buf text;
    size_t count = 0;

    if (!sample ||
        !search_map_internet(e->subject->directory, slice_str(sample), &e->arena, &mapped))
        return NULL;
    if (mapped.rule != ADDRESS_BY_TABLE ||
        or_address_attributes(&mapped.x400.address, &e->arena, &all))
        return NULL;
    for (size_t i = 0; i < all.count; i++) {
        if (all.items[i].attr <= OR_OU)
            all.items[count++] = all.items[i];
    }
    all.count = count;
    buf_init(&text, LIMIT_ORADDR_TEXT);
    buf_fail(&text, or_attributes_print(&all, OR_TEXT_B, &text));
    return arena_keep_str(&e->arena, &text);
}

/* Envelopes have O/R addresses. These contain an Internet domain only if it is not mapped. */
static void explain_domain(struct explanation *e, const struct filter_term *term,
                           struct slice value)
{
    const struct slice label = label_of(e, term);
    const int name_len = (int)label.len - (term->whole ? 1 : 0);
    const bool has_at_sign = scan_has_any(value, "@");
    const bool has_wildcard = has_at_sign && (scan_has_any(value, "*") || *value.p == '@');
    struct slice domain = value;
    const char *attributes;

    if (!e->subject->directory || !searches_mail_addresses(e->subject->filter, term))
        return;
    if (has_at_sign && !has_wildcard)
        return;
    if (has_at_sign)
        (void)slice_take_until(&domain, '@');
    attributes = attributes_of_domain(e, domain);
    if (attributes)
        add_hint(e, json_sprintf("%.*s was compared with the text of each address, but mail in "
                                 "that domain has O/R addresses. To search for the attributes "
                                 "that it is mapped to, use %.*s%s\"%s\" instead.",
                                 SLICE_ARG(value), name_len, label.p, term->whole ? ":" : "",
                                 attributes));
    else if (has_wildcard && term->whole)
        add_hint(e,
                 json_sprintf("%.*s was compared with whole O/R addresses. Use %.*s:%.*s instead.",
                              SLICE_ARG(value), name_len, label.p, SLICE_ARG(value)));
    else if (has_wildcard)
        add_hint(e,
                 json_sprintf("%.*s was compared with the text of each address, so it does not "
                              "find people who have an O/R address of their own. For them, use "
                              "a name, a complete Internet address, or attributes such as O=Acme.",
                              SLICE_ARG(value)));
}

/* ---- people on the Internet ------------------------------------------------------------------ */

/* Returns the gateway that maps the value, or NULL. *is_known says whether the value has an O/R
 * address. */
static const struct conf_object *look_up(struct explanation *e, struct slice value, bool *is_known)
{
    const struct conf_typed typed = {arena_str(&e->arena, value), ADDRESS_HEADING};
    struct conf_meant meant = {.gateway = NULL};
    struct buf why;

    buf_init(&why, LIMIT_EVENT_TEXT);
    *is_known = typed.text &&
                conf_meant_address(e->subject->directory, typed, &e->arena, &meant, &why) == X4_OK;
    buf_free(&why);
    return meant.gateway;
}

static void explain_internet_user(struct explanation *e, const struct filter_term *term,
                                  struct slice value)
{
    const struct directory *directory = e->subject->directory;
    const bool is_like_name =
        term->field != FILTER_ANY_FIELD && scan_has_any(value, " ") && !scan_has_any(value, "=@*");
    const bool is_like_short =
        slice_starts_with_nocase(value, SLICE_LIT("x4.")) && scan_has_any(value, "@");
    const struct conf_object *gateway;
    bool is_known;

    if (!directory || !directory_next(directory, CONF_GATEWAY, NULL) ||
        !searches_mail_addresses(e->subject->filter, term))
        return;
    if (!is_like_name && !is_like_short)
        return;
    gateway = look_up(e, value, &is_known);
    if (is_known)
        return;
    if (is_like_name)
        add_hint(e, json_sprintf("%.*s was compared with addresses, but not with the display names "
                                 "in Internet mail. For somebody on the Internet, use a part of "
                                 "the address.",
                                 SLICE_ARG(value)));
    else if (gateway)
        add_hint(e, json_sprintf("%.*s is not the short address of a local recipient, so only the "
                                 "gateway %s knows whom it stands for. Use the person's name or "
                                 "O/R address instead.",
                                 SLICE_ARG(value), conf_dn_leaf(gateway->dn)));
}

/* ---- terms and the period -------------------------------------------------------------------- */

static void explain_term(struct explanation *e, const struct filter_term *term)
{
    const struct filter_field *fields = e->subject->filter->fields;

    /* A negated term that was misunderstood excludes too little, so it is not the cause. */
    if (term->negated ||
        (term->field != FILTER_ANY_FIELD && fields[term->field].type != FILTER_TEXT))
        return;
    if (explain_quotes(e, term) || explain_foreign_field(e, term))
        return;
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (explain_operator(e, term, v->text))
            continue;
        explain_foreign_wildcard(e, v->text);
        explain_domain(e, term, v->text);
        explain_internet_user(e, term, v->text);
    }
}

static void explain_period(struct explanation *e)
{
    const int64_t since = e->subject->since_ms, until = e->subject->until_ms;

    if (since > 0 && since == until && since < INT64_MAX - DAY_MS)
        add_hint(e, json_sprintf("The period is empty, because since and until are both %s. A date "
                                 "means the start of that day. To search one day, set until to %s.",
                                 utc_text(since).text, utc_text(since + DAY_MS).text));
    else if (since > 0 && since > until)
        add_hint(e, json_sprintf("The period is empty, because since (%s) is later than until "
                                 "(%s). Give the earlier time as since.",
                                 utc_text(since).text, utc_text(until).text));
    else if (since > e->subject->now_ms)
        add_hint(e, json_sprintf("The period begins in the future, at %s. Check the time zone, or "
                                 "set since to a relative time such as -2h.",
                                 utc_text(since).text));
}

json_t *search_hints(const struct hint_subject *subject)
{
    struct explanation e = {subject, json_array()};

    arena_init(&e.arena, LIMIT_ENVELOPE_ARENA);
    explain_period(&e);
    for (const struct filter_term *term = subject->filter->terms; term; term = term->next)
        explain_term(&e, term);
    arena_free(&e.arena);
    if (json_array_size(e.hints) == 0)
        x4_json_replace(&e.hints, NULL);
    return e.hints;
}
