/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the Internet addresses within printed O/R addresses easier to read. */
#pragma once

#include "base/buf.h"

/* Appends a text that may contain O/R addresses in the form of RFC 2156 (OR_TEXT_B), with
 * "/DD.RFC-822=fred@x/" in place of "/DD.RFC-822=fred(a)x/". Each address still parses to the same
 * octets. */
void or_text_readable(struct slice text, struct buf *out);
