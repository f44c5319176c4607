/* SPDX-License-Identifier: Apache-2.0 */
/* Text as a search compares it: whatever its case, and however its accents are composed. */
#pragma once

#include "base/arena.h"
#include "base/buf.h"

/* Appends UTF-8 with Unicode's full case folding, in NFC. The language is not known, so the dotted
 * and the dotless I of Turkish all become i. What is malformed becomes U+FFFD. */
void caseless_put(struct slice text, struct buf *out);
/* The same in an arena; absent if there is no memory. */
struct slice caseless_copy(struct slice text, struct arena *arena);
