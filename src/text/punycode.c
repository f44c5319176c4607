/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes a label of an international domain name in ASCII by Punycode (RFC 3492). The numbers in
 * the comments are sections of that RFC. */
#include "text/punycode.h"

#include "text/utf8.h"

/* The parameters of section 5. A label has at most CODES_MAX characters, so no delta can
 * overflow. */
enum { BASE = 36, T_MIN = 1, T_MAX = 26, SKEW = 38, DAMP = 700, FIRST_BIAS = 72, CODES_MAX = 63 };

/* The bias adaptation function (6.1). */
static uint32_t next_bias(uint32_t delta, uint32_t points, bool first)
{
    uint32_t k = 0;

    delta /= first ? DAMP : 2;
    for (delta += delta / points; delta > (BASE - T_MIN) * T_MAX / 2; k += BASE)
        delta /= BASE - T_MIN;
    return k + (BASE - T_MIN + 1) * delta / (delta + SKEW);
}

/* Writes a generalized variable-length integer (3.3). */
static void put_number(uint32_t number, uint32_t bias, struct buf *out)
{
    static const uint8_t digits[] = "abcdefghijklmnopqrstuvwxyz0123456789";

    for (uint32_t k = BASE;; k += BASE) {
        const uint32_t threshold = k <= bias ? T_MIN : k >= bias + T_MAX ? T_MAX : k - bias;

        if (number < threshold)
            break;
        buf_u8(out, digits[threshold + (number - threshold) % (BASE - threshold)]);
        number = (number - threshold) / (BASE - threshold);
    }
    buf_u8(out, digits[number]);
}

static uint32_t lowest_from(const uint32_t *codes, uint32_t count, uint32_t from)
{
    uint32_t lowest = UINT32_MAX;

    for (uint32_t i = 0; i < count; i++)
        if (codes[i] >= from && codes[i] < lowest)
            lowest = codes[i];
    return lowest;
}

bool punycode_put(struct slice text, struct buf *out)
{
    uint32_t codes[CODES_MAX], count = 0, basic = 0, delta = 0, bias = FIRST_BIAS;

    for (; count < CODES_MAX && utf8_take(&text, &codes[count]); count++) {
        if (codes[count] < 0x80) {
            buf_u8(out, codes[count]);
            basic++;
        }
    }
    buf_text(out, basic ? "-" : "");
    for (uint32_t done = basic, code = 0x80; done < count; code++, delta++) {
        const uint32_t next = lowest_from(codes, count, code);

        delta += (next - code) * (done + 1);
        code = next;
        for (uint32_t i = 0; i < count; i++) {
            delta += codes[i] < code;
            if (codes[i] != code)
                continue;
            put_number(delta, bias, out);
            bias = next_bias(delta, done + 1, done == basic);
            delta = 0;
            done++;
        }
    }
    return text.len == 0;
}
