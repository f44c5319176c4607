/* SPDX-License-Identifier: Apache-2.0 */
/* The process that delivers the notifications of one channel (notifier.h). For each it forks a
 * worker, which becomes the operator's command or calls the webhook. It waits for the worker, ends
 * it when its time is up, and answers with the beginning of what a failed one has printed.
 *
 * No text of a notification gets into a command line or a shell. The command has it on its standard
 * input, and in the values of a fixed set of variables. */
#include "prog/x400d/notifier.h"

#include "api/client/client.h"
#include "base/units.h"
#include "confine/confine.h"
#include "confine/privileges.h"
#include "os/clock/clock.h"
#include "tls/export.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CONNECTION = 3, LOOK_MS = 20, OUTPUT_KEPT = 200, COMMAND_FILES = 1024, CANNOT_RUN = 127 };

/* ---- in a worker ----------------------------------------------------------------------------- */

[[noreturn]] static void fail(int status, const char *text)
{
    dprintf(STDOUT_FILENO, "%s", text);
    _exit(status);
}

static void set_environment(struct slice notification)
{
    static const char *const variables[][2] = {
        {"X400_TEXT", "text"},         {"X400_SUBJECT", "subject"},   {"X400_STATE", "state"},
        {"X400_SEVERITY", "severity"}, {"X400_MTA_NAME", "mta-name"}, {"X400_NODE", "node"}};
    const json_t *json = x4_json_parse(notification);

    clearenv();
    setenv("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", 1);
    setenv("LANG", "C.UTF-8", 1);
    for (size_t i = 0; i < sizeof(variables) / sizeof(*variables); i++)
        setenv(variables[i][0], x4_json_text_or(json, variables[i][1], ""), 1);
}

[[noreturn]] static void become_command(const struct conf_object *node, struct slice notification)
{
    const char *command = conf_str(node, "notify-command");
    const int input = memfd_create("notification", MFD_CLOEXEC);
    struct rlimit files;

    if (input < 0 || pwrite(input, notification.p, notification.len, 0) < 0 ||
        pwrite(input, "\n", 1, (off_t)notification.len) < 0 || dup2(input, STDIN_FILENO) < 0 ||
        chdir("/"))
        fail(CANNOT_RUN, strerror(errno));
    if (getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur > COMMAND_FILES)
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){COMMAND_FILES, files.rlim_max});
    set_environment(notification);
    setenv("X400_SOCKET", conf_str(node, "socket"), 1);
    signal(SIGPIPE, SIG_DFL);
    signal(SIGXFSZ, SIG_DFL);
    execl(command, command, (char *)NULL);
    fail(CANNOT_RUN,
         errno == ENOEXEC
             ? "invalid executable format; a script must begin with a line such as #!/bin/sh"
             : strerror(errno));
}

/* Neither the path of the URL nor the body of the answer, which may quote it, is ever printed. */
[[noreturn]] static void call_webhook(const struct conf_object *node, struct slice notification)
{
    const struct api_remote remote = {.url = conf_str(node, "notify-webhook"),
                                      .proxy = conf_str(node, "notify-proxy"),
                                      .only_tls_1_3 = tls_machine_needs_1_3()};
    const struct api_request request = {
        .remote = &remote,
        .method = "POST",
        .headers = {{"Content-Type", "application/json"}, {"User-Agent", "x400d/" X400D_VERSION}},
        .length = (int64_t)notification.len};
    const char *problem = api_client_start();
    struct api_call *call = problem ? NULL : api_call_open(&request);
    char text[NOTIFIER_OUTCOME_MAX];
    unsigned status;

    if (!call)
        fail(1, problem ? problem : "out of memory");
    if (conf_enum(node, "seccomp") != CONF_OFF) /* x400d has warned if this does not work. */
        confine_calls("x400d-notify", text, sizeof(text));
    api_call_write(call, notification);
    status = api_call_status(call);
    if (!status && remote.proxy && strstr(api_call_error(call), remote.proxy))
        fail(1, "notify-proxy cannot be used");
    if (!status)
        fail(1, api_call_error(call));
    if (status / 100 == 2)
        _exit(0);
    snprintf(text, sizeof(text), "the server returned HTTP status %u", status);
    fail(1, text);
}

/* ---- in the notifier ------------------------------------------------------------------------- */

struct worker {
    pid_t pid;
    int output; /* the pipe from its standard output, and a command's error; -1 at its end */
    char printed[OUTPUT_KEPT + 1];
    int status;
};

static void handle_stop_signals(sighandler_t handler)
{
    signal(SIGTERM, handler);
    signal(SIGINT, handler);
    signal(SIGHUP, handler);
}

static bool start_worker(struct worker *w, enum notifier_kind kind, const struct conf_object *node,
                         struct slice notification)
{
    int ends[2];

