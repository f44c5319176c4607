/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes base64 and quoted-printable, the transfer encodings of MIME (RFC 2045), and decodes
 * base64. Data can be passed block by block. */
#pragma once

#include "base/buf.h"

enum { BASE64_LINE_IN = 57, BASE64_LINE_OUT = 78 /* with CR LF */ };

/* Encodes the input as padded base64, and returns the number of characters written. */
size_t base64_write(struct slice in, uint8_t *to);
/* Writes one line of base64 with its CR LF, from at most BASE64_LINE_IN octets. Returns its
 * length. */
size_t base64_write_line(struct slice in, uint8_t *to);

/* Returns the 6-bit value of a base64 digit, or -1 for any other character. */
int base64_value(uint8_t c);
/* The state of decoding base64. It must be zeroed at the beginning. */
struct base64_reader {
    unsigned bits, count;
};
/* Decodes base64 and returns the number of octets produced. Decoding in place is allowed: the
 * output may start at or before in.p. Padding is optional and does not end the data. Characters
 * outside the base64 alphabet are skipped. */
size_t base64_read(struct base64_reader *reader, struct slice in, uint8_t *to);
/* Appends the decoded octets. Returns false if they do not fit, or if the text is not padded base64
 * (RFC 4648, 4). Line breaks are allowed. */
bool base64_decode_strict(struct slice text, struct buf *out);

enum transfer_encoding { TRANSFER_7BIT, TRANSFER_QUOTED_PRINTABLE, TRANSFER_BASE64 };
const char *transfer_encoding_name(enum transfer_encoding encoding);

/* The state of an encoder. Set the encoding and leave the rest zero. Quoted-printable is only for
 * text whose lines end in CR LF or LF. */
struct transfer_encoder {
    enum transfer_encoding encoding;
    uint8_t held[BASE64_LINE_IN];
    size_t held_len;
    size_t column;
};

void transfer_encode(struct transfer_encoder *e, struct slice in, struct buf *out);
/* Flushes the buffered input. Quoted-printable and base64 output ends with a CR LF that is not part
 * of the decoded data. */
void transfer_end(struct transfer_encoder *e, struct buf *out);
