/* SPDX-License-Identifier: Apache-2.0 */
/* A filter, and after a NUL the value of all fields of a row. It is refused with a term that lies
 * within it, or it looks only at the fields and the period that it has announced. */
/* needs: dep_lib_filter */
/* words: src/base/quantity.c src/filter/parse.c */
#include "base/error.h"
#include "filter/filter.h"

#include <stdlib.h>

#define NOW INT64_C(1796126400000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct filter_field fields[] = {
    {"text", FILTER_TEXT},         {"word", FILTER_WORD, "today|yesterday"},
    {"number", FILTER_NUMBER},     {"size", FILTER_SIZE},
    {"duration", FILTER_DURATION}, {"since", FILTER_SINCE},
    {"until", FILTER_UNTIL},       {NULL},
};

struct row {
    const struct filter *filter;
    struct slice text;
};

static bool test_row(void *ctx, size_t field, const struct filter_term *term)
{
    const struct row *row = ctx;

    if (!filter_uses(row->filter, field))
        abort();
    return fields[field].type <= FILTER_WORD ? filter_text(term, row->text)
                                             : filter_number(term, NOW);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);
    struct row row = {
        .text = slice_from(slice_make(data, size), strnlen((const char *)data, size) + 1)};
    struct filter_error error;
    struct arena arena;
    int64_t since, until;

    arena_init(&arena, 1 << 20);
    if (filter_parse(&(struct filter_source){text, fields, NOW}, &arena, &row.filter, &error) ==
        X4_OK) {
        filter_period(row.filter, &since, &until);
        if (filter_matches(row.filter, test_row, &row) && (NOW < since || NOW >= until))
            abort();
    } else if (!*error.text || error.at + error.len > size) {
        abort();
    }
    arena_free(&arena);
    free(text);
    return 0;
}
