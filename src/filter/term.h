/* SPDX-License-Identifier: Apache-2.0 */
/* The parsed form of a filter, for code that inspects its terms, and functions that compare a
 * term's values. Code that only tests rows needs only filter.h. */
#pragma once

#include "filter/filter.h"

#define FILTER_ANY_FIELD SIZE_MAX

enum { FILTER_LESS = 1, FILTER_EQUAL = 2, FILTER_GREATER = 4 };

struct filter_value {
    const struct filter_value *next;
    struct slice text;
    struct slice caseless; /* the text, case-folded for comparison */
    int64_t number;
    unsigned index; /* position among all values of the filter */
};

struct filter_term {
    struct filter_term *next;
    size_t field;
    bool negated;
    bool whole;        /* for texts: match the whole value, not a substring */
    bool in_words;     /* for texts: a substring may begin or end inside a word only at a * */
    unsigned relation; /* for numbers: mask of FILTER_LESS, FILTER_EQUAL and FILTER_GREATER */
    const struct filter_value *values;
    struct slice typed; /* the source text of the term */
};

struct filter {
    const struct filter_field *fields;
    struct filter_term *terms; /* ordered by field */
};

/* Like filter_text(), for a text that may be truncated. A value of the term also matches if it
 * begins with the truncated text. */
bool filter_cut_text(const struct filter_term *term, struct slice beginning);
/* Returns true if the value equals the text, ignoring case. A * is not a wildcard here. */
bool filter_value_is(const struct filter_value *value, struct slice text);
/* Returns true if the value, with its wildcards, matches the whole of a text. Letters outside ASCII
 * must already be case-folded. */
bool filter_value_matches(const struct filter_value *value, struct slice text);
/* Appends a value in quotes. */
void filter_put_value(struct slice value, struct buf *out);
