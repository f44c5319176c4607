/* SPDX-License-Identifier: Apache-2.0 */
/* Rebuilds a stored message or report as it was accepted, without the edits of a relay. */
#pragma once

#include "base/buf.h"

/* Appends the part of the APDU that precedes the content. The caller completes the APDU by adding
 * the content. Errors are those of ber_next() and of the buffer. */
int p1_unedited_prefix(struct slice stored, uint64_t content_len, struct buf *out);
