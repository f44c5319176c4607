/* SPDX-License-Identifier: Apache-2.0 */
/* Runs code that parses untrusted input in sandboxes, which are child processes with resource
 * limits and a seccomp filter. A fork server, started before the program has threads or secrets,
 * forks one for each request. This file has the fork server, the confinement of its children, and
 * the functions by which the program opens a sandbox and talks to it. */
#include "confine/sandbox.h"

#include "base/error.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#ifdef HAVE_SECCOMP
#include "confine/refused_call.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <seccomp.h>
#include <stddef.h>
#endif

/* A sanitizer maps terabytes, and must open files to report what it has found in a sandbox. So in
 * such builds, which are for tests only, a sandbox has no filter and no limits on memory, files and
 * processes. */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define HAS_SANITIZER true
#else
#define HAS_SANITIZER false
#endif

/* The file descriptors of the child processes. A sandbox has no standard error, so that an intruder
 * cannot write to the log. It sends the number of a refused system call to REFUSED_CALLS instead,
 * and the fork server logs the name of the call. */
enum { CONNECTION = 0, REFUSED_CALLS = 1 };
enum purpose { SERVE, PREPARE };

static struct sandbox_params rules;
static bool keeps_stderr;
static int fork_server = -1; /* our socket to it, over which we pass each new connection */

/* ---- in the other processes ------------------------------------------------------------------ */

static void keep_only(int fd, int file)
{
    if (dup2(fd, CONNECTION) < 0 || (file >= 0 && dup2(file, SANDBOX_FILE) < 0))
        _exit(1);
    closefrom(SANDBOX_FILE + (file >= 0));
}

static bool set_limit(unsigned resource, rlim_t value)
{
    return setrlimit(resource, &(struct rlimit){value, value}) == 0;
}

#ifdef HAVE_SECCOMP
enum { INSTRUCTIONS_MAX = 256 };

/* The seccomp filter is one instruction of ours, followed by the program that libseccomp makes.
 * Ours loads an argument of the system call, only to save time. When a filter is installed, the
 * kernel runs it for every system call there is in order to cache the verdicts, which takes longer
 * than all the calls of a short-lived sandbox. The kernel gives that up if the filter reads an
 * argument. */
static struct sock_filter instructions[INSTRUCTIONS_MAX] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args))};
static struct sock_fprog program = {0, instructions}; /* the kernel refuses an empty one */

static void export_filter(scmp_filter_ctx filter)
{
    const size_t room = sizeof(instructions) - sizeof(instructions[0]);
    ssize_t len = 0;
    int ends[2];

    if (pipe(ends))
        return;
    if (seccomp_export_bpf(filter, ends[1]) == 0)
        len = read(ends[0], instructions + 1, room);
    if (len > 0 && (size_t)len < room)
        program.len = (unsigned short)(1 + (size_t)len / sizeof(instructions[0]));
    close(ends[0]);
    close(ends[1]);
}

/* Some blocked calls are expected and are not logged: iconv looks for modules that we do not need,
 * qsort() queries the memory size, and the others are made by a failed assertion. */
static void send_refused_call(int call)
{
    static const char *const expected[] = {"openat", "sysinfo",      "write",
                                           "writev", "getpid",       "gettid",
                                           "tgkill", "rt_sigaction", "rt_sigprocmask"};

    for (size_t i = 0; i < sizeof(expected) / sizeof(expected[0]); i++)
        if (seccomp_syscall_resolve_name(expected[i]) == call)
            return;
    send(REFUSED_CALLS, &call, sizeof(call), MSG_NOSIGNAL | MSG_DONTWAIT);
}

/* Compiles the seccomp filter once for all sandboxes. If this fails, no sandbox will start. */
static void compile_filter(void)
{
    static const char *const allowed[] = {
        "read",   "pread64", "send",    "sendto", "brk",       "mmap",       "mmap2",
        "mremap", "munmap",  "madvise", "futex",  "getrandom", "exit_group", "rt_sigreturn"};
    scmp_filter_ctx filter = seccomp_init(REFUSED_CALL_ACTION);
    bool good = filter && refused_call_catch(program_invocation_short_name, send_refused_call);

    for (size_t i = 0; good && i < sizeof(allowed) / sizeof(allowed[0]); i++)
        good = seccomp_rule_add(filter, SCMP_ACT_ALLOW, seccomp_syscall_resolve_name(allowed[i]),
                                0) == 0;
    if (good && keeps_stderr)
        good = seccomp_rule_add(filter, SCMP_ACT_ALLOW, SCMP_SYS(write), 1,
                                SCMP_A0(SCMP_CMP_EQ, STDERR_FILENO)) == 0;
    if (good)
        export_filter(filter);
    seccomp_release(filter);
}

static bool filter_calls(void)
{
    return prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0 &&
           prctl(PR_SET_SECCOMP, (long)SECCOMP_MODE_FILTER, &program, 0L, 0L) == 0;
}
#else
static void refused_call_report(const char *verdict, int call)
{
    (void)verdict, (void)call;
}

static void compile_filter(void)
{
}

static bool filter_calls(void)
{
    return true;
}
#endif

static bool confine(void)
{
    if (!set_limit(RLIMIT_CPU, rules.cpu_s) || !set_limit(RLIMIT_CORE, 0))
        return false;
    return HAS_SANITIZER || (set_limit(RLIMIT_NOFILE, 0) && set_limit(RLIMIT_NPROC, 0) &&
                             set_limit(RLIMIT_DATA, rules.memory) && filter_calls());
}

/* The first octet that a sandbox writes says that it is confined and ready. */
[[noreturn]] static void run_confined(int fd, int file)
{
    keep_only(fd, file);
    if (!keeps_stderr)
        close(STDERR_FILENO);
    alarm(rules.life_s);
    if (confine() && sandbox_write(CONNECTION, SLICE_LIT("+")))
        rules.serve(CONNECTION);
    _exit(0);
}

