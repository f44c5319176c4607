/* SPDX-License-Identifier: Apache-2.0 */
/* Content types in words, for people who meet a content that is no interpersonal message. */
#pragma once

#include "mts/common.h"

/* Appends "EDI message (X.435)", "content of type 1.2.3" and the like. False, and nothing is
 * appended, for an interpersonal message and if no type is stated. */
bool mts_content_type_describe(const struct mts_content_type *type, struct buf *out);
