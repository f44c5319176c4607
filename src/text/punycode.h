/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes a label of an international domain name in ASCII by Punycode (RFC 3492). */
#pragma once

#include "base/buf.h"

/* Appends the Punycode of a UTF-8 text. Returns false if the text is malformed, or too long for a
 * label. */
bool punycode_put(struct slice text, struct buf *out);
