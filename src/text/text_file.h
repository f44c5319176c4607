/* SPDX-License-Identifier: Apache-2.0 */
/* Converts a text file to plain UTF-8 from the forms in which editors, shells and spreadsheets save
 * it: with a byte order mark, or in UTF-16. */
#pragma once

#include "base/buf.h"

/* Returns the text without its byte order mark. UTF-16, which Windows calls Unicode, is recognised
 * with and without a mark, and is converted to UTF-8 in the buffer room; anything else is left as
 * it is. If the buffer fails, the input is returned unchanged. */
struct slice text_file_to_utf8(struct slice in, struct buf *room);
