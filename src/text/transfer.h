/* SPDX-License-Identifier: Apache-2.0 */
/* The transfer encodings of RFC 2045, block by block. */
#pragma once

#include "base/buf.h"

enum { BASE64_LINE_IN = 57, BASE64_LINE_OUT = 78 /* with CR LF */ };

/* Writes four characters for each three octets or part of them; returns their number. */
size_t base64_write(struct slice in, uint8_t *to);
/* The same for at most BASE64_LINE_IN octets, and CR LF. */
size_t base64_write_line(struct slice in, uint8_t *to);

/* The six bits that a digit stands for, or -1 if it is no digit. */
int base64_value(uint8_t c);
/* Zeroed at the beginning. */
struct base64_reader {
    unsigned bits, count;
};
/* Returns the number of octets made; to may be in.p, or before it. Goes on behind padding, needs
 * none, and skips what is no digit. */
size_t base64_read(struct base64_reader *reader, struct slice in, uint8_t *to);

enum transfer_encoding { TRANSFER_7BIT, TRANSFER_QUOTED_PRINTABLE, TRANSFER_BASE64 };
const char *transfer_encoding_name(enum transfer_encoding encoding);

/* Zeroed but for the encoding. Quoted-printable is for text whose lines end in CR LF or LF. */
struct transfer_encoder {
    enum transfer_encoding encoding;
    uint8_t held[BASE64_LINE_IN];
    size_t held_len;
    size_t column;
};

void transfer_encode(struct transfer_encoder *e, struct slice in, struct buf *out);
/* Quoted-printable and base64 end with CR LF, which adds nothing to what they stand for. */
void transfer_end(struct transfer_encoder *e, struct buf *out);
