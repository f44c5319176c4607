/* SPDX-License-Identifier: Apache-2.0 */
/* Extracts the usable content of an opened body part: the text to display, the octets to save with
 * a safe file name, and a warning if the part could not be fully decoded. */
#pragma once

#include "ipm/open/interchange.h"

/* Returns true if the part has text to display. This includes a file in which a mail gateway has
 * stored message text that no text body part could represent. */
bool ipm_has_text(const struct ipm_opened_part *part);
/* Returns true if the part is a UTF-8 file that a mail gateway has named "STEM.txt", or
 * "STEM-2.txt" and so on if that name was in use. */
bool ipm_is_text_file(const struct ipm_opened_part *part, const char *stem);
/* Returns up to max octets from the start of a text, with a line break between pages. */
int ipm_readable_text(const struct ipm_opened_part *part, size_t max, struct arena *arena,
                      struct slice *out);

/* Returns the character set that an Internet message declared for a file, such as "koi8-r"; the
 * gateway does not recode files. The result is empty if no character set was declared, or if the
 * file can be read as UTF-8. */
struct slice ipm_file_charset(const struct ipm_opened_part *part);

/* Returns a one-line warning if the part cannot be decoded without loss, and otherwise NULL. */
const char *ipm_warning(const struct ipm_opened_part *part, struct arena *arena);

enum ipm_extraction {
    IPM_EXTRACT_USUAL, /* convert text to UTF-8, unless it is EDI, VDA or XML, or has a warning */
    IPM_EXTRACT_ORIGINAL, /* keep all text in its original encoding */
};
/* Returns the octets to save for a part: the file, the text or the forwarded content. For an
 * unsupported part, returns enough of the encoding for another program to interpret it. */
int ipm_extract(const struct ipm_opened_part *part, enum ipm_extraction how, struct arena *arena,
                struct ipm_source *out);
/* Returns a one-line warning if IPM_EXTRACT_USUAL converts an XML document to UTF-8 although it
 * declares another encoding, and otherwise NULL. */
const char *ipm_recoding_warning(const struct ipm_opened_part *part, struct arena *arena);
/* Like ipm_extract(), for applications that need the sender's exact octets: text keeps its
 * character set and line endings. For parts other than text, out->charset is NULL. */
int ipm_extract_verbatim(const struct ipm_opened_part *part, struct arena *arena,
                         struct ipm_verbatim *out);

/* Returns a file name for saving part i (0-based): the part's own name without path, control
 * characters and leading dots, or else a generated name such as "part-2.txt". Returns NULL if out
 * of memory. */
const char *ipm_file_name(const struct ipm_opened_part *part, size_t i, struct arena *arena);
