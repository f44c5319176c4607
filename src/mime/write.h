/* SPDX-License-Identifier: Apache-2.0 */
/* Writing header fields and texts (RFC 5322, 2045, 2047, 2231).
 *
 * Whatever is handed in, the result is ASCII in lines of legal length, and one call makes one
 * field: control characters in values become blanks. Errors are those of the buffer. */
#pragma once

#include "text/ascii_text.h"
#include "text/transfer.h"

enum { MIME_LINE_MAX = 998 };

/* ---- fields, with their CR LF ---------------------------------------------------------------- */

/* The value has its syntax already. It is folded at blanks; octets beyond ASCII become '?'. */
void mime_put_field(struct buf *out, const char *name, struct slice value);
/* The same for a value that was built in a buffer, which is emptied. Nothing if it is empty. */
void mime_put_built(struct buf *out, const char *name, struct buf *value);
/* Text for people, such as a subject; in encoded words if it could not be read back otherwise. */
void mime_put_text_field(struct buf *out, const char *name, struct slice utf8);

/* ---- pieces of values ------------------------------------------------------------------------ */

void mime_add_quoted(struct buf *value, struct slice ascii);
/* An atom or a quoted string. */
void mime_add_word(struct buf *value, struct slice ascii);
/* "Name <address>", or the address alone. Without an address, an empty group of that name. */
void mime_add_mailbox(struct buf *value, struct slice utf8_name, struct slice address);
/* "; name=value" */
void mime_add_parameter(struct buf *value, const char *name, struct slice utf8);
/* RFC 2045 5.1 */
bool mime_is_token(struct slice text);

/* ---- texts ----------------------------------------------------------------------------------- */

/* A boundary that begins so cannot occur in quoted-printable or base64. */
#define MIME_BOUNDARY_PREFIX "=_"

/* The lines of a text that passes in blocks. Zeroed but for delimiter. */
struct mime_lines {
    struct slice delimiter; /* no line may begin with it; absent: that of MIME_BOUNDARY_PREFIX */
    uint64_t len;
    uint64_t beyond_ascii, controls; /* octets */
    bool too_long, has_delimiter;    /* some line */
    uint64_t column, matched;
    bool after_cr;
};

/* Appends in with CR LF for each CR, LF or CR LF, and without NUL. out may be NULL. */
void mime_lines_add(struct mime_lines *lines, struct slice in, struct buf *out);
/* The shortest encoding that keeps all of it. last: the message ends with this text, and a message
 * ends with a line end even if the text does not. */
enum transfer_encoding mime_lines_encoding(const struct mime_lines *lines, bool last);
/* Content-Transfer-Encoding, if one is needed, and the empty line. */
void mime_end_header(struct buf *out, enum transfer_encoding encoding);
/* Content-Type with the character set of these lines of UTF-8. type: "text/plain" */
void mime_put_text_type(struct buf *out, const char *type, const struct mime_lines *lines);
/* All of a part of a multipart, header and body, for a text in memory. */
void mime_put_text_part(struct buf *out, const char *type, struct slice utf8);
