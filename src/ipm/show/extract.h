/* SPDX-License-Identifier: Apache-2.0 */
/* What a person gets of a body part: a text to read, a file to keep, and a word of warning. */
#pragma once

#include "ipm/open/open.h"

/* A TEXT, or the file in which a mail gateway has put a letter that no text part could hold. */
bool ipm_has_text(const struct ipm_opened_part *part);
/* Is it a file in UTF-8 that such a gateway has named "STEM.txt", or "STEM-2.txt" where that name
 * is taken? */
bool ipm_is_text_file(const struct ipm_opened_part *part, const char *stem);
/* The beginning of a text, at most max octets, with a line end between its pages. */
int ipm_readable_text(const struct ipm_opened_part *part, size_t max, struct arena *arena,
                      struct slice *out);

/* The character set that a mail has named for a file, which keeps its octets: "koi8-r". Empty if
 * there is none, or if the file can be read as UTF-8. */
struct slice ipm_file_charset(const struct ipm_opened_part *part);

/* One line that says why the part cannot be read, or not without loss. NULL: it can. */
const char *ipm_warning(const struct ipm_opened_part *part, struct arena *arena);

enum ipm_extraction {
    IPM_EXTRACT_USUAL,    /* a text as UTF-8, unless it is an interchange or has a warning */
    IPM_EXTRACT_ORIGINAL, /* every text as it was sent */
};
/* The octets that are saved of a part: the file, the text, the forwarded content; of what we do not
 * understand, as much as is needed to make sense of it elsewhere. */
int ipm_extract(const struct ipm_opened_part *part, enum ipm_extraction how, struct arena *arena,
                struct ipm_source *out);

/* A name to save part i (0 = first) under: its own without path, controls and leading dots, or one
 * like "part-2.txt". NULL: out of memory. */
const char *ipm_file_name(const struct ipm_opened_part *part, size_t i, struct arena *arena);
