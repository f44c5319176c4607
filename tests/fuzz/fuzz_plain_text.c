/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_mime */
/* words: src/mime/html.c src/mime/html_token.c */
/* Any octets as HTML and as flowed text. Neither fails; HTML gives lines of UTF-8 without controls.
 */
#include "mime/flowed.h"
#include "mime/html.h"
#include "text/utf8.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice in = slice_make(data, size), text;
    struct ipm_source source = ipm_source_of(&in);
    struct arena arena;

    arena_init(&arena, 2 * MIME_HTML_TEXT_MAX + 4 * size);
    if (mime_html_to_text(&source, &arena, &text) || !utf8_valid(text))
        abort();
    for (size_t i = 0; i < text.len; i++) {
        if (slice_eq(slice_sub(text, i, 2), SLICE_LIT("\r\n")))
            i++;
        else if (text.p[i] < ' ')
            abort();
    }
    if (mime_unflow(&source, size % 2, &arena, &source) ||
        ipm_source_load(&source, 2 * size + 2, &arena, &text))
        abort();
    arena_free(&arena);
    return 0;
}
