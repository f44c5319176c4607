/* SPDX-License-Identifier: Apache-2.0 */
/* What a confined process can still do. Each act is done by a child that is confined first. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/error.h"
#include "confine/confine.h"
#include "confine/sandbox.h"
#include "io/thread.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ENDED = -1, PAGE = 4096, NOT_CONFINED = 200 };

/* ---- acts: 0 when done, else errno ----------------------------------------------------------- */

static int of(long result)
{
    return result < 0 ? errno : 0;
}

static int act_open_file(void)
{
    return of(open("/dev/null", O_RDWR | O_CLOEXEC));
}

static int act_tcp(void)
{
    return of(socket(AF_INET6, SOCK_STREAM, 0));
}

static int act_packet_socket(void)
{
    return of(socket(AF_PACKET, SOCK_RAW, 0));
}

static void *do_nothing(void *ctx)
{
    return ctx;
}

static int act_thread(void)
{
    pthread_t thread;
    int error = pthread_create(&thread, NULL, do_nothing, NULL);

    return error ? error : pthread_join(thread, NULL);
}

static int act_nonblock(void)
{
    int on = 1;
    int fd = open("/dev/null", O_RDWR | O_CLOEXEC);

    /* The device may not know the request: the filter let it pass all the same. */
    return ioctl(fd, FIONBIO, &on) < 0 && errno == EPERM ? EPERM : 0;
}

static int act_type_into_terminal(void)
{
    return of(ioctl(STDIN_FILENO, TIOCSTI, "x"));
}

static int map(int protection)
{
    /* The sandbox must refuse this. NOLINTNEXTLINE(clang-analyzer-security.MmapWriteExec) */
    return mmap(NULL, PAGE, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == MAP_FAILED ? errno
                                                                                          : 0;
}

static int act_map_data(void)
{
    return map(PROT_READ | PROT_WRITE);
}

static int act_map_code(void)
{
    return map(PROT_READ | PROT_EXEC);
}

static int act_map_written_code(void)
{
    return map(PROT_READ | PROT_WRITE | PROT_EXEC);
}

static int act_make_code(void)
{
    void *page = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    return of(mprotect(page, PAGE, PROT_READ | PROT_EXEC));
}

static int act_unlisted(void)
{
    return of(syscall(SYS_inotify_init1, 0));
}

static int act_unlisted_twice(void)
{
    act_unlisted();
    return act_unlisted();
}

static void *do_unlisted(void *outcome)
{
    *(int *)outcome = act_unlisted();
    return NULL;
}

static int act_unlisted_in_helper_thread(void)
{
    pthread_t thread;
    int outcome = 0;

    if (io_thread_start(&thread, NULL, do_unlisted, &outcome) == 0)
        pthread_join(thread, NULL);
    return outcome;
}

static int act_recent(void)
{
    return of(syscall(SYS_pidfd_open, getpid(), 0));
}

static int act_future(void)
{
    return of(syscall(9999));
}

static int act_ask_for_terminal(void)
{
    return isatty(STDERR_FILENO) ? 0 : errno;
}

static int act_enter_io_uring(void)
{
    return of(syscall(SYS_io_uring_enter, -1, 0, 0, 0, NULL, 0));
}

static int act_io_uring(void)
{
    return of(syscall(SYS_io_uring_setup, 1, NULL));
}

static int act_abort(void)
{
    return of(syscall(SYS_tgkill, getpid(), gettid(), 0));
}

static int act_raise_file_limit(void)
{
    const struct rlimit limit = {100, 100};

    return of(setrlimit(RLIMIT_NOFILE, &limit));
}

static int act_execute(void)
{
    char *const none[] = {NULL};

    return of(execve("/bin/true", none, none));
}

static int act_fork(void)
{
    return of(syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0));
}

static int act_trace(void)
{
    return of(ptrace(PTRACE_TRACEME, 0, NULL, NULL));
}

static int act_kill(void)
{
    return of(kill(getppid(), 0));
}

