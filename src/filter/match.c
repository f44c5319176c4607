/* SPDX-License-Identifier: Apache-2.0 */
/* Tests rows against a parsed filter: compares texts with wildcards and without regard to case,
 * compares numbers, and combines the terms. The caller supplies a row's values through a function,
 * so this file knows no kind of row. It also tells which fields and which period of time a filter
 * can concern, so that a search can skip the rest. */
#include "base/ascii.h"
#include "filter/term.h"
#include "text/ascii_text.h"
#include "text/caseless.h"

/* Matches a text against a pattern with wildcards. After a mismatch only the last * takes one more
 * octet, so no pattern needs exponential time. A pattern that need not match the whole text has an
 * unwritten * at each end. */
static bool fits(struct slice pattern, struct slice text, bool whole)
{
    size_t p = 0, t = 0, star_p = 0, star_t = 0;
    bool star = !whole;

    while (p < pattern.len || (whole && t < text.len)) {
        if (p < pattern.len && pattern.p[p] == '*') {
            star = true;
            star_p = ++p;
            star_t = t;
        } else if (p < pattern.len && t < text.len && pattern.p[p] == ascii_lower(text.p[t])) {
            p++;
            t++;
        } else if (star && t < text.len) {
            p = star_p;
            do
                t = ++star_t;
            while (t < text.len && p < pattern.len && pattern.p[p] != ascii_lower(text.p[t]));
        } else {
            return false;
        }
    }
    return true;
}

/* Any octet outside ASCII is taken for a part of a letter. */
static bool is_letter_at(struct slice text, size_t at)
{
    return at < text.len && (ascii_is_alnum(text.p[at]) || text.p[at] >= 0x80);
}

static bool is_between_letters(struct slice text, size_t at)
{
    return at > 0 && is_letter_at(text, at - 1) && is_letter_at(text, at + 1);
}

/* A joiner between two letters belongs to the word, as in "Ann-Marie". */
static bool is_in_word(struct slice text, size_t at, const char *joiners)
{
    if (is_letter_at(text, at))
        return true;
    if (!is_between_letters(text, at))
        return false;
    return text.p[at] != '\0' && strchr(joiners, text.p[at]);
}

static bool splits_word(struct slice text, size_t at, const char *joiners)
{
    return at > 0 && is_in_word(text, at - 1, joiners) && is_in_word(text, at, joiners);
}

static bool has_at(struct slice text, size_t at, struct slice part)
{
    return slice_starts_with_nocase(slice_from(text, at), part);
}

/* Like fits() for a substring, which must not begin or end inside a word unless the pattern has a *
 * there. The earliest possible beginning and the latest possible end leave the most room for the
 * middle of the pattern. An Internet address is one word: ann@x.org is not mary.ann@x.org. */
static bool fits_words(struct slice pattern, struct slice text)
{
    const char *joiners = memchr(pattern.p, '@', pattern.len) ? "-'._+" : "-'";
    struct slice rest = pattern;
    const struct slice head = slice_take_until(&rest, '*');
    const bool has_star = head.len < pattern.len;
    size_t tail_len = 0, begin = 0, end = text.len;

    while (tail_len < rest.len && rest.p[rest.len - 1 - tail_len] != '*')
        tail_len++;
    for (; begin + head.len <= text.len; begin++) {
        if (has_at(text, begin, head) && !splits_word(text, begin, joiners) &&
            (has_star || !splits_word(text, begin + head.len, joiners)))
            break;
    }
    if (begin + head.len + tail_len > text.len)
        return false;
    if (!has_star)
        return true;
    while (end > begin + tail_len &&
           (!has_at(text, end - tail_len, slice_from(rest, rest.len - tail_len)) ||
            splits_word(text, end, joiners)))
        end--;
    return !splits_word(text, end, joiners) &&
           fits(pattern, slice_sub(text, begin, end - begin), true);
}

static bool value_fits(const struct filter_term *term, struct slice pattern, struct slice text)
{
    if (term->in_words && !term->whole)
        return fits_words(pattern, text);
    return fits(pattern, text, term->whole);
}

/* Returns the text with its case folded. Capitals of ASCII may remain, because the comparison
 * ignores them, so most texts need no copy. If there is no memory for one, the text is compared as
 * it stands. The caller frees the copy. */
static struct slice comparable(struct slice text, struct buf *copy)
{
    buf_init(copy, SIZE_MAX / 2);
    if (text_is_ascii(text))
        return text;
    caseless_put(text, copy);
    return copy->error ? text : buf_view(copy);
}

bool filter_value_is(const struct filter_value *value, struct slice text)
{
    struct buf copy;
    const bool is = slice_eq_nocase(value->caseless, comparable(text, &copy));

    buf_free(&copy);
    return is;
}

bool filter_value_matches(const struct filter_value *value, struct slice text)
{
    return fits(value->caseless, text, true);
}

static bool any_fits(const struct filter_term *term, struct slice text, bool is_cut)
{
    const struct filter_value *v = slice_present(text) ? term->values : NULL;
    struct buf copy;

    text = comparable(text, &copy);
    while (v && !value_fits(term, v->caseless, text) &&
           !(is_cut && slice_starts_with_nocase(v->caseless, text)))
        v = v->next;
    buf_free(&copy);
    return v != NULL;
}

bool filter_text(const struct filter_term *term, struct slice value)
{
    return any_fits(term, value, false);
}

bool filter_cut_text(const struct filter_term *term, struct slice beginning)
{
    return any_fits(term, beginning, true);
}

bool filter_number(const struct filter_term *term, int64_t value)
{
    for (const struct filter_value *v = term->values; v; v = v->next) {
        const unsigned relation = value < v->number   ? FILTER_LESS
                                  : value > v->number ? FILTER_GREATER
                                                      : FILTER_EQUAL;

        if (term->relation & relation)
            return true;
    }
    return false;
}

static bool is_textual(const struct filter_field *field)
{
    return field->type == FILTER_TEXT || field->type == FILTER_WORD;
}

static bool holds(const struct filter *filter, const struct filter_term *term, filter_test_fn *test,
                  void *row)
{
    struct filter_term word = *term;

    if (term->field != FILTER_ANY_FIELD)
        return test(row, term->field, term);
    for (size_t i = 0; filter->fields[i].name; i++) {
        word.whole = filter->fields[i].type == FILTER_WORD; /* "urgent" is not "non-urgent" */
        if (is_textual(&filter->fields[i]) && test(row, i, &word))
            return true;
    }
    return false;
}

bool filter_matches(const struct filter *filter, filter_test_fn *test, void *row)
{
    for (const struct filter_term *term = filter->terms; term; term = term->next) {
        if (holds(filter, term, test, row) == term->negated)
            return false;
    }
    return true;
}

bool filter_uses(const struct filter *filter, size_t field)
{
    for (const struct filter_term *term = filter->terms; term; term = term->next) {
        if (term->field == field ||
            (term->field == FILTER_ANY_FIELD && is_textual(&filter->fields[field])))
            return true;
    }
    return false;
}

void filter_period(const struct filter *filter, int64_t *since_ms, int64_t *until_ms)
{
    *since_ms = 0;
    *until_ms = INT64_MAX;
    for (const struct filter_term *term = filter->terms; term; term = term->next) {
        const int64_t instant = term->values->number;

        if (term->field == FILTER_ANY_FIELD || term->negated || term->values->next)
            continue;
        if (filter->fields[term->field].type == FILTER_SINCE && instant > *since_ms)
            *since_ms = instant;
        if (filter->fields[term->field].type == FILTER_UNTIL && instant < *until_ms)
            *until_ms = instant;
    }
}
