/* SPDX-License-Identifier: Apache-2.0 */
/* Packs numbers, octets and texts into the binary form that a gateway stores and passes between its
 * processes, and unpacks them with checks. A number takes eight octets, big-endian. Octet strings
 * and texts are preceded by their length. */
#include "gateway/state/pack.h"

void pack_number(struct buf *out, int64_t number)
{
    buf_be32(out, (uint32_t)((uint64_t)number >> 32));
    buf_be32(out, (uint32_t)number);
}

int64_t unpack_number(struct cursor *in, int64_t min, int64_t max)
{
    uint64_t bits = 0;

    for (size_t i = 0; i < sizeof(bits); i++)
        bits = bits << 8 | cursor_u8(in);
    if ((int64_t)bits < min || (int64_t)bits > max)
        cursor_fail(in, X4_EBOUNDS);
    return in->error ? min : (int64_t)bits;
}

void pack_octets(struct buf *out, struct slice octets)
{
    pack_number(out, (int64_t)octets.len);
    buf_slice(out, octets);
}

struct slice unpack_octets(struct cursor *in)
{
    return cursor_take(in, (size_t)unpack_number(in, 0, PACKED_MAX));
}

void pack_text(struct buf *out, const char *text)
{
    pack_octets(out, slice_make(text, text ? strlen(text) + 1 : 0));
}

const char *unpack_text(struct cursor *in)
{
    const struct slice text = unpack_octets(in);

    if (text.p && text.len && text.p[text.len - 1] != '\0')
        cursor_fail(in, X4_ESYNTAX);
    return text.len && !in->error ? (const char *)text.p : NULL;
}