static int act_become_root(void)
{
    return of(syscall(SYS_setuid, 0));
}

static int act_mount(void)
{
    return of(syscall(SYS_mount, "none", "/tmp", "tmpfs", 0, NULL));
}

struct act {
    const char *name;
    int (*fn)(void);
    int outcome;       /* errno, or ENDED: by SIGSYS, with a line on stderr */
    const char *named; /* in the one line on stderr; NULL: there is none */
};

static const struct act acts[] = {
    {"a file is opened", act_open_file, 0},
    {"a TCP socket is made", act_tcp, 0},
    {"a packet socket is refused", act_packet_socket, EPERM, "(socket)"},
    {"a thread is started", act_thread, 0},
    {"a socket's mode is set", act_nonblock, 0},
    {"nothing is typed into a terminal", act_type_into_terminal, EPERM, "(ioctl)"},
    {"memory is mapped", act_map_data, 0},
    {"a library is mapped", act_map_code, 0},
    {"memory that is written is not executed", act_map_written_code, EPERM, "(mmap)"},
    {"data does not become code", act_make_code, EPERM, "(mprotect)"},
    {"an unlisted call is refused", act_unlisted, EPERM, "(inotify_init1)"},
    {"a call is named only once", act_unlisted_twice, EPERM, "(inotify_init1)"},
    {"a helper thread survives it", act_unlisted_in_helper_thread, EPERM, "(inotify_init1)"},
    {"a recent call seems not to exist", act_recent, ENOSYS, "(pidfd_open)"},
    {"a call of the future is reported", act_future, ENOSYS, "600 or higher"},
    {"stdio may ask for a terminal", act_ask_for_terminal, ENOTTY},
    {"io_uring is not there", act_io_uring, ENOSYS},
    {"a ring from before is of no use", act_enter_io_uring, ENOSYS, "(io_uring_enter)"},
    {"abort() is possible", act_abort, 0},
    {"a limit is not changed", act_raise_file_limit, EPERM, "(prlimit64)"},
    {"a program is not executed", act_execute, ENDED, "(execve)"},
    {"no process is made", act_fork, ENDED, "(clone)"},
    {"nobody is traced", act_trace, ENDED, "(ptrace)"},
    {"nobody is killed", act_kill, ENDED, "(kill)"},
    {"the user stays", act_become_root, ENDED, "(setuid)"},
    {"nothing is mounted", act_mount, ENDED, "(mount)"},
};

/* ---- the child ------------------------------------------------------------------------------- */

static _Noreturn void be_child(const struct act *act, int err)
{
    char text[256];

    dup2(err, STDERR_FILENO);
    confine_memory(false);
    if (confine_calls("x400d", text, sizeof(text)) != X4_OK) {
        dprintf(STDERR_FILENO, "%s\n", text);
        _exit(NOT_CONFINED);
    }
    _exit(act->fn());
}

/* What the child wrote to stderr. */
static void read_all(int fd, char *text, size_t size)
{
    size_t len = 0;
    ssize_t n;

    while (len < size - 1 && (n = read(fd, text + len, size - 1 - len)) > 0)
        len += (size_t)n;
    text[len] = '\0';
}

static int outcome_of(const struct act *act, char *text, size_t size)
{
    int ends[2];
    int status = 0;
    pid_t child;

    assert_int_equal(pipe(ends), 0);
    child = fork();
    assert_true(child >= 0);
    if (child == 0)
        be_child(act, ends[1]);
    close(ends[1]);
    read_all(ends[0], text, size);
    close(ends[0]);
    assert_int_equal(waitpid(child, &status, 0), child);
    if (WIFSIGNALED(status)) {
        assert_int_equal(WTERMSIG(status), SIGSYS);
        assert_false(WCOREDUMP(status));
        return ENDED;
    }
    return WEXITSTATUS(status);
}

