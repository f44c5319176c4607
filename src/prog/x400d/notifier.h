/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the operator's notification command and calls the webhook, on behalf of x400d.
 *
 * x400d cannot start programs, because its system call filter would kill it. After dropping root
 * and before installing the filter, it therefore forks a small notifier process for each configured
 * channel. The command or URL is fixed when the process is forked. x400d can only send it
 * notifications, which it passes on as data, and it only returns the outcome. It exits when x400d
 * does.
 *
 * notifier.c runs in x400d, and notifier_process.c in the child processes. */
#pragma once

#include "management/attention/notify/notify.h"

enum notifier_kind { NOTIFIER_COMMAND, NOTIFIER_WEBHOOK };
enum { NOTIFIER_OUTCOME_MAX = 400 };

struct notifier {
    struct daemon *d; /* NULL if this notifier is not running */
    int fd;           /* socket connected to the notifier process */
    bool is_polled;
};

struct daemon;

/* Validates the notification settings, using this process's permissions. On failure, returns
 * X4_ECONFIG with the reason in d->why. */
int notifiers_check(struct daemon *d);
/* Validates the settings and forks the notifiers. Call it before creating threads or installing the
 * system call filter. */
int notifiers_fork(struct daemon *d);
/* Registers the notifiers with the management module. */
int notifiers_connect(struct daemon *d);
void notifiers_close(struct daemon *d);

/* The main loop of a notifier process. Each packet on the socket is a notification, and gets a
 * one-packet reply: "+", or "-" followed by an error message. */
[[noreturn]] void notifier_serve(int fd, enum notifier_kind kind, const struct conf_object *node);
