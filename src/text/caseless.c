/* SPDX-License-Identifier: Apache-2.0 */
/* Folds the case of UTF-8 text with libunistring, so that a search finds a word however it is
 * capitalised and however its accents are composed. */
#include "text/caseless.h"

#include "base/error.h"
#include "text/utf8.h"

#include <stdlib.h>
#include <unicase.h>
#include <uninorm.h>

enum { DOTTED_CAPITAL_I = 0x130, DOTLESS_I = 0x131, DOT_ABOVE = 0x307 };

static void put_with_one_i(struct slice text, struct buf *out)
{
    for (uint32_t before = 0; text.len;) {
        uint32_t code = utf8_next(&text);

        if (code == 'I' || code == DOTTED_CAPITAL_I || code == DOTLESS_I)
            code = 'i';
        if (code != DOT_ABOVE || before != 'i')
            utf8_put(code, out);
        before = code;
    }
}

void caseless_put(struct slice text, struct buf *out)
{
    uint8_t room[1024], *folded = NULL;
    size_t len = sizeof(room);
    struct buf valid;

    if (!text.len)
        return;
    buf_init(&valid, text.len * UTF8_MAX);
    put_with_one_i(text, &valid);
    if (!valid.error)
        folded = u8_casefold(valid.p, valid.len, NULL, UNINORM_NFC, room, &len);
    if (folded)
        buf_append(out, folded, len);
    else
        buf_fail(out, X4_ENOMEM);
    if (folded != room)
        free(folded);
    buf_free(&valid);
}

struct slice caseless_copy(struct slice text, struct arena *arena)
{
    struct buf folded;

    if (!text.len)
        return SLICE_LIT("");
    buf_init(&folded, SIZE_MAX / 2); /* it grows by a small factor at most */
    caseless_put(text, &folded);
    return arena_keep(arena, &folded);
}
