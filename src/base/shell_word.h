/* SPDX-License-Identifier: Apache-2.0 */
/* Quotes an argument of a command that is printed for an operator. */
#pragma once

#include "base/buf.h"

/* Appends a blank and the word, in quotes if a shell needs them. */
void put_shell_word(const char *word, struct buf *out);
