/* SPDX-License-Identifier: Apache-2.0 */
/* A mail of files alone, such as a scanner's, gets a line that names them as its first body part.
 * The way back makes the line again, and leaves the part out if that is all it says. Mailboxes hold
 * such lines, so their wording is a stored format. */
#pragma once

#include "base/arena.h"
#include "base/slice.h"

#define MIXER_NO_TEXT "[This mail has no text, only " /* how the line begins */
enum { MIXER_NAMED_FILES = 3 };

/* names: of the first of count files; empty where one has none. With CR LF; NULL: out of memory. */
const char *mixer_no_text_line(const struct slice names[MIXER_NAMED_FILES], size_t count,
                               struct arena *arena);
