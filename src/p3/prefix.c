/* SPDX-License-Identifier: Apache-2.0 */
/* Writes an argument up to its content. */
#include "p3/prefix.h"

int p3_put_prefix(const struct ber_type *type, const void *value, uint32_t content_tag,
                  uint64_t content_len, struct buf *out)
{
    const size_t content_size = ber_header_size(content_tag, content_len) + content_len;
    struct ber_tlv envelope;
    struct buf encoded;
    int error;

    buf_init(&encoded, out->max);
    error = ber_encode(type, value, &encoded, NULL);
    if (!error)
        error = ber_single(buf_view(&encoded), &envelope);
    if (!error) {
        ber_put_header(out, envelope.tag, true, envelope.value.len + content_size);
        buf_slice(out, envelope.value);
        ber_put_header(out, content_tag, false, content_len);
    }
    buf_free(&encoded);
    return error ? error : out->error;
}
