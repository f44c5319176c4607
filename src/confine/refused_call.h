/* SPDX-License-Identifier: Apache-2.0 */
/* What happens at a system call that one of our filters does not allow. A newer library may make
 * calls that we have never seen, and its own error message seldom points to the filter. So the
 * kernel answers such a call with SIGSYS, whose handler names it and then lets it fail. The kernel
 * never executes the call, whatever the handler does.
 *
 * The kernel ends a process whose thread has blocked SIGSYS, so no thread of ours does that. */
#pragma once

#include <errno.h>
#include <seccomp.h>
#include <stdbool.h>

/* The default action of a filter. The handler must know the register for the result of a call; on
 * other processors the kernel lets the call fail, and nobody names it. */
#if defined(__x86_64__) || defined(__aarch64__)
#define REFUSED_CALL_ACTION SCMP_ACT_TRAP
#else
#define REFUSED_CALL_ACTION SCMP_ACT_ERRNO(EPERM)
#endif

/* Installs the handler, which gives the number of each refused call to on_call. That may do only
 * what is safe in a signal handler. Returns false with errno. */
bool refused_call_catch(const char *program, void (*on_call)(int call));
/* Writes "PROGRAM: VERDICT system call 59 (execve)..." to standard error, but only once for each
 * call, so that a loop cannot fill the log. It is safe in a signal handler, and with any number. */
void refused_call_report(const char *verdict, int call);
