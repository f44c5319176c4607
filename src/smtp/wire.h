/* SPDX-License-Identifier: Apache-2.0 */
/* Within smtp/: words, lines, and the text between DATA and the final dot. */
#pragma once

#include "base/buf.h"

static inline bool wire_is_control(uint8_t c)
{
    return c < ' ' || c == 0x7f;
}

static inline char wire_printable(uint8_t c)
{
    return (char)(c < ' ' || c > '~' ? '?' : c);
}

/* These take something from the start of *text, and leave it as it is if they return false. */
bool wire_skip(struct slice *text, const char *prefix); /* in any case */
bool wire_number(struct slice *text, size_t max_digits, uint64_t *number);
/* What stands before the separator, which is taken too; without one, everything. */
struct slice wire_until(struct slice *text, char separator);

/* What has been received. Slices of it are valid until it is fed again. */
struct wire_input {
    struct buf octets;
    size_t read;
};

void wire_feed(struct wire_input *in, struct slice octets);
/* The next line, without CRLF. X4_EAGAIN; X4_ELIMIT; X4_ESYNTAX: it ends in LF alone. */
int wire_line(struct wire_input *in, struct slice *line);

/* A message that is being read or written; zero at its start. */
struct wire_message {
    bool within_line;
    bool after_cr;      /* writing */
    bool bare_line_end; /* reading: there was a CR or LF alone */
    bool complete;      /* reading */
};

/* The next piece. Empty: it is complete, or needs more input. */
struct slice wire_message_read(struct wire_message *message, struct wire_input *in);
void wire_message_write(struct wire_message *message, struct slice piece, struct buf *out);
void wire_message_end(const struct wire_message *message, struct buf *out);