/* A request to the fork server: its purpose, one end of a connection, and perhaps a file. */
struct fd_message {
    struct msghdr message;
    struct iovec data;
    char octet;
    alignas(struct cmsghdr) char control[CMSG_SPACE(2 * sizeof(int))];
};

static struct cmsghdr *fd_message_init(struct fd_message *p)
{
    *p = (struct fd_message){.data = {&p->octet, 1}};
    p->message = (struct msghdr){.msg_iov = &p->data,
                                 .msg_iovlen = 1,
                                 .msg_control = p->control,
                                 .msg_controllen = sizeof(p->control)};
    return (struct cmsghdr *)(void *)p->control;
}

static void fork_sandbox(int fd, int file)
{
    static int running;
    pid_t child;

    while (waitpid(-1, NULL, running < rules.at_once ? WNOHANG : 0) > 0)
        running--;
    child = fork();
    if (child == 0)
        run_confined(fd, file);
    running += child > 0;
}

/* Returns the socket from which the fork server reads the call numbers that sandboxes send to
 * REFUSED_CALLS. */
static int listen_for_refused_calls(void)
{
    int pair[2];

    if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair) || dup2(pair[1], REFUSED_CALLS) < 0)
        _exit(1);
    close(pair[1]);
    return pair[0];
}

/* Logs blocked system calls while waiting for the next request. Requests take priority, so a
 * sandbox cannot delay them by flooding the socket. */
static void await_request(int refused_calls)
{
    struct pollfd fds[] = {{CONNECTION, POLLIN}, {refused_calls, POLLIN}};
    int call;

    while (!fds[0].revents && poll(fds, 2, -1) > 0) {
        if (fds[1].revents && read(refused_calls, &call, sizeof(call)) == sizeof(call))
            refused_call_report("in a sandbox: refused", call);
    }
}

/* The fork server ends when the program closes its end of the connection. It ignores signals to the
 * whole process group, because the program may still have work to finish. */
[[noreturn]] static void run_fork_server(int from)
{
    int refused_calls;

    keep_only(from, SANDBOX_NO_FILE);
    refused_calls = listen_for_refused_calls();
    prctl(PR_SET_NAME, "x400-sandbox");
    signal(SIGHUP, SIG_IGN);
    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    compile_filter();
    for (;;) {
        struct fd_message fd_message;
        struct cmsghdr *header = fd_message_init(&fd_message);
        int fds[2] = {-1, SANDBOX_NO_FILE};

        await_request(refused_calls);
        if (recvmsg(CONNECTION, &fd_message.message, 0) <= 0)
            _exit(0);
        if (header->cmsg_type != SCM_RIGHTS)
            continue;
        memcpy(fds, CMSG_DATA(header), header->cmsg_len - CMSG_LEN(0));
        if (fd_message.octet == SERVE)
            fork_sandbox(fds[0], fds[1]);
        else if (rules.prepare && sandbox_write(fds[0], SLICE_LIT("+")))
            rules.prepare(fds[0]);
        close(fds[0]);
        if (fds[1] >= 0)
            close(fds[1]);
    }
}

/* ---- in the program -------------------------------------------------------------------------- */

void sandbox_keep_stderr(void)
{
    keeps_stderr = true;
}

bool sandbox_start(const struct sandbox_params *params)
{
    int pair[2];
    pid_t child;

    rules = *params;
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0)
        return false;
    child = fork();
    if (child == 0)
        run_fork_server(pair[1]);
    close(pair[1]);
    fork_server = pair[0];
    return child > 0;
}

static bool hand_over(enum purpose purpose, int fd, int file)
{
    const int fds[2] = {fd, file};
    const size_t len = file >= 0 ? sizeof(fds) : sizeof(fd);
    struct fd_message fd_message;
    struct cmsghdr *header = fd_message_init(&fd_message);

    fd_message.octet = (char)purpose;
    header->cmsg_len = CMSG_LEN(len);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    memcpy(CMSG_DATA(header), fds, len);
    return sendmsg(fork_server, &fd_message.message, MSG_NOSIGNAL | MSG_DONTWAIT) > 0;
}

static int connect_for(enum purpose purpose, int file)
{
    const struct timeval patience = {.tv_sec = rules.silence_s};
    int pair[2], error;
    bool handed;
    char ready;

    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return X4_EBUSY;
    setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    setsockopt(pair[0], SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    errno = 0;
    handed = hand_over(purpose, pair[1], file);
    close(pair[1]);
    if (handed && sandbox_read(pair[0], &ready, 1))
        return pair[0];
    error = errno == EAGAIN ? X4_EBUSY : X4_EIO;
    close(pair[0]);
    return error;
}

int sandbox_open(int file)
{
    return connect_for(SERVE, file);
}

int sandbox_prepare(void)
{
    return connect_for(PREPARE, SANDBOX_NO_FILE);
}

bool sandbox_write(int fd, struct slice octets)
{
    while (octets.len > 0) {
        const ssize_t sent = send(fd, octets.p, octets.len, MSG_NOSIGNAL);

        if (sent < 0 && errno == EINTR)
            continue;
        if (sent <= 0)
            return false;
        octets = slice_from(octets, (size_t)sent);
    }
    return true;
}

bool sandbox_read(int fd, void *to, size_t len)
{
    for (size_t at = 0; at < len;) {
        const ssize_t got = read(fd, (char *)to + at, len - at);

        if (got < 0 && errno == EINTR) /* SIGSTOP causes this on a socket with a timeout. */
            continue;
        if (got <= 0)
            return false;
        at += (size_t)got;
    }
    return true;
}
