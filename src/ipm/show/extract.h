/* SPDX-License-Identifier: Apache-2.0 */
/* Gives a person what can be used of an opened body part: the text to display, the octets to save
 * with a safe file name for them, and a warning if the part could not be read in full. */
#pragma once

#include "ipm/open/interchange.h"

/* Tells whether the part has a text to display. That is a TEXT, or the file in which a mail gateway
 * has put the text of a mail that no text body part could hold. */
bool ipm_has_text(const struct ipm_opened_part *part);
/* Tells whether the part is a UTF-8 file that a mail gateway has named "STEM.txt", or "STEM-2.txt"
 * and so on if that name was taken. */
bool ipm_is_text_file(const struct ipm_opened_part *part, const char *stem);
/* The beginning of a text, at most max octets, with a line end between its pages. */
int ipm_readable_text(const struct ipm_opened_part *part, size_t max, struct arena *arena,
                      struct slice *out);

/* Returns the character set that an Internet mail declared for a file, such as "koi8-r"; the
 * gateway has not recoded the file. It is empty if there is none, or if the file can be read as
 * UTF-8. */
struct slice ipm_file_charset(const struct ipm_opened_part *part);

/* Returns one line that says why the part cannot be read, or not without loss, or NULL if all is
 * well. */
const char *ipm_warning(const struct ipm_opened_part *part, struct arena *arena);

enum ipm_extraction {
    IPM_EXTRACT_USUAL,    /* a text as UTF-8, unless it is an interchange or has a warning */
    IPM_EXTRACT_ORIGINAL, /* every text as it was sent */
};
/* Returns the octets to save for a part: the file, the text or the forwarded content. For a part
 * that we do not understand, it returns as much as another program needs to make sense of it. */
int ipm_extract(const struct ipm_opened_part *part, enum ipm_extraction how, struct arena *arena,
                struct ipm_source *out);
/* The same for a program, which needs the octets that the sender's program wrote: a text keeps its
 * character set and line ends. For any other part out->charset is NULL. */
int ipm_extract_verbatim(const struct ipm_opened_part *part, struct arena *arena,
                         struct ipm_verbatim *out);

/* Returns a name under which to save part i (from 0). That is its own name without path, control
 * characters and leading dots, or else one like "part-2.txt". Returns NULL if memory is short. */
const char *ipm_file_name(const struct ipm_opened_part *part, size_t i, struct arena *arena);
