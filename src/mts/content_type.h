/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a content type in words, for people who meet a message that is not interpersonal
 * (X.420) and so cannot be displayed. */
#pragma once

#include "mts/common.h"

/* Is it that of X.435, by number or by object identifier? */
bool mts_content_type_is_edi(const struct mts_content_type *type);
/* Appends "EDI message (X.435)", "content of type 1.2.3" and the like. For an interpersonal
 * message, or if no type is stated, it appends nothing and returns false. */
bool mts_content_type_describe(const struct mts_content_type *type, struct buf *out);
