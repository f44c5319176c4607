/* SPDX-License-Identifier: Apache-2.0 */
/* Reading an Internet message, with GMime. Give it only what mime/guard has let through, in a
 * process with limits: GMime takes memory without bound, and aborts when there is none. */
#pragma once

#include "mime/entity.h"

/* Starts GMime, which a process that may open no files cannot do. Call it before confining the
 * process, or once before forking many. A process that is not confined need not. */
void mime_read_prepare(void);

/* The tree is valid until mime_read_free(), and as long as what the source reads. Anything is a
 * message: what does not begin with a field is a body without header. fallback: the character set
 * of text that names none that is known and is not UTF-8; NULL: windows-1252.
 * Errors: X4_ELIMIT (parts, depth, fields, addresses), X4_ENOMEM, those of the source. */
int mime_read(const struct ipm_source *source, const char *fallback, struct mime_entity **out);
/* The same for a message in memory. */
int mime_read_octets(struct slice octets, struct mime_entity **out);
void mime_read_free(struct mime_entity **message);
