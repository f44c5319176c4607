/* SPDX-License-Identifier: Apache-2.0 */
/* What the parser of the command line (args.c) needs of the help (help.c), and the reverse. */
#pragma once

#include "cli/options/options.h"

/* Prints the help of a command. If that is NULL, the words of args say which help is wanted.
 * Returns false after a message if they name no command. */
bool help_show(const struct args *args, const struct command *command);
/* Says that the words of args are no command, and what was probably meant. Returns false. */
bool help_refuse_command(const struct args *args);
