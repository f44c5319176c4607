/* SPDX-License-Identifier: Apache-2.0 */
#include "control/address_filter.h"

#include "base/error.h"
#include "base/limits.h"
#include "filter/term.h"
#include "oraddr/oraddr.h"
#include "oraddr/readable.h"

static bool mentions(const struct filter_term *term, const char *text)
{
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (slice_find(v->text, slice_str(text)))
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

static struct slice value_after(struct slice text, struct slice label)
{
    const uint8_t *found = slice_find(text, label);
    const struct slice rest =
        slice_from(text, found ? (size_t)(found - text.p) + label.len : text.len);
    const uint8_t *end = slice_find(rest, SLICE_LIT("/"));

    return slice_sub(rest, 0, end ? (size_t)(end - rest.p) : rest.len);
}

/* "Ann Smith" */
static void print_name(struct slice text, struct buf *out)
{
    buf_slice(out, value_after(text, SLICE_LIT("/G=")));
    buf_u8(out, ' ');
    buf_slice(out, value_after(text, SLICE_LIT("/S=")));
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
                       (mentions(term, " ") && fits_as(term, address, print_name)) ||
                       (mentions(term, ";") && (fits_as(term, address, print_with_semicolons) ||
                                                fits_as(term, address, print_without_blank_admd))));
}
