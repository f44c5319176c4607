/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts text files in the forms in which editors, shells and spreadsheets save them. */
#pragma once

#include "base/buf.h"

/* The text without its byte order mark. UTF-16, which Windows calls Unicode, is recognised with and
 * without a mark and becomes UTF-8 in room; anything else is left as it is. When room has no
 * memory, the text is the given one. */
struct slice text_file_to_utf8(struct slice in, struct buf *room);
