/* SPDX-License-Identifier: Apache-2.0 */
/* HTML as plain text for people: paragraphs, lists and quotations keep their shape, a table has a
 * line for each row, a link is "text <url>", a power "10^3", and what is struck out
 * "[deleted: text]". Any input gives a text. Nothing is fetched. */
#pragma once

#include "ipm/source/pieces.h"

enum { MIME_HTML_TEXT_MAX = 1024 * 1024, MIME_HTML_EFFORT_MAX = 512 * 1024 };

struct mime_rendition {
    /* Each of its lines ends in CR LF. One that comes near a maximum is cut, and ends with a line
     * "[...]". */
    struct slice text;
    /* The HTML has more: hidden words, a picture that is no part of the mail, another kind of link,
     * an empty cell that gives the next one its column. */
    bool is_partial;
    /* Its look may say something else: digits of different styles were kept apart, or a font has a
     * picture in the place of a letter. */
    bool is_doubtful;
    /* Tags that were read, and their styles as so many tags. They take time and give no text. */
    uint64_t effort;
};

/* The label in a "meta" tag near the beginning of undecoded HTML, in the arena; NULL: none. */
int mime_html_charset(const struct ipm_source *octets, struct arena *arena, const char **label);

/* Both are UTF-8. The text is in the arena. Errors: those of the arena and of read(). */
int mime_html_to_text(const struct ipm_source *html, struct arena *arena,
                      struct mime_rendition *out);
