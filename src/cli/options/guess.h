/* SPDX-License-Identifier: Apache-2.0 */
/* Corrects commands that users guess by analogy with other commands, such as "rule list". */
#pragma once

#include "cli/options/options.h"

/* Call this only for a command line that cannot be parsed. If it begins with one of the program's
 * guesses, prints an error with the correct command line, and returns true. */
bool guess_correct(const struct args *args);
