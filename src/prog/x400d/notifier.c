/* SPDX-License-Identifier: Apache-2.0 */
/* Starts the processes that deliver notifications (notifier.h), passes each notification to them
 * without waiting, and reports their answers to the management. */
#include "prog/x400d/daemon.h"

#include "base/error.h"

#include <errno.h>
#include <stdio.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define GONE "the notification process has exited; restart x400d"

enum { PATH_SHOWN_MAX = 300 };

static const struct {
    const char *name, *attribute;
    /* A command that fails may have done half of its work, such as sending a text message. */
    bool is_retried;
} kinds[NOTIFY_CHANNELS] = {
    [NOTIFIER_COMMAND] = {"command", "notify-command", false},
    [NOTIFIER_WEBHOOK] = {"webhook", "notify-webhook", true},
};

static bool is_url(const char *text)
{
    const size_t scheme = strncasecmp(text, "https://", strlen("https://")) == 0
                              ? strlen("https://")
                          : strncasecmp(text, "http://", strlen("http://")) == 0 ? strlen("http://")
                                                                                 : 0;

    return scheme && text[scheme] && text[scheme] != '/' && !strchr(text, ' ');
}

static const char *why_not_runnable(const char *command)
{
    struct stat file;

    if (access(command, X_OK) || stat(command, &file))
        return strerror(errno);
    return S_ISREG(file.st_mode) ? NULL : "not a regular file";
}

/* The texts do not quote a URL or a command's arguments, which may contain a secret. */
int notifiers_check(struct daemon *d)
{
    static const char *const urls[] = {"notify-webhook", "notify-proxy"};
    const char *command = conf_str(&d->node, "notify-command");
    const char *problem = command ? why_not_runnable(command) : NULL;

    if (problem) {
        const int program_length = (int)strcspn(command, " \t\r\n");
        const bool has_arguments = command[program_length] != '\0';

        snprintf(d->why, sizeof(d->why), "notify-command: cannot run %.*s%s: %s%s",
                 program_length < PATH_SHOWN_MAX ? program_length : PATH_SHOWN_MAX, command,
                 has_arguments ? "..." : "", problem,
                 has_arguments ? "; to pass arguments, use a script" : "");
        return X4_ECONFIG;
    }
    for (size_t i = 0; i < sizeof(urls) / sizeof(*urls); i++) {
        if (conf_str(&d->node, urls[i]) && !is_url(conf_str(&d->node, urls[i]))) {
            snprintf(d->why, sizeof(d->why),
                     "%s: must be an https:// or http:// URL without spaces", urls[i]);
            return X4_ECONFIG;
        }
    }
    return X4_OK;
}

/* The notifier is forked by a child that ends at once. So it is no descendant of x400d, which
 * therefore has no say over it where the kernel restricts tracing to descendants. */
static int fork_notifier(struct daemon *d, enum notifier_kind kind)
{
    int ends[2], status = 1;
    pid_t child;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
        return X4_EIO;
    child = fork();
    if (child == 0) {
        child = fork();
        if (child == 0)
            notifier_serve(ends[1], kind, &d->node);
        _exit(child < 0);
    }
    close(ends[1]);
    d->notifiers[kind] = (struct notifier){.d = d, .fd = ends[0]};
    if (child > 0 && waitpid(child, &status, 0) < 0 && errno == ECHILD)
        status = 0; /* Whoever started us has had SIGCHLD ignored. */
    return status ? X4_EIO : X4_OK;
}

int notifiers_fork(struct daemon *d)
{
    int error = notifiers_check(d);

    for (size_t i = 0; i < NOTIFY_CHANNELS && !error; i++) {
        if (conf_str(&d->node, kinds[i].attribute) && fork_notifier(d, (enum notifier_kind)i)) {
            snprintf(d->why, sizeof(d->why), "%s: cannot start the notification process",
                     kinds[i].attribute);
            error = X4_EIO;
        }
    }
    return error;
}

static const char *pass_on(void *ctx, struct slice notification)
{
    const struct notifier *n = ctx;

    if (!n->is_polled)
        return GONE;
    if (send(n->fd, notification.p, notification.len, MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
        return errno == EPIPE ? GONE : strerror(errno);
    return NULL;
}

static const char *check_channel(void *ctx)
{
    const struct notifier *n = ctx;

    if (!n->is_polled)
        return GONE;
    if (n != &n->d->notifiers[NOTIFIER_COMMAND])
        return NULL;
    return why_not_runnable(conf_str(&n->d->node, "notify-command"));
}

static void stop_polling(struct notifier *n)
{
    if (n->is_polled)
        io_uv_unpoll_fd(n->d->io, n->fd);
    n->is_polled = false;
}

static void take_outcome(void *ctx)
{
    struct notifier *n = ctx;
    char outcome[NOTIFIER_OUTCOME_MAX + 1] = "";
    const ssize_t len = recv(n->fd, outcome, sizeof(outcome) - 1, MSG_DONTWAIT);

    if (len < 0 && (errno == EAGAIN || errno == EINTR))
        return;
    if (len <= 0)
        stop_polling(n);
    notify_sent(n->d->control, (size_t)(n - n->d->notifiers),
                len <= 0          ? GONE
                : *outcome == '+' ? NULL
                                  : outcome + 1);
}

/* An intruder in x400d could change such a file, and so have a program run after all. */
static void warn_if_writable(const struct daemon *d)
{
    const char *command = conf_str(&d->node, "notify-command");

    if (command && geteuid() != 0 && access(command, W_OK) == 0)
        CONTROL_EVENT(
            d->control, EVENT_LESS_PROTECTED, EV_STR("measure", "notify-command"),
            EV_STR("detail",
                   "the file is writable by the x400d user; make it writable only by root"));
}

int notifiers_connect(struct daemon *d)
{
    struct notify_params params = {
        .least = (enum alert_severity)conf_enum(&d->node, "notify-level"),
        .delay_ms = conf_int(&d->node, "notify-delay") * INT64_C(1000),
    };
    bool has_any = false;

    for (size_t i = 0; i < NOTIFY_CHANNELS; i++) {
        struct notifier *n = &d->notifiers[i];

        if (!n->d)
            continue;
        if (io_uv_poll_fd(d->io, n->fd, take_outcome, n))
            return X4_ENOMEM;
        n->is_polled = has_any = true;
        params.channels[i] =
            (struct notify_channel){kinds[i].name, kinds[i].is_retried, pass_on, n, check_channel};
    }
    warn_if_writable(d);
    /* An MTA that was started for an inquiry runs on a copy, so it sends no notifications. */
    return has_any && !d->inquiry ? notify_start(d->control, &params) : X4_OK;
}

void notifiers_close(struct daemon *d)
{
    for (size_t i = 0; i < NOTIFY_CHANNELS; i++) {
        stop_polling(&d->notifiers[i]);
        if (d->notifiers[i].d)
            close(d->notifiers[i].fd);
        d->notifiers[i].d = NULL;
    }
}
