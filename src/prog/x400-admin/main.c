/* SPDX-License-Identifier: Apache-2.0 */
/* x400-admin, the web console: serves the Administrator's page over HTTPS, signs people in, and
 * asks x400d on their behalf. This file reads the command line, runs the test (-t) or a command
 * about an account if that is asked for, starts and stops the server, and does the housekeeping
 * once a second: it closes slow connections, ends expired sessions and rereads changed
 * certificates. */
#include "api/client/client.h"
#include "base/error.h"
#include "daemon/daemon.h"
#include "daemon/listener.h"
#include "os/path_watch/path_watch.h"
#include "prog/x400-admin/account_commands.h"
#include "prog/x400-admin/accounts/state_file.h"
#include "prog/x400-admin/http/connection_limits.h"
#include "prog/x400-admin/http/http.h"
#include "prog/x400-admin/https/https.h"
#include "prog/x400-admin/mail/kept_sandboxes.h"
#include "prog/x400-admin/mail/sandbox_job.h"
#include "prog/x400-admin/setup.h"
#include "prog/x400-admin/upstream/upstream.h"

#include <errno.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { SAVE_EVERY_S = 60, OPEN_FILES = 16384, URL_MAX = 128, LARGE_ALLOCATION = 1 << 20 };

static const char usage[] =
    "usage: x400-admin [-c FILE] [-t | --first-account NAME | --password NAME]\n"
    "       x400-admin [-c FILE] --remove-totp NAME\n"
    "       x400-admin --check-state DIR\n"
    "       x400-admin --help | --version\n"
    "\n"
    "Web console for x400d.\n"
    "\n"
    "  -c, --config FILE         see x400-admin.conf(5); default " DEFAULT_CONFIG "\n"
    "  -t, --test                check the configuration, and exit\n"
    "      --first-account NAME  create the first administrator, and exit\n"
    "      --password NAME       set the password of an account, and exit\n"
    "      --remove-totp NAME    remove 2FA from an account, and exit\n"
    "      --check-state DIR     check a state directory for damage, and exit\n"
    "  -h, --help                show this help\n"
    "  -V, --version             show the version\n"
    "\n"
    "x400-admin runs in the foreground. SIGTERM stops it; SIGHUP reopens the logs.\n"
    "Exit status: 0 success, 1 failure, 2 usage error, 78 configuration error.\n";

static const struct sandbox_params sandboxes = {
    .serve = job_serve,
    .at_once = SANDBOXES + KEPT_SANDBOXES,
    .cpu_s = 3,
    .life_s = 600, /* A sandbox must live until x400d has taken all copies of a message. */
    .silence_s = 30,
    .memory = 160 << 20, /* Joining segments and forwarding copy a content several times. */
};

/* The options that make or change an account from the shell. The value of each is the name of that
 * account. */
struct arguments {
    const char *first_account, *password, *remove_totp;
};

/* IO_FREEBIND lets us listen on an address that this machine does not have, because the address of
 * a cluster may be on the other node for now. */
static struct daemon_listener listener_of(const struct console *c, size_t i)
{
    return (struct daemon_listener){c->conf.listeners[i], .tcp_flags = IO_FREEBIND, .mode = 0660};
}

static int start_server(struct console *c, size_t i, struct MHD_Daemon **server, char url[URL_MAX])
{
    const struct daemon_listener listener = listener_of(c, i);
    const bool is_unix = *listener.at.address == '/';
    const bool tls = !is_unix && conf_bool(&c->conf.top, "tls");
    char name[DAEMON_LISTENER_NAME];
    const int fd = daemon_listen(&listener, name), cause = errno;

    snprintf(url, URL_MAX, "%s%s", is_unix ? "unix:" : tls ? "https://" : "http://", name);
    if (fd < 0)
        return console_fail(X4_ENET, "cannot listen on %s: %s", url, strerror(cause));
    *server = http_start(c, fd, tls);
    return *server ? X4_OK : console_fail(X4_ENET, "libmicrohttpd cannot serve %s", url);
}

struct watches {
    struct path_watch *state;
    struct path_watch *sockets[CONF_LISTENERS]; /* NULL for TCP */
};

static int watch_path(const char *path, struct path_watch **watch)
{
    *watch = path_watch_start(path);
    if (!*watch)
        return console_fail(X4_EIO, "cannot watch %s: %s", path, strerror(errno));
    return X4_OK;
}

/* If the state directory was replaced, writes the in-memory state to the new directory. An older
 * file there could otherwise revive sessions that have ended. state_rewrite() reports a missing
 * directory. */
static void follow_state_directory(struct console *c, struct path_watch *watch)
{
    if (path_watch_state(watch) == PATH_IN_PLACE)
        return;
    path_watch_follow(watch);
    state_rewrite(c);
}

/* Clients cannot connect to a socket whose file was removed or replaced. Exit in that case, so that
 * the service manager restarts the console with a new socket. */
static int check_sockets(const struct watches *watches)
{
    for (size_t i = 0; i < CONF_LISTENERS; i++) {
        const enum path_state state = path_watch_state(watches->sockets[i]);

        if (state != PATH_IN_PLACE)
            return console_fail(X4_ENET, "stopping, because the socket %s %s",
                                path_watch_path(watches->sockets[i]), path_state_text(state));
    }
    return X4_OK;
}

