/* SPDX-License-Identifier: Apache-2.0 */
/* Explains a search that has found nothing. A filter in the syntax of another product is usually
 * valid here too, but means something else. Each hint says how such a term was understood, and what
 * to type instead. */
#pragma once

#include "conf/directory/directory.h"
#include "filter/term.h"

struct hint_subject {
    const struct filter *filter;
    const struct directory *directory; /* NULL if the rows have no O/R addresses */
    int64_t now_ms;
    int64_t since_ms, until_ms; /* the period that was searched */
};

/* Returns an array of sentences, or NULL if there is nothing to explain. */
json_t *search_hints(const struct hint_subject *subject);
