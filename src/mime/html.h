/* SPDX-License-Identifier: Apache-2.0 */
/* HTML as plain text for people: paragraphs, lists and quotations keep their shape, a table has a
 * line for each row, a link is "text <url>". Any input gives a text. Nothing is fetched. */
#pragma once

#include "ipm/pieces.h"

enum { MIME_HTML_TEXT_MAX = 1024 * 1024 };

/* Both are UTF-8. The text is in the arena, and each of its lines ends in CR LF. One that comes
 * near the maximum is cut, and ends with a line "[...]". Errors: those of the arena and of read().
 */
int mime_html_to_text(const struct ipm_source *html, struct arena *arena, struct slice *text);
