/* SPDX-License-Identifier: Apache-2.0 */
/* Joins a stored envelope and its content into the whole APDU again, without the edits of a relay.
 * The store keeps the two apart, so the lengths around the content have to be written anew. */
#include "p1/p1_unedited.h"

#include "mts/envelope.h"

/* The returned content is a member of the report's second SET. */
static int put_report(struct ber_tlv apdu, size_t len, struct buf *out)
{
    struct ber_tlv envelope, results;
    size_t members;
    int error = ber_next(&apdu.value, &envelope);

    if (!error)
        error = ber_next(&apdu.value, &results);
    if (error)
        return error;
    members = results.value.len + ber_tlv_size(BER_CONTEXT(1), len);
    ber_put_header(out, apdu.tag, true, envelope.raw.len + ber_tlv_size(results.tag, members));
    buf_slice(out, envelope.raw);
    ber_put_header(out, results.tag, true, members);
    buf_slice(out, results.value);
    ber_put_header(out, BER_CONTEXT(1), false, len);
    return out->error;
}

int p1_unedited_prefix(struct slice stored, uint64_t content_len, struct buf *out)
{
    const size_t len = (size_t)content_len;
    struct ber_tlv apdu;
    int error = ber_single(stored, &apdu);

    if (error)
        return error;
    if (apdu.tag == BER_CONTEXT(MTS_MESSAGE)) {
        ber_put_header(out, apdu.tag, true, apdu.value.len + ber_tlv_size(BER_T_OCTET_STRING, len));
        buf_slice(out, apdu.value);
        ber_put_header(out, BER_T_OCTET_STRING, false, len);
    } else if (len) {
        return put_report(apdu, len, out);
    } else {
        buf_slice(out, stored);
    }
    return out->error;
}