    if (pipe2(ends, O_CLOEXEC))
        return false;
    *w = (struct worker){.pid = fork(), .output = ends[0]};
    if (w->pid == 0) {
        setpgid(0, 0);
        handle_stop_signals(SIG_DFL);
        if (dup2(ends[1], STDOUT_FILENO) < 0 ||
            (kind == NOTIFIER_COMMAND && dup2(ends[1], STDERR_FILENO) < 0))
            _exit(CANNOT_RUN);
        closefrom(CONNECTION);
        (kind == NOTIFIER_COMMAND ? become_command : call_webhook)(node, notification);
    }
    close(ends[1]);
    if (w->pid < 0)
        close(ends[0]);
    else
        setpgid(w->pid, w->pid); /* in case we want to end it before it has got that far */
    return w->pid > 0;
}

/* Waits a little for output. Returns false if x400d has ended. */
static bool read_output(struct worker *w, int wait_ms)
{
    struct pollfd watched[] = {{.fd = w->output, .events = POLLIN}, {.fd = CONNECTION}};
    const size_t kept = strlen(w->printed);
    char block[4096];
    ssize_t len;

    if (poll(watched, 2, wait_ms) <= 0 || !watched[0].revents)
        return !watched[1].revents;
    len = read(w->output, block, sizeof(block));
    if (len > 0) {
        snprintf(w->printed + kept, sizeof(w->printed) - kept, "%.*s", (int)len, block);
    } else {
        close(w->output);
        w->output = -1;
    }
    return !watched[1].revents;
}

/* Returns false if the worker had to be ended, which also ends what it has started. */
static bool await_worker(struct worker *w, int64_t deadline)
{
    bool has_ended = false;

    while (!has_ended && clock_ms() < deadline && read_output(w, LOOK_MS))
        has_ended = waitpid(w->pid, &w->status, WNOHANG) == w->pid;
    if (!has_ended) {
        kill(-w->pid, SIGKILL);
        kill(w->pid, SIGKILL);
        waitpid(w->pid, &w->status, 0);
    }
    read_output(w, 0);
    if (w->output >= 0)
        close(w->output);
    w->printed[strcspn(w->printed, "\n")] = 0;
    return has_ended;
}

static void deliver(enum notifier_kind kind, const struct conf_object *node,
                    struct slice notification, char outcome[NOTIFIER_OUTCOME_MAX])
{
    const long long seconds = conf_int(node, "notify-timeout");
    struct worker w;

    if (!start_worker(&w, kind, node, notification))
        snprintf(outcome, NOTIFIER_OUTCOME_MAX, "-cannot start a process: %s", strerror(errno));
    else if (!await_worker(&w, clock_ms() + seconds * SECOND_MS))
        snprintf(outcome, NOTIFIER_OUTCOME_MAX, "-timed out after %lld s", seconds);
    else if (WIFSIGNALED(w.status))
        snprintf(outcome, NOTIFIER_OUTCOME_MAX, "-terminated by signal %d", WTERMSIG(w.status));
    else if (WEXITSTATUS(w.status) == 0)
        snprintf(outcome, NOTIFIER_OUTCOME_MAX, "+");
    else if (kind == NOTIFIER_WEBHOOK)
        snprintf(outcome, NOTIFIER_OUTCOME_MAX, "-%s", w.printed);
    else
        snprintf(outcome, NOTIFIER_OUTCOME_MAX, "-exit status %d%s%s", WEXITSTATUS(w.status),
                 *w.printed ? ": " : "", w.printed);
}

/* Stop signals are ignored: the service manager sends them to all of x400d's processes, but the
 * notifier must keep running until x400d exits. */
[[noreturn]] void notifier_serve(int fd, enum notifier_kind kind, const struct conf_object *node)
{
    static char notification[NOTIFICATION_MAX];
    const int dev_null = open("/dev/null", O_RDWR);
    char outcome[NOTIFIER_OUTCOME_MAX];
    ssize_t len;

    prctl(PR_SET_NAME, "x400d-notify", 0, 0, 0);
    confine_memory(false);
    setsid();
    handle_stop_signals(SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGCHLD, SIG_DFL);
    dup2(dev_null, STDIN_FILENO);
    dup2(dev_null, STDOUT_FILENO);
    /* The webhook worker keeps stderr, to report blocked system calls. */
    if (kind == NOTIFIER_COMMAND)
        dup2(dev_null, STDERR_FILENO);
    if (dup2(fd, CONNECTION) < 0 || privileges_drop_low_ports())
        _exit(1);
    closefrom(CONNECTION + 1);
    while ((len = recv(CONNECTION, notification, sizeof(notification), 0)) > 0) {
        deliver(kind, node, slice_make(notification, (size_t)len), outcome);
        send(CONNECTION, outcome, strlen(outcome), MSG_NOSIGNAL);
    }
    _exit(0);
}
