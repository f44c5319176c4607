/* SPDX-License-Identifier: Apache-2.0 */
/* Quotes an argument of a command that is printed for an operator. */
#include "base/shell_word.h"

#include <string.h>

/* Names and addresses are untrusted input, and must stay one word when the line is pasted. */
void put_shell_word(const char *word, struct buf *out)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.,:/@=+";
    const bool is_plain = *word && !word[strspn(word, plain)];

    buf_text(out, is_plain ? " " : " '");
    for (; *word; word++) {
        if (*word == '\'')
            buf_text(out, "'\\''");
        else
            buf_u8(out, (uint8_t)*word);
    }
    buf_text(out, is_plain ? "" : "'");
}
