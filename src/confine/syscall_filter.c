/* SPDX-License-Identifier: Apache-2.0 */
/* Installs the seccomp filter of our daemons, which allows only the system calls that they need
 * (syscall_filter.inc) and ends the process at one that only an intruder would make. */
#include "base/error.h"
#include "confine/confine.h"

#include <errno.h>
#include <sched.h>
#include <seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

/* ---- the end of an intruder ------------------------------------------------------------------ */

static char head[64]; /* the beginning of the message with which the process ends */

static size_t put_number(char *at, unsigned number)
{
    char digits[16];
    size_t n = 0;

    do
        digits[n++] = (char)('0' + number % 10);
    while ((number /= 10) > 0);
    for (size_t i = 0; i < n; i++)
        at[i] = digits[n - 1 - i];
    return n;
}

/* A signal handler may use nothing of stdio. This one prints the number of the forbidden call, and
 * raises SIGSYS again with its default action, which ends the process as soon as the handler
 * returns. */
static void forbidden(int signum, siginfo_t *info, void *context)
{
    static const char tail[] = " (scmp_sys_resolver shows its name)\n";
    char line[sizeof(head) + sizeof(tail) + 16];
    size_t n = strlen(head);
    const struct sigaction fallback = {.sa_handler = SIG_DFL};
    ssize_t written;

    (void)context;
    memcpy(line, head, n);
    n += put_number(line + n, (unsigned)info->si_syscall);
    memcpy(line + n, tail, sizeof(tail) - 1);
    written = write(STDERR_FILENO, line, n + sizeof(tail) - 1);
    (void)written;
    sigaction(signum, &fallback, NULL);
    syscall(SYS_tgkill, getpid(), gettid(), signum);
}

/* ---- the filter ------------------------------------------------------------------------------ */

struct rule {
    int call;
    unsigned action;
    struct scmp_arg_cmp condition; /* on one argument; without an operator there is none */
};

/* The conditions name an argument by its position, which begins with 0. */
/* clang-format off */
#define IS(argument, value)  {(argument), SCMP_CMP_EQ, (value)}
#define HAS(argument, flag)   {(argument), SCMP_CMP_MASKED_EQ, (flag), (flag)}
#define LACKS(argument, flag) {(argument), SCMP_CMP_MASKED_EQ, (flag), 0}
/* clang-format on */

#define ALLOW(name) {SCMP_SYS(name), SCMP_ACT_ALLOW},
#define FATAL(name) {SCMP_SYS(name), SCMP_ACT_TRAP},
static const struct rule rules[] = {
#include "confine/syscall_filter.inc"

    {SCMP_SYS(socket), SCMP_ACT_ALLOW, IS(0, AF_UNIX)},
    {SCMP_SYS(socket), SCMP_ACT_ALLOW, IS(0, AF_INET)},
    {SCMP_SYS(socket), SCMP_ACT_ALLOW, IS(0, AF_INET6)},
    {SCMP_SYS(socket), SCMP_ACT_ALLOW, IS(0, AF_NETLINK)},
    {SCMP_SYS(socketpair), SCMP_ACT_ALLOW, IS(0, AF_UNIX)},
    /* Of the requests to terminals only those of stdio are allowed, so that an intruder cannot type
     * into the terminal of whoever started us. */
    {SCMP_SYS(ioctl), SCMP_ACT_ALLOW, IS(1, FIONBIO)},
    {SCMP_SYS(ioctl), SCMP_ACT_ALLOW, IS(1, FIONREAD)},
    {SCMP_SYS(ioctl), SCMP_ACT_ALLOW, IS(1, FIOCLEX)},
    {SCMP_SYS(ioctl), SCMP_ACT_ALLOW, IS(1, FIONCLEX)},
    {SCMP_SYS(ioctl), SCMP_ACT_ALLOW, IS(1, TCGETS)},
    {SCMP_SYS(ioctl), SCMP_ACT_ALLOW, IS(1, TIOCGWINSZ)},
    /* Libraries may be loaded (the resolver does), but memory that is written is not executed. */
    {SCMP_SYS(mmap), SCMP_ACT_ALLOW, LACKS(2, PROT_WRITE)},
    {SCMP_SYS(mmap), SCMP_ACT_ALLOW, LACKS(2, PROT_EXEC)},
    {SCMP_SYS(mmap2), SCMP_ACT_ALLOW, LACKS(2, PROT_WRITE)},
    {SCMP_SYS(mmap2), SCMP_ACT_ALLOW, LACKS(2, PROT_EXEC)},
    {SCMP_SYS(mprotect), SCMP_ACT_ALLOW, LACKS(2, PROT_EXEC)},
    /* Threads are allowed, and processes are not. A filter cannot see the arguments of clone3, so
     * libc is told that there is no such call, and uses clone. libuv is told the same of
     * io_uring. */
    {SCMP_SYS(clone), SCMP_ACT_ALLOW, HAS(0, CLONE_THREAD)},
    {SCMP_SYS(clone), SCMP_ACT_TRAP, LACKS(0, CLONE_THREAD)},
    {SCMP_SYS(clone3), SCMP_ACT_ERRNO(ENOSYS)},
    {SCMP_SYS(io_uring_setup), SCMP_ACT_ERRNO(ENOSYS)},
    {SCMP_SYS(prctl), SCMP_ACT_ALLOW, IS(0, PR_SET_NAME)},
    {SCMP_SYS(prctl), SCMP_ACT_ALLOW, IS(0, PR_GET_NAME)},
    /* Limits may be read, but not set. */
    {SCMP_SYS(prlimit64), SCMP_ACT_ALLOW, IS(2, 0)},
};

/* Returns 0, or a negative errno. */
static int add(scmp_filter_ctx filter, const struct rule *r)
{
    return seccomp_rule_add_array(filter, r->action, r->call, r->condition.op ? 1 : 0,
                                  &r->condition);
}

int confine_calls(const char *program, char *text, size_t size)
{
    const struct rule to_itself = {SCMP_SYS(tgkill), SCMP_ACT_ALLOW, IS(0, (unsigned)getpid())};
    const struct sigaction action = {.sa_sigaction = forbidden, .sa_flags = SA_SIGINFO};
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));
    int error;

    if (!filter) {
        snprintf(text, size, "out of memory");
        return X4_ENOMEM;
    }
    snprintf(head, sizeof(head), "%s: killed: forbidden system call ", program);
    error = seccomp_attr_set(filter, SCMP_FLTATR_CTL_TSYNC, 1);
    for (size_t i = 0; !error && i < sizeof(rules) / sizeof(rules[0]); i++)
        error = add(filter, &rules[i]);
    if (!error)
        error = add(filter, &to_itself);
    if (!error)
        error = sigaction(SIGSYS, &action, NULL) ? -errno : seccomp_load(filter);
    seccomp_release(filter);
    if (error)
        snprintf(text, size, "%s", strerror(-error));
    return error ? X4_EDENIED : X4_OK;
}
