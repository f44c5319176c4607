/* SPDX-License-Identifier: Apache-2.0 */
/* The table of all commands, for main.c. */
#pragma once

#include "prog/x400ctl/options/options.h"

extern const struct command commands[]; /* ends with a name of NULL */
