/* SPDX-License-Identifier: Apache-2.0 */
/* Undoes the escapes in an Internet address that is carried within a printed O/R address, so that
 * people read fred@x instead of fred(a)x. */
#include "oraddr/readable.h"

#include "base/ascii.h"

/* If the text begins with an escape of RFC 2156 3.4, this returns its character, and otherwise 0.
 * Only characters that have no special meaning to our address parser are restored. */
static char escaped_at(struct slice text)
{
    static const char letters[] = "aupb", characters[] = "@_%!";
    const char *letter =
        text.len >= 3 && text.p[0] == '(' && text.p[2] == ')' ? strchr(letters, text.p[1]) : NULL;

    return (char)(letter ? characters[letter - letters] : 0);
}

/* Returns the length of the value with which the text begins. It is 0 if the value is cut off, or
 * has quoted characters or a teletex part. */
static size_t plain_length(struct slice text)
{
    for (size_t i = 0; i < text.len && ascii_is_printablestring(text.p[i]); i++) {
        if (text.p[i] == '/')
            return i;
    }
    return 0;
}

/* Returns the offset of the next value that is an Internet address, or 0 if there is none. */
static size_t next_value(struct slice text)
{
    const struct slice labels[] = {SLICE_LIT("/DD.RFC-822="), SLICE_LIT("/DD.SMTP=")};

    for (size_t at = 0; at < text.len; at++) {
        for (size_t i = 0; text.p[at] == '/' && i < sizeof(labels) / sizeof(labels[0]); i++) {
            if (slice_eq_nocase(slice_sub(text, at, labels[i].len), labels[i]))
                return at + labels[i].len;
        }
    }
    return 0;
}

void or_text_readable(struct slice text, struct buf *out)
{
    size_t begin;

    while ((begin = next_value(text)) != 0) {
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
