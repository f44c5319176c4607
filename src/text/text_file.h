/* SPDX-License-Identifier: Apache-2.0 */
/* Converts a text file to clean UTF-8, whichever encoding an editor, shell or spreadsheet used to
 * save it. Every user-edited input file goes through this module before it is parsed
 * (docs/internals/text.md). */
#pragma once

#include "base/buf.h"

/* The buffer size needed to decode a file of this size. One Windows-1252 octet can expand to three
 * octets of UTF-8. */
#define TEXT_FILE_ROOM(size) (3 * (size_t)(size) + BUF_MIN)

/* Why a file cannot be read as text, and what to do about it. */
struct text_file_fault {
    const char *why; /* a static error message, or NULL on success */
    int line;        /* 1-based line number, or 0 if the error concerns the whole file */
};

/* Decodes a file into an empty buffer as UTF-8 in NFC, with LF line endings, and without byte order
 * marks or a DOS end-of-file Ctrl-Z. The last line may lack its LF.
 *
 * The file may be UTF-8, UTF-16 with or without a byte order mark, or Windows-1252. Any other
 * encoding is an error, as is a word processor or spreadsheet document, or a buffer that is too
 * small. No other copy of the text is left in memory. */
struct text_file_fault text_file_read(struct slice saved, struct buf *out);
/* Like text_file_read(), but label specifies the encoding to assume if the file is not UTF-8 or
 * UTF-16. This is for imports, whose errors advise the user to choose the encoding. */
struct text_file_fault text_file_read_as(struct slice saved, const char *label, struct buf *out);
/* Returns true if the file's encoding cannot be detected. Windows-1252 is then assumed, which
 * silently misreads other code pages, such as Central European ones. */
bool text_file_needs_label(struct slice saved);
/* Like text_file_read(), but without Unicode normalisation. Used for files with paths and
 * passwords, which are compared octet by octet. */
struct text_file_fault text_file_read_literally(struct slice saved, struct buf *out);
/* Only converts the file to UTF-8, without normalising line endings or accents. */
struct text_file_fault text_file_decode(struct slice saved, struct buf *out);
/* If the file is a word processor or spreadsheet document, returns a message that explains how to
 * save it as text. Otherwise returns NULL. */
const char *text_file_other_format(struct slice saved);

/* Returns the text before the first CR, LF or NUL. Used for password files. */
struct slice text_file_first_line(struct slice text);

/* ---- artefacts of copying and pasting -------------------------------------------------------- */

#define TEXT_MARKDOWN_FENCE                                                                        \
    "the text contains a Markdown code fence; remove the lines with ``` or ~~~ from it"
#define TEXT_CURLY_QUOTES                                                                          \
    "curly quotation marks are not allowed here; use straight quotation marks (\")"

/* Returns true if a value is enclosed in curly quotation marks, or starts with an unmatched one. A
 * parser treats them as ordinary characters, so they would silently become part of a name. */
bool text_has_curly_quotes(struct slice value);

/* ---- files for programs on Windows ----------------------------------------------------------- */

enum text_file_encoding {
    TEXT_FILE_MARKED,  /* UTF-8 with a byte order mark, which Excel needs to detect UTF-8 */
    TEXT_FILE_WINDOWS, /* Windows-1252 if possible, otherwise UTF-16 with a byte order mark */
};
/* Encodes text into an empty buffer, in a form that text_file_decode() reads back unchanged. */
void text_file_write(struct slice utf8, enum text_file_encoding encoding, struct buf *out);
