/* SPDX-License-Identifier: Apache-2.0 */
/* The words and link targets of texts, to tell whether one says all that another does. Blanks, ends
 * of lines and most punctuation do not count. A number keeps its sign and its separators. A sign of
 * arithmetic, a question mark and a bracket before a number are words. Where a script has no
 * blanks, each two neighbouring characters are a word.
 *
 * Case counts, but a plain text may have a word in capitals, as it does for headings and emphasis.
 * That does not hold for what may be a unit: "5 MW" is not "5 mW".
 *
 * A sentence is said by another text only if that has no further word in it or at its ends, since
 * that word may be "not". What stands in brackets, such as "[image: logo]", may come between.
 *
 * Memory is bounded: of a text with too many words, the rest is taken for new. */
#pragma once

#include "base/buf.h"
#include "ipm/source/pieces.h"

struct mime_wording {
    struct buf words, links; /* hashes, in their order */
    bool is_partial;         /* the texts have more than that */
    bool is_of_html;         /* the next text that is added; its capitals are meant as such */
};

/* What a text has beyond another one. */
struct mime_difference {
    size_t words, of_words;
    bool is_reworded; /* its sentences differ, not only what is in brackets, such as pictures */
    bool any;         /* also a link, or what has not been read */
};

void mime_wording_init(struct mime_wording *w);
void mime_wording_free(struct mime_wording *w);
/* Appends those of a text in UTF-8. Errors: X4_ENOMEM, those of read(). */
int mime_wording_add(struct mime_wording *w, const struct ipm_source *text);
/* Finds what the text says beyond the known one. The only error is X4_ENOMEM. */
int mime_wording_compare(const struct mime_wording *text, const struct mime_wording *known,
                         struct mime_difference *out);

/* If the text begins with the scheme of a link that a reader of plain text can follow, such as
 * "https://" or "mailto:", this moves *text behind the scheme. */
bool mime_skip_scheme(struct slice *text);
