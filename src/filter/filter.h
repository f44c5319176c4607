/* SPDX-License-Identifier: Apache-2.0 */
/* The filter language of the API, x400ctl and the Administrator:
 *
 *     connector:paris priority:urgent,normal -state:held age>10m to:"S=Smith; *" invoice
 *
 * A filter selects rows of a list, such as the queue or the events, and all its terms must hold.
 * a,b means either value, a leading - negates a term, and "..." quotes (with \" and \\ inside). A
 * word without a field is looked for in all texts. Each list has its own table of fields. The
 * functions parse a filter, test rows against it, tell which fields and period of time it concerns,
 * and write a term for programs that build filters. */
#pragma once

#include "base/arena.h"

enum { FILTER_TEXT_MAX = 2048, FILTER_VALUES_MAX = 64 };

enum filter_type {
    FILTER_TEXT,     /* field:a  contains a, in any case; field=a  is a; * stands for anything */
    FILTER_WORD,     /* one of the field's words */
    FILTER_NUMBER,   /* number, size and duration also take < <= > >= */
    FILTER_SIZE,     /* 5M, as octets */
    FILTER_DURATION, /* 10m, as milliseconds */
    FILTER_SINCE, /* an instant at or after: -2h, yesterday, 2026-12-01, 2026-12-01T08:00 (UTC) */
    FILTER_UNTIL, /* an instant before */
};

/* Fields that look into the contents of messages are only for those who may read them. */
enum filter_reach {
    FILTER_OPEN,
    FILTER_CONTENTS,
    FILTER_CONTENTS_BY_NAME, /* a word without a field is not looked for there */
};

struct filter_field {
    const char *name; /* NULL ends a table */
    enum filter_type type;
    const char *words; /* FILTER_WORD: "a|b" */
    const char *doc;
    enum filter_reach reach;
};

struct filter_error {
    size_t at, len; /* the wrong term, in characters */
    char meant[32]; /* a similar field or word, or "" */
    char text[512];
};

struct filter_source {
    const char *text; /* NULL or empty: everything matches */
    const struct filter_field *fields;
    int64_t now_ms;
};

struct filter;
struct filter_term;

/* Parses a filter, and allocates it in the arena. Returns X4_ESYNTAX with the details in *error, or
 * X4_ENOMEM. */
int filter_parse(const struct filter_source *source, struct arena *arena, const struct filter **out,
                 struct filter_error *error);

/* Appends the term field:"value", behind a blank unless it is the first. */
void filter_put_term(const char *field, struct slice value, struct buf *out);

/* The caller's function that says whether a row's value of a field (given by its index in the
 * table) satisfies the term. It passes the value to filter_text() or filter_number(). If the row
 * has several values, one that fits is enough; if it has none, the function returns false. */
typedef bool filter_test_fn(void *row, size_t field, const struct filter_term *term);
bool filter_text(const struct filter_term *term, struct slice value); /* texts and words */
bool filter_number(const struct filter_term *term, int64_t value);
/* Terms are tested in the order of the table, so put cheap fields first. */
bool filter_matches(const struct filter *filter, filter_test_fn *test, void *row);

/* Whether matching may look at this field. */
bool filter_uses(const struct filter *filter, size_t field);
/* Gives the period since <= instant < until outside of which no row matches, so that a scan can
 * skip the rest. */
void filter_period(const struct filter *filter, int64_t *since_ms, int64_t *until_ms);
const char *filter_type_name(enum filter_type type);
