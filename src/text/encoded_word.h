/* SPDX-License-Identifier: Apache-2.0 */
/* The text of an Internet header field: encoded words (RFC 2047), and octets that stand there raw.
 * Words count wherever they are, also within quotes or other words, as mail programs have it. */
#pragma once

#include "base/buf.h"

struct encoded_word {
    const char *begin, *end;
    struct slice label, text;
    bool is_base64;
};

/* false: there is no further one. */
bool encoded_word_find(const char *from, struct encoded_word *out);

/* Appends the field as UTF-8, at most three octets for each; control characters and byte order
 * marks may be among them. fallback: as for text_decoder_for_label(). Returns how many of its
 * pieces are doubtful. */
size_t encoded_words_decode(const char *field, const char *fallback, struct buf *out);
