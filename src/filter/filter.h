/* SPDX-License-Identifier: Apache-2.0 */
/* The filter language of the API, x400ctl and the web console:
 *
 *     connector:paris priority:urgent,normal -state:held age>10m to:"S=Smith; *" invoice
 *
 * A filter selects rows of a list, such as the queue or the events, and all its terms must match.
 * a,b means either value, a leading - negates a term, and "..." quotes (with \" and \\ inside). A
 * Message-ID in < > needs no quotes. A word without a field is searched for in all texts. Each list
 * has its own table of fields. The functions parse a filter, test rows against it, find which
 * fields and period of time it concerns, and write a term for programs that build filters. */
#pragma once

#include "base/arena.h"

enum { FILTER_TEXT_MAX = 2048, FILTER_VALUES_MAX = 64 };

enum filter_type {
    FILTER_TEXT,     /* field:a (contains a) or field=a (equals a); ignores case; * is a wildcard */
    FILTER_WORD,     /* one of the field's enumerated values */
    FILTER_NUMBER,   /* numbers, sizes and durations also accept < <= > >= */
    FILTER_SIZE,     /* such as 5M; compared in bytes */
    FILTER_DURATION, /* such as 10m; compared in milliseconds */
    FILTER_SINCE,    /* at or after a time: -2h, yesterday, 2026-12-01, 2026-12-01T08:00 (UTC) */
    FILTER_UNTIL,    /* before a time */
};

/* Fields that search message contents require the right to read contents. */
enum filter_reach {
    FILTER_OPEN,
    FILTER_CONTENTS,
    FILTER_CONTENTS_BY_NAME, /* searched only by terms that name the field */
};

/* A word that listings show in place of an enumerated value, with hyphens for spaces. */
struct filter_synonym {
    const char *shown; /* "a|b": a is shown, and b is also accepted; NULL ends a table */
    const char *words; /* "x|y": it is shown in place of x, and a filter matches x or y */
};

struct filter_field {
    const char *name; /* NULL ends a table */
    enum filter_type type;
    const char *words; /* FILTER_WORD: "a|b" */
    const char *doc;
    enum filter_reach reach;
    const struct filter_synonym *synonyms; /* may be NULL */
};

struct filter_error {
    size_t at, len; /* position of the invalid term, in characters */
    char meant[32]; /* suggested correction, or "" */
    char text[512];
};

struct filter_source {
    const char *text; /* NULL or empty: everything matches */
    const struct filter_field *fields;
    int64_t now_ms;
    bool requires_fields; /* The caller rejects terms without a field, so errors suggest none. */
};

struct filter;
struct filter_term;

/* Parses a filter, and allocates it in the arena. Returns X4_ESYNTAX with the details in *error, or
 * X4_ENOMEM. */
int filter_parse(const struct filter_source *source, struct arena *arena, const struct filter **out,
                 struct filter_error *error);

/* Returns the length of the longest number, size, duration or time at the start of the text, or 0.
 * It may span several words, so that "1.2 MiB" or "2026-12-01 08:00" needs no quotes. */
size_t filter_quantity_length(enum filter_type type, const char *text, int64_t now_ms);

/* Appends the words of a field as listings show them, in the form "a|b". */
void filter_shown_words(const struct filter_field *field, struct buf *out);

/* Appends the term field:"value", preceded by a space unless it is the first term. */
void filter_put_term(const char *field, struct slice value, struct buf *out);

/* Callback that returns true if a row's value for a field (an index into the field table) satisfies
 * the term. It passes the value to filter_text() or filter_number(). If the row has several values,
 * one match is enough. If the row has no value, the callback returns false. */
typedef bool filter_test_fn(void *row, size_t field, const struct filter_term *term);
bool filter_text(const struct filter_term *term, struct slice value); /* texts and words */
bool filter_number(const struct filter_term *term, int64_t value);
/* Terms are tested in the order of the table, so put cheap fields first. */
bool filter_matches(const struct filter *filter, filter_test_fn *test, void *row);

/* Returns true if evaluating the filter may read this field. */
bool filter_uses(const struct filter *filter, size_t field);
/* Computes the period (since <= time < until) that contains all matching rows, so that a scan can
 * skip other times. */
void filter_period(const struct filter *filter, int64_t *since_ms, int64_t *until_ms);
const char *filter_type_name(enum filter_type type);
