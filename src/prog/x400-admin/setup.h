/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the configuration of x400-admin, makes the parts of the program from it or only tests its
 * files, and frees the parts. The functions that can fail say why on standard error, and return
 * X4_ECONFIG or another error. */
#pragma once

#include "prog/x400-admin/http/request.h"

/* The paths that x400-admin answers (handlers.c). */
extern const struct handler console_handlers[];

/* Reads the configuration. If file is NULL it reads the default one, which need not exist. */
int console_configure(struct console *console, const char *file);
/* Opens the log and the certificates, and makes the shared parts. With only_test it merely tries
 * the files that the configuration names, and writes nothing. */
int console_open(struct console *console, bool only_test);
void console_close(struct console *console);
