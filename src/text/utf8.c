/* SPDX-License-Identifier: Apache-2.0 */
#include "text/utf8.h"
#include "text/control.h"

#include <unistr.h>

unsigned utf8_length(uint8_t lead)
{
    if (lead < 0x80)
        return 1;
    if (lead >= 0xc2 && lead < 0xe0)
        return 2;
    if (lead >= 0xe0 && lead < 0xf0)
        return 3;
    return lead >= 0xf0 && lead < 0xf5 ? 4 : 0;
}

bool utf8_take(struct slice *text, uint32_t *code)
{
    ucs4_t c = text->len ? text->p[0] : 0;
    /* ASCII is most of all text, and is not worth a call. */
    const int len = !text->len ? 0 : c < 0x80 ? 1 : u8_mbtoucr(&c, text->p, text->len);

    if (len <= 0)
        return false;
    *text = slice_from(*text, (size_t)len);
    *code = c;
    return true;
}

size_t utf8_write(uint32_t code, uint8_t *to)
{
    const int len = u8_uctomb(to, code, UTF8_MAX);

    return (size_t)(len > 0 ? len : u8_uctomb(to, UTF8_REPLACEMENT, UTF8_MAX));
}

uint32_t utf8_next(struct slice *text)
{
    uint32_t code;

    if (utf8_take(text, &code))
        return code;
    *text = slice_from(*text, 1);
    return UTF8_REPLACEMENT;
}

void utf8_put(uint32_t code, struct buf *out)
{
    uint8_t octets[UTF8_MAX];

    buf_append(out, octets, utf8_write(code, octets));
}

bool utf8_valid(struct slice text)
{
    return !text.len || !u8_check(text.p, text.len);
}

/* Tests eight octets at once. The high bit of an octet ends up set if it is below a blank, above a
 * tilde, a quote or a backslash. */
static bool are_plain(const uint8_t *eight)
{
    const uint64_t each = UINT64_C(0x0101010101010101);
    uint64_t w;

    memcpy(&w, eight, sizeof(w));
    return !((w | (w + each) | (w - ' ' * each) | ((w ^ '"' * each) - each) |
              ((w ^ '\\' * each) - each)) &
             0x80 * each);
}

void utf8_put_plain(struct buf *out, struct slice *s)
{
    size_t n = 0;

    while (s->len - n >= sizeof(uint64_t) && are_plain(s->p + n))
        n += sizeof(uint64_t);
    while (n < s->len && s->p[n] >= 0x20 && s->p[n] < 0x7F && s->p[n] != '"' && s->p[n] != '\\')
        n++;
    buf_append(out, s->p, n);
    *s = slice_from(*s, n);
}

void utf8_put_json(struct buf *out, struct slice s)
{
    buf_u8(out, '"');
    for (utf8_put_plain(out, &s); s.len > 0; utf8_put_plain(out, &s)) {
        const uint32_t code = utf8_next(&s);

        if (text_is_control(code)) {
            buf_printf(out, "\\u%04x", code);
            continue;
        }
        if (code == '"' || code == '\\')
            buf_u8(out, '\\');
        utf8_put(code, out);
    }
    buf_u8(out, '"');
}
