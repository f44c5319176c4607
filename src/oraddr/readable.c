/* SPDX-License-Identifier: Apache-2.0 */
#include "oraddr/readable.h"

#include "base/ascii.h"

/* The escapes of RFC 2156 3.4 whose characters mean nothing to the parser; 0: none is in front. */
static char escaped_at(struct slice text)
{
    static const char letters[] = "aupb", characters[] = "@_%!";
    const char *letter =
        text.len >= 3 && text.p[0] == '(' && text.p[2] == ')' ? strchr(letters, text.p[1]) : NULL;

    return (char)(letter ? characters[letter - letters] : 0);
}

/* Of the value in front; 0 if it is cut off, or has quoted characters or a teletex part. */
static size_t plain_length(struct slice text)
{
    for (size_t i = 0; i < text.len && ascii_is_printablestring(text.p[i]); i++) {
        if (text.p[i] == '/')
            return i;
    }
    return 0;
}

void or_text_readable(struct slice text, struct buf *out)
{
    const struct slice label = SLICE_LIT("/DD.RFC-822=");
    const uint8_t *at;

    while ((at = slice_find(text, label)) != NULL) {
        const size_t begin = (size_t)(at - text.p) + label.len;
        const size_t end = begin + plain_length(slice_from(text, begin));

        buf_slice(out, slice_sub(text, 0, begin));
        for (size_t i = begin; i < end; i++) {
            const char c = escaped_at(slice_from(text, i));

            buf_u8(out, c ? (uint8_t)c : text.p[i]);
            i += c ? 2 : 0;
        }
        text = slice_from(text, end);
    }
    buf_slice(out, text);
}
