/* SPDX-License-Identifier: Apache-2.0 */
/* For the option -t of our programs: could they listen there? Nothing is made, and no call taken.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Returns 0 if somebody listens on the Unix socket, else errno. */
int io_knock(const char *path);
/* For a program that does not start without it. address: IP, or the path of a Unix socket. The test
 * is also made beside the process that is about to be restarted, so what is in the way is told on
 * stdout, and is no fault. */
void io_tell_unless_vacant(const char *program, const char *address, uint16_t port, bool freebind);
