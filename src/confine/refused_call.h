/* SPDX-License-Identifier: Apache-2.0 */
/* Reports system calls that our seccomp filters block. A newer library may use calls that the
 * filter does not list, and the library's error message rarely points to the filter. The kernel
 * therefore raises SIGSYS, and the handler logs the call and makes it fail. The kernel never
 * executes the call, whatever the handler does.
 *
 * No thread may block SIGSYS, because the kernel would then kill the process. */
#pragma once

#include <errno.h>
#include <seccomp.h>

/* The default filter action. The SIGSYS handler must know which register holds a system call's
 * result. On other architectures the call fails without being logged. */
#if defined(__x86_64__) || defined(__aarch64__)
#define REFUSED_CALL_ACTION SCMP_ACT_TRAP
#else
#define REFUSED_CALL_ACTION SCMP_ACT_ERRNO(EPERM)
#endif

/* Installs the SIGSYS handler, which passes the number of each blocked call to on_call(). That
 * callback must be async-signal-safe. On failure, returns false and sets errno. */
bool refused_call_catch(const char *program, void (*on_call)(int call));
/* Writes "PROGRAM: VERDICT system call 59 (execve)..." to standard error. Each system call is
 * reported only once, so that a loop cannot fill the log. Async-signal-safe; accepts any number. */
void refused_call_report(const char *verdict, int call);
