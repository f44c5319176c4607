/* SPDX-License-Identifier: Apache-2.0 */
#include "control/address_filter.h"

#include "base/error.h"
#include "base/limits.h"
#include "filter/term.h"
#include "oraddr/oraddr.h"
#include "oraddr/readable.h"

static bool has_semicolon(const struct filter_term *term)
{
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (slice_find(v->text, SLICE_LIT(";")))
            return true;
    }
    return false;
}

static void print_with_semicolons(struct slice text, struct buf *out)
{
    struct or_address address;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (or_address_parse(text, &arena, &address, NULL) == X4_OK)
        or_address_print(&address, OR_TEXT_A, out);
    arena_free(&arena);
}

/* As the Administrator's lists show it. */
static void print_without_blank_admd(struct slice text, struct buf *out)
{
    const struct slice blank = SLICE_LIT("; A= ;");
    const uint8_t *found;

    print_with_semicolons(text, out);
    found = slice_find(buf_view(out), blank);
    if (found) {
        const size_t at = (size_t)(found - out->p), gap = blank.len - 1;

        out->len -= gap;
        memmove(out->p + at, found + gap, out->len - at);
    }
}

static bool fits_as(const struct filter_term *term, const char *address,
                    void (*print)(struct slice text, struct buf *out))
{
    struct buf text;
    bool fits;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    print(slice_str(address), &text);
    fits = filter_text(term, buf_view(&text));
    buf_free(&text);
    return fits;
}

bool control_address_fits(const struct filter_term *term, const char *address)
{
    return address && (filter_text(term, slice_str(address)) ||
                       (strchr(address, '(') && fits_as(term, address, or_text_readable)) ||
                       (has_semicolon(term) && (fits_as(term, address, print_with_semicolons) ||
                                                fits_as(term, address, print_without_blank_admd))));
}
