/* SPDX-License-Identifier: Apache-2.0 */
/* Restricts the process, permanently and in all threads. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

/* Unless it is to be shown, nobody but root may look into the process's memory, which holds
 * passwords, and no core of it is written; else a core may be as large as the hard limit lets it.
 * Call after privileges_drop(), which decides otherwise.
 */
void confine_memory(bool shown);

/* Where whoever started it has closed the standard descriptors, files and sockets would get their
 * numbers, and what is said on standard error would go there. */
void confine_standard_files(void);

/* Raises the soft limit of open files toward wanted, as far as the hard limit lets it. */
void confine_files(unsigned long wanted);

/* Only the system calls of our daemons (confine_calls.inc). Others fail with EPERM; one that only
 * an intruder makes, such as execve(2), is not made: a line on stderr names it, and SIGSYS ends the
 * process. X4_OK; X4_EUNSUPP: built without libseccomp; X4_EDENIED: the kernel refuses, text says
 * why. */
int confine_calls(const char *program, char *text, size_t size);
