/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/sandbox.h"

#include "base/error.h"

#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#ifdef HAVE_SECCOMP
#include <seccomp.h>
#endif

enum {
    AT_ONCE = 3,
    CPU_S = 3,
    LIFE_S = 600, /* it lives while x400d takes the copies of a new message */
    SILENCE_S = 30,
    MEMORY = 160 * 1024 * 1024, /* joining segments and forwarding copy a content several times */
    ONLY_FD = 0,
};

static int maker = -1; /* gets one end of each connection */

/* ---- in the other processes ------------------------------------------------------------------ */

static void keep_only(int fd)
{
    if (dup2(fd, ONLY_FD) < 0)
        _exit(1);
    closefrom(ONLY_FD + 1);
}

static bool set_limit(unsigned resource, rlim_t value)
{
    return setrlimit(resource, &(struct rlimit){value, value}) == 0;
}

static bool limit_memory(void)
{
#ifdef __SANITIZE_ADDRESS__ /* its shadow memory would count */
    return true;
#else
    return set_limit(RLIMIT_DATA, MEMORY);
#endif
}

static bool filter_calls(void)
{
#ifdef HAVE_SECCOMP
    static const char *const allowed[] = {"read",    "send",  "sendto",    "brk",
                                          "mmap",    "mmap2", "mremap",    "munmap",
                                          "madvise", "futex", "getrandom", "exit_group"};
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));
    bool good = filter != NULL;

    for (size_t i = 0; good && i < sizeof(allowed) / sizeof(allowed[0]); i++)
        good = seccomp_rule_add(filter, SCMP_ACT_ALLOW, seccomp_syscall_resolve_name(allowed[i]),
                                0) == 0;
    good = good && seccomp_load(filter) == 0;
    seccomp_release(filter);
    return good;
#else
    return true;
#endif
}

/* Its first octet says that it is confined and ready. */
static _Noreturn void run_confined(int fd, void (*serve)(int fd))
{
    keep_only(fd);
    alarm(LIFE_S);
    if (set_limit(RLIMIT_CPU, CPU_S) && set_limit(RLIMIT_NOFILE, 0) && set_limit(RLIMIT_NPROC, 0) &&
        set_limit(RLIMIT_CORE, 0) && limit_memory() && filter_calls() &&
        sandbox_write(ONLY_FD, SLICE_LIT("+")))
        serve(ONLY_FD);
    _exit(0);
}

/* A message that carries one descriptor. */
struct parcel {
    struct msghdr message;
    struct iovec data;
    char octet;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
};

static struct cmsghdr *parcel_init(struct parcel *p)
{
    *p = (struct parcel){.data = {&p->octet, 1}};
    p->message = (struct msghdr){.msg_iov = &p->data,
                                 .msg_iovlen = 1,
                                 .msg_control = p->control,
                                 .msg_controllen = sizeof(p->control)};
    return (struct cmsghdr *)(void *)p->control;
}

/* Ends with x400-admin, whose end of the connection closes then. */
static _Noreturn void run_maker(int from, void (*serve)(int fd))
{
    keep_only(from);
    prctl(PR_SET_NAME, "x400-sandbox");
    signal(SIGHUP, SIG_IGN);
    for (int running = 0;;) {
        struct parcel parcel;
        struct cmsghdr *header = parcel_init(&parcel);
        pid_t child;
        int fd;

        if (recvmsg(ONLY_FD, &parcel.message, 0) <= 0)
            _exit(0);
        if (header->cmsg_type != SCM_RIGHTS)
            continue;
        memcpy(&fd, CMSG_DATA(header), sizeof(fd));
        while (waitpid(-1, NULL, running < AT_ONCE ? WNOHANG : 0) > 0)
            running--;
        child = fork();
        if (child == 0)
            run_confined(fd, serve);
        running += child > 0;
        close(fd);
    }
}

/* ---- in x400-admin --------------------------------------------------------------------------- */

bool sandbox_start(void (*serve)(int fd))
{
    int pair[2];
    pid_t child;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0)
        return false;
    child = fork();
    if (child == 0)
        run_maker(pair[1], serve);
    close(pair[1]);
    maker = pair[0];
    return child > 0;
}

static bool hand_over(int fd)
{
    struct parcel parcel;
    struct cmsghdr *header = parcel_init(&parcel);

    header->cmsg_len = CMSG_LEN(sizeof(fd));
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    memcpy(CMSG_DATA(header), &fd, sizeof(fd));
    return sendmsg(maker, &parcel.message, MSG_NOSIGNAL | MSG_DONTWAIT) > 0;
}

int sandbox_open(void)
{
    const struct timeval patience = {.tv_sec = SILENCE_S};
    int pair[2], error;
    bool handed;
    char ready;

    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return X4_EBUSY;
    setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    setsockopt(pair[0], SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    errno = 0;
    handed = hand_over(pair[1]);
    close(pair[1]);
    if (handed && sandbox_read(pair[0], &ready, 1))
        return pair[0];
    error = errno == EAGAIN ? X4_EBUSY : X4_EIO;
    close(pair[0]);
    return error;
}

bool sandbox_write(int fd, struct slice octets)
{
    while (octets.len > 0) {
        const ssize_t sent = send(fd, octets.p, octets.len, MSG_NOSIGNAL);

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

        if (got <= 0)
            return false;
        at += (size_t)got;
    }
    return true;
}
