/* SPDX-License-Identifier: Apache-2.0 */
/* Fonts that show something else than the characters which they are given. Word writes a micro sign
 * as an "m" in the font Symbol. Private to mime/. */
#pragma once

#include "mime/html_page.h"

/* Writes what a character looks like in the font Symbol. */
void html_put_symbol(struct html_page *p, uint32_t code);
/* Writes what a character looks like in Wingdings, or in another font of pictures. */
void html_put_picture(struct html_page *p, uint32_t code, bool is_wingdings);
