/* SPDX-License-Identifier: Apache-2.0 */
/* Code shared by all our daemons: the command line, exit statuses, signals, logging, confinement
 * and service manager notifications. daemon/listener.h opens their sockets, and
 * daemon/certificate_file.h loads TLS files for the daemons that have no event loop.
 *
 * Each daemon has its own main(), and calls these functions from its main thread in the order in
 * which they are declared here. The order matters: sandboxes are forked before secrets are loaded,
 * signals are blocked before threads are created, and the system call filter is installed after the
 * calls that it forbids. Daemons run in the foreground, stop on SIGTERM or SIGINT, and reopen their
 * log on SIGHUP. prog/x400-admin/main.c shows the whole sequence. */
#pragma once

#include "conf/schema/schema.h"
#include "confine/sandbox.h"
#include "io/io.h"
#include "log/event.h"

/* ---- the command line ------------------------------------------------------------------------ */

enum { DAEMON_OPTIONS = 32 };

/* A daemon-specific long option. Set either `argument` or `flag`. */
struct daemon_option {
    const char *name;
    const char **argument;
    bool *flag;
    /* Set this if the option may be repeated. argument is then an array with room for argc values.
     */
    size_t *count;
};

struct daemon_command {
    const char *program;
    const char *usage;
    struct daemon_option options[DAEMON_OPTIONS]; /* in addition to -c, -t, -h and -V */
    const char *config;                           /* the argument of -c; preset it to a default */
    bool test;                                    /* -t was given */
    const char **word; /* receives the single positional argument; NULL if none is allowed */
};

/* Call this first in main(). Protects the standard streams and parses the command line. Exits after
 * --help, --version or a usage error. */
void daemon_begin(struct daemon_command *command, int argc, char **argv);
/* Exits with a usage error, for example because of conflicting options. */
[[noreturn]] void daemon_refuse_usage(const struct daemon_command *command);

/* ---- startup - ------------------------------------------------------------------------------- */

/* Prepares a thread-per-connection daemon: protects its memory from other processes, raises the
 * open file limit, and blocks signals for daemon_wait_signal(). If `sandboxes` is not NULL, also
 * starts the fork server; if that fails, returns false and sets errno. */
bool daemon_prepare_threads(unsigned long open_files, const struct sandbox_params *sandboxes);
/* Returns a descriptor that is readable while a signal is pending for daemon_wait_signal(). */
int daemon_signal_fd(void);
/* A daemon with an event loop calls this in place of daemon_prepare_threads() and
 * daemon_signal_fd(). */
int daemon_watch_signals(struct io *io, void (*on_signal)(void *ctx, int signum), void *ctx);

/* Opens a log with the destinations listed in the "log" setting. On failure, *out is NULL and
 * `text` contains the reason. */
int daemon_open_log(const char *program, const struct conf_object *conf, struct log **out,
                    char *text, size_t size);

struct daemon_confinement {
    const char *program;
    bool filter_calls; /* seccomp is enabled in the configuration */
    bool core_dumps;   /* core dumps are enabled in the configuration */
    struct log *log;   /* destination for warnings; NULL for standard error */
};
/* Installs the permanent system call filter, and warns about each protection that is not in
 * effect. */
void daemon_confine(const struct daemon_confinement *confinement);

/* Warns if a private key file is readable by everyone or by the control socket's group. `path` may
 * be NULL and `group` may be -1. Without a log, the warning goes to standard output. */
void daemon_check_key(const char *program, const char *path, gid_t group, struct log *log);

/* ---- running and stopping -------------------------------------------------------------------- */

/* systemd notifications. They have no effect unless the daemon runs as a Type=notify service. */
void daemon_notify_ready(void);
void daemon_notify_status(const char *text);
void daemon_notify_stopping(void);

/* Waits for a signal. Returns SIGTERM (also for SIGINT), SIGHUP, SIGCHLD if the sandbox fork server
 * has exited, or 0 on timeout. */
int daemon_wait_signal(int seconds);

/* Converts "not found" and "permission denied" errors to X4_ECONFIG, because a restart will not fix
 * them. Other errors are returned unchanged. */
int daemon_blame_configuration(int error);
/* Returns the exit status for main(): 0 on success, 78 for X4_ECONFIG (systemd then does not
 * restart the daemon), or 1 for any other error. */
int daemon_exit_status(int error);
