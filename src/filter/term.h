/* SPDX-License-Identifier: Apache-2.0 */
/* The parsed form of a filter, for code that has to look into its terms, with functions that
 * compare a term's values. Those who only test rows
 * need no more than filter.h. */
#pragma once

#include "filter/filter.h"

#define FILTER_ANY_FIELD SIZE_MAX

enum { FILTER_LESS = 1, FILTER_EQUAL = 2, FILTER_GREATER = 4 };

struct filter_value {
    const struct filter_value *next;
    struct slice text;
    struct slice caseless; /* the text as it is compared */
    int64_t number;
    unsigned index; /* among all values of the filter */
};

struct filter_term {
    struct filter_term *next;
    size_t field;
    bool negated;
    bool whole;        /* texts: a part is not enough */
    unsigned relation; /* numbers: how the row's value may compare with the term's */
    const struct filter_value *values;
    struct slice typed; /* the term as it stands in the filter's text */
};

struct filter {
    const struct filter_field *fields;
    struct filter_term *terms; /* ordered by field */
};

/* Like filter_text(), for a text whose end may have been cut off. A value of the term also fits if
 * it begins with that text. */
bool filter_cut_text(const struct filter_term *term, struct slice beginning);
/* Is the value equal to this text, ignoring case? A * is no wildcard here. */
bool filter_value_is(const struct filter_value *value, struct slice text);
