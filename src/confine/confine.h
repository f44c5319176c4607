/* SPDX-License-Identifier: Apache-2.0 */
/* Restrictions that a daemon puts on its own process, for good and in all threads, so that an
 * intruder gains little from it. They hide its memory and filter its system calls. Two further
 * functions raise its limit of open files and make sure that its standard descriptors are open.
 * daemon/ calls them all in the right order. */
#pragma once

#include <stddef.h>

/* The process's memory holds passwords. So unless shown is set, nobody but root may look into it,
 * and no core is written. With shown, a core may be as large as the hard limit allows. Call it
 * after privileges_drop(), because changing the user resets this. */
void confine_memory(bool shown);

/* Opens /dev/null for any standard descriptor that is closed. Otherwise a file or socket would get
 * its number, and messages for standard error would go there. */
void confine_standard_files(void);

/* Raises the soft limit of open files toward wanted, as far as the hard limit lets it. */
void confine_files(unsigned long wanted);

/* Allows only the system calls of our daemons (syscall_filter.inc). Others fail, and are named on
 * standard error. At a call that only an intruder would make, such as execve(2), SIGSYS also ends
 * the process. Returns X4_EUNSUPP if built without libseccomp, or X4_EDENIED if the kernel refuses;
 * text then says why. */
int confine_calls(const char *program, char *text, size_t size);
