/* SPDX-License-Identifier: Apache-2.0 */
/* Folds text into the form in which a search compares it, so that neither case nor the way in which
 * accents are composed makes a difference. */
#pragma once

#include "base/arena.h"
#include "base/buf.h"

/* Appends UTF-8 with Unicode's full case folding, in NFC. The language is not known, so the dotted
 * and the dotless I of Turkish all become i. What is malformed becomes U+FFFD. */
void caseless_put(struct slice text, struct buf *out);
/* Like caseless_put(), but returns the result in the arena. It is absent if memory is short. */
struct slice caseless_copy(struct slice text, struct arena *arena);
