/* SPDX-License-Identifier: Apache-2.0 */
/* Undoing base64 and quoted-printable (RFC 2045 6.7, 6.8). GMime's decoders lose data without a
 * word: all that follows the first padding, and a last group that has none. */
#include "base/ascii.h"
#include "mime/read/reader.h"

enum { NO_DIGIT = 64 };

static const uint8_t *base64_values(void)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    static uint8_t values[256];

    if (values[0] != NO_DIGIT) {
        memset(values, NO_DIGIT, sizeof(values));
        for (size_t i = 0; digits[i]; i++)
            values[(uint8_t)digits[i]] = (uint8_t)i;
    }
    return values;
}

size_t mime_undo_base64(struct mime_base64 *state, uint8_t *octets, size_t len)
{
    const uint8_t *values = base64_values();
    struct mime_base64 s = *state;
    size_t made = 0;

    for (size_t i = 0; i < len && !s.ended; i++) {
        const uint8_t c = octets[i];

        if (values[c] != NO_DIGIT) {
            s.bits = (s.bits & 0xff) << 6 | values[c];
            s.count += 6;
            s.padded = false;
        } else if (c == '=') {
            s.count = 0;
            s.padded = true;
        } else if (s.padded && c > ' ') {
            s.ended = true; /* the "-- " or "____" of a mailing list's footer */
        }
        if (s.count >= 8) {
            s.count -= 8;
            octets[made++] = (uint8_t)(s.bits >> s.count);
        }
    }
    *state = s;
    return made;
}

/* Of the text behind an equals sign; 0: it is no soft line break. Transport may add blanks. */
static size_t soft_break_len(struct slice rest)
{
    size_t len = 0;

    while (len < rest.len && (rest.p[len] == ' ' || rest.p[len] == '\t' || rest.p[len] == '\r'))
        len++;
    return len < rest.len && rest.p[len] == '\n' ? len + 1 : 0;
}

size_t mime_undo_quoted(uint8_t *octets, size_t *len, bool more)
{
    const size_t end = more ? *len - MIME_QUOTED_AHEAD : *len;
    size_t taken = 0, made = 0;

    while (taken < end) {
        const uint8_t c = octets[taken++];
        const struct slice rest =
            slice_make(octets + taken, c == '=' ? MIN(*len - taken, MIME_QUOTED_AHEAD) : 0);

        if (rest.len >= 2 && ascii_hex_value(rest.p[0]) >= 0 && ascii_hex_value(rest.p[1]) >= 0) {
            octets[made++] =
                (uint8_t)(ascii_hex_value(rest.p[0]) * 16 + ascii_hex_value(rest.p[1]));
            taken += 2;
        } else if (c == '=' && (rest.len == 0 || soft_break_len(rest))) {
            taken += soft_break_len(rest);
        } else {
            octets[made++] = c;
        }
    }
    *len = taken;
    return made;
}