/* The main thread does the housekeeping, once a second. */
static int run_until_stopped(struct console *c, const struct watches *watches)
{
    for (unsigned second = 1;; second++) {
        const int got = daemon_wait_signal(1);

        if (got == SIGTERM)
            return X4_OK;
        if (check_sockets(watches))
            return X4_ENET;
        follow_state_directory(c, watches->state);
        if (got == SIGHUP)
            log_reopen(c->log);
        clients_close_slow(conf_int(&c->conf.top, "request-timeout") * 1000);
        account_sync_sweep_sessions(c);
        kept_sandboxes_close_idle();
        call_close_idle_connections();
        if (c->tls)
            https_renew(c);
        if (second % SAVE_EVERY_S == 0)
            state_save(c);
    }
}

static int load_libcurl(void)
{
    return api_client_start() ? console_fail(X4_EIO, "cannot initialise libcurl") : X4_OK;
}

static int serve(struct console *c)
{
    struct MHD_Daemon *servers[CONF_LISTENERS] = {NULL};
    char urls[CONF_LISTENERS][URL_MAX];
    struct watches watches = {.state = NULL};
    bool has_started;
    int error;

    /* Return large buffers to the system at once. By default the threshold grows to 32 MiB. */
    mallopt(M_MMAP_THRESHOLD, LARGE_ALLOCATION);
    mallopt(M_TRIM_THRESHOLD, 4 * LARGE_ALLOCATION);
    if (!daemon_prepare_threads(OPEN_FILES, &sandboxes))
        return console_fail(X4_ENOMEM, "cannot start a process");
    /* The sandboxes must not inherit secrets, and they start faster without libcurl's mappings. */
    error = load_libcurl();
    if (!error)
        error = state_check(c);
    if (!error)
        error = console_open(c, false);
    if (error)
        return error;
    daemon_confine(&(struct daemon_confinement){
        .program = "x400-admin", .filter_calls = conf_bool(&c->conf.top, "seccomp")});
    state_load(c);
    if (!poller_start(c))
        error = console_fail(X4_ENOMEM, "cannot start a thread");
    if (!error)
        error = watch_path(c->state, &watches.state);
    for (size_t i = 0; !error && i < c->conf.listener_count; i++) {
        error = start_server(c, i, &servers[i], urls[i]);
        if (!error && *c->conf.listeners[i].address == '/')
            error = watch_path(c->conf.listeners[i].address, &watches.sockets[i]);
    }
    for (size_t i = 0; !error && i < c->conf.listener_count; i++)
        printf("listening on %s\n", urls[i]);
    has_started = !error;
    if (has_started) {
        daemon_notify_ready();
        error = run_until_stopped(c, &watches);
        daemon_notify_stopping();
    }
    c->stopping = true;
    for (size_t i = 0; i < c->conf.listener_count; i++) {
        http_stop(servers[i]);
        path_watch_free(&watches.sockets[i]);
    }
    path_watch_free(&watches.state);
    poller_stop(&c->poller);
    call_close_idle_connections();
    if (has_started)
        state_save(c);
    return error;
}

static int test(struct console *c)
{
    int error = state_check(c);

    if (!error)
        error = console_open(c, true);
    if (error)
        return error;
    puts("the configuration is valid");
    for (size_t i = 0; i < c->conf.listener_count; i++) {
        const struct daemon_listener listener = listener_of(c, i);

        daemon_test_listener("x400-admin", &listener);
    }
    return X4_OK;
}

static int act(struct console *c, const struct arguments *args, bool only_test)
{
    const bool changes_account = args->first_account || args->password || args->remove_totp;

    if (!changes_account && !only_test)
        return serve(c);
    if (load_libcurl())
        return X4_EIO;
    if (args->first_account)
        return account_make_first(c, args->first_account);
    if (args->password)
        return account_set_password(c, args->password);
    if (args->remove_totp)
        return account_remove_totp(c, args->remove_totp);
    return test(c);
}

static int check_state(const char *directory)
{
    const struct console console = {.state = directory};

    if (access(directory, R_OK | X_OK))
        return console_fail(EXIT_FAILURE, "%s: %s", directory, strerror(errno));
    if (state_verify(&console) || https_check_self_signed(directory))
        return EXIT_FAILURE;
    return EXIT_SUCCESS;
}

/* Counts the mutually exclusive options that were specified. */
static unsigned count_actions(const struct arguments *args, const char *state_to_check,
                              bool is_test)
{
    const char *const values[] = {state_to_check, args->first_account, args->password,
                                  args->remove_totp};
    unsigned count = is_test ? 1 : 0;

    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        if (values[i])
            count++;
    }
    return count;
}

int main(int argc, char **argv)
{
    struct arguments args = {.first_account = NULL};
    const char *state_to_check = NULL;
    struct daemon_command command = {
        .program = "x400-admin",
        .usage = usage,
        .options = {{"first-account", .argument = &args.first_account},
                    {"check-state", .argument = &state_to_check},
                    {"password", .argument = &args.password},
                    {"remove-totp", .argument = &args.remove_totp}},
    };
    struct console console = {.config_file = NULL};
    int error;

    daemon_begin(&command, argc, argv);
    if (count_actions(&args, state_to_check, command.test) > 1)
        daemon_refuse_usage(&command);
    if (state_to_check)
        return check_state(state_to_check);
    setvbuf(stdout, NULL, _IOLBF, 0);
    signal(SIGPIPE, SIG_IGN);
    error = console_configure(&console, command.config);
    if (!error)
        error = act(&console, &args, command.test);
    console_close(&console);
    api_client_stop();
    return daemon_exit_status(error);
}