static void test_acts(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof(acts) / sizeof(acts[0]); i++) {
        char text[512];
        int outcome = outcome_of(&acts[i], text, sizeof(text));

        if (outcome != acts[i].outcome)
            print_error("%s: %d (%s), not %d: %s\n", acts[i].name, outcome, strerror(outcome),
                        acts[i].outcome, text);
        assert_int_equal(outcome, acts[i].outcome);
        assert_true((outcome == ENDED) == (strstr(text, "x400d: killed: ") != NULL));
        if (acts[i].named) {
            assert_non_null(strstr(text, acts[i].named));
            assert_string_equal(strchr(text, '\n'), "\n");
        } else {
            assert_string_equal(text, "");
        }
    }
}

static void test_the_call_is_named(void **state)
{
    const struct act act = {"", act_execute, ENDED};
    char expected[64];
    char text[512];

    (void)state;
    outcome_of(&act, text, sizeof(text));
    snprintf(expected, sizeof(expected), " system call %d (execve)", SYS_execve);
    assert_non_null(strstr(text, expected));
}

/* ---- sandboxes, which have no filter under a sanitizer -----------------------------------------
 */

#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
static void serve_with_refused_calls(int fd)
{
    const int outcomes[] = {act_unlisted_twice(), of(send(STDERR_FILENO, "forged\n", 7, 0))};
    static char words[500][8];

    /* None of these is worth a line. */
    qsort(words, 500, sizeof(words[0]), (int (*)(const void *, const void *))strcmp);
    if (act_open_file() == EPERM)
        sandbox_write(fd, slice_make(outcomes, sizeof(outcomes)));
    abort();
}

/* The fork server has named the calls of one sandbox before it has started a few more. */
static _Noreturn void use_sandboxes(int err)
{
    const struct sandbox_params params = {serve_with_refused_calls, NULL, 1, 60, 60, 60, 1 << 28};
    int outcomes[2];

    dup2(err, STDERR_FILENO);
    signal(SIGSEGV, SIG_DFL); /* A confined abort() ends with it, and cmocka would go on. */
    if (!sandbox_start(&params))
        _exit(1);
    for (int i = 0; i < 3; i++) {
        if (!sandbox_read(sandbox_open(SANDBOX_NO_FILE), outcomes, sizeof(outcomes)) ||
            outcomes[0] != EPERM || outcomes[1] != EBADF)
            _exit(2);
    }
    _exit(0);
}

static void test_sandboxes_name_a_call_once_and_cannot_write_to_the_log(void **state)
{
    char text[512], expected[512];
    int ends[2], status = -1;
    pid_t child;

    (void)state;
    assert_int_equal(pipe(ends), 0);
    child = fork();
    if (child == 0)
        use_sandboxes(ends[1]);
    close(ends[1]);
    read_all(ends[0], text, sizeof(text));
    close(ends[0]);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
    snprintf(expected, sizeof(expected),
             "test_confine: in a sandbox: refused system call %d (inotify_init1); see SECURITY in "
             "x400d(8)\n",
             SYS_inotify_init1);
    assert_string_equal(text, expected);
}
#endif

/* ---- limits ---------------------------------------------------------------------------------- */

static void test_open_files(void **state)
{
    struct rlimit limit;

    (void)state;
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    limit.rlim_cur = 64;
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    confine_files(100);
    getrlimit(RLIMIT_NOFILE, &limit);
    assert_int_equal(limit.rlim_cur, 100);
    confine_files(50); /* never lower */
    getrlimit(RLIMIT_NOFILE, &limit);
    assert_int_equal(limit.rlim_cur, 100);
    confine_files(limit.rlim_max + 1);
    getrlimit(RLIMIT_NOFILE, &limit);
    assert_int_equal(limit.rlim_cur, limit.rlim_max);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_acts),
        cmocka_unit_test(test_the_call_is_named),
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
        cmocka_unit_test(test_sandboxes_name_a_call_once_and_cannot_write_to_the_log),
#endif
        cmocka_unit_test(test_open_files),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
