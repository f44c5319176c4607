/* SPDX-License-Identifier: Apache-2.0 */
/* x400-admin: serves the Administrator's page, and asks x400d on behalf of those who sign in. */
#include "base/error.h"
#include "ber/strict.h"
#include "confine/confine.h"
#include "confine/sandbox.h"
#include "io/vacant.h"
#include "prog/x400-admin/audit.h"
#include "prog/x400-admin/clients.h"
#include "prog/x400-admin/first_account.h"
#include "prog/x400-admin/listen.h"
#include "prog/x400-admin/roster.h"
#include "prog/x400-admin/state.h"
#include "prog/x400-admin/task.h"
#include "prog/x400-admin/tls.h"
#include "prog/x400-admin/watch.h"
#include "terminal/terminal.h"

#include <curl/curl.h>
#include <getopt.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { EXIT_OK = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_CONFIG = 78 /* EX_CONFIG */ };
enum { SAVE_EVERY_S = 60, OPEN_FILES = 16384 };

static const char usage[] =
    "usage: x400-admin [-c FILE] [-t | --first-account NAME | --password NAME]\n"
    "       x400-admin [-c FILE] --remove-totp NAME\n"
    "       x400-admin --help | --version\n"
    "\n"
    "The web console of x400d.\n"
    "\n"
    "  -c, --config FILE         see x400-admin.conf(5); default " DEFAULT_CONFIG "\n"
    "  -t, --test                check the configuration, and exit\n"
    "      --first-account NAME  make the first administrator, and exit\n"
    "      --password NAME       set the password of an account, and exit\n"
    "      --remove-totp NAME    remove the second factor of an account, and exit\n"
    "  -h, --help                this text\n"
    "  -V, --version             the version\n"
    "\n"
    "x400-admin stays in the foreground. SIGTERM stops it, SIGHUP reopens the log files.\n"
    "Exit status: 0 success, 1 failure, 2 wrong usage, 78 wrong configuration.\n";

static const struct sandbox_params sandboxes = {
    .serve = task_serve,
    .at_once = 3,
    .cpu_s = 3,
    .life_s = 600, /* it lives while x400d takes the copies of a new message */
    .silence_s = 30,
    .memory = 160 << 20, /* joining segments and forwarding copy a content several times */
};

struct arguments {
    const char *config, *first_account, *password, *remove_totp;
    bool test;
};

/* -1: go on; else the exit status. */
static int parse(int argc, char **argv, struct arguments *out)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'},
        {"test", no_argument, NULL, 't'},
        {"first-account", required_argument, NULL, 'f'},
        {"password", required_argument, NULL, 'p'},
        {"remove-totp", required_argument, NULL, 'r'},
        {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'},
        {NULL, 0, NULL, 0},
    };
    int c;

    while ((c = getopt_long(argc, argv, "c:thV", options, NULL)) != -1) {
        switch (c) {
        case 'c': out->config = optarg; break;
        case 't': out->test = true; break;
        case 'f': out->first_account = optarg; break;
        case 'p': out->password = optarg; break;
        case 'r': out->remove_totp = optarg; break;
        case 'h': fputs(usage, stdout); return EXIT_OK;
        case 'V': puts("x400-admin " X400D_VERSION); return EXIT_OK;
        default: fputs(usage, stderr); return EXIT_USAGE;
        }
    }
    if (optind < argc ||
        out->test + !!out->first_account + !!out->password + !!out->remove_totp > 1) {
        fputs(usage, stderr);
        return EXIT_USAGE;
    }
    return -1;
}

/* Before any thread starts, so that only this one gets them. */
static void block_signals(sigset_t *signals)
{
    sigemptyset(signals);
    sigaddset(signals, SIGTERM);
    sigaddset(signals, SIGINT);
    sigaddset(signals, SIGHUP);
    pthread_sigmask(SIG_BLOCK, signals, NULL);
}

static void confine(const struct console *c)
{
    char why[256] = "switched off";

    confine_files(OPEN_FILES);
    confine_memory(false);
    if (geteuid() == 0)
        fputs("warning: x400-admin runs as root; see SECURITY in x400-admin(8)\n", stderr);
    if (!conf_bool(&c->conf.top, "seccomp") || confine_calls("x400-admin", why, sizeof(why)))
        fprintf(stderr, "warning: system calls are not filtered: %s\n", why);
}

static void tend_until_stopped(struct console *c, const sigset_t *signals)
{
    for (unsigned second = 1;; second++) {
        const int got = sigtimedwait(signals, NULL, &(struct timespec){.tv_sec = 1});

        if (got == SIGTERM || got == SIGINT)
            return;
        if (got == SIGHUP)
            audit_reopen(c->audit);
        clients_close_slow(c->clients, clock_ms());
        roster_sweep(c);
        if (c->tls)
            tls_check(c);
        if (second % SAVE_EVERY_S == 0)
            state_save(c);
    }
}

static int serve(struct console *c)
{
    struct MHD_Daemon *servers[CONF_LISTENERS] = {NULL};
    char urls[CONF_LISTENERS][LISTEN_URL];
    sigset_t signals;
    int error;

    if (ber_strict)
        sandbox_keep_stderr();
    if (!sandbox_start(&sandboxes))
        return console_fail(X4_ENOMEM, "cannot start a process");
    block_signals(&signals);
    error = state_check(c); /* after the sandbox has parted, which must not have seen the secrets */
    if (!error)
        error = console_open(c, false);
    if (error)
        return error;
    confine(c);
    state_load(c);
    if (!watch_start(c))
        error = console_fail(X4_ENOMEM, "cannot start a thread");
    for (size_t i = 0; !error && i < c->conf.listener_count; i++) {
        servers[i] = listen_on(c, &c->conf.listeners[i], urls[i]);
        error = servers[i] ? X4_OK : X4_ENET;
    }
    for (size_t i = 0; !error && i < c->conf.listener_count; i++)
        printf("listening on %s\n", urls[i]);
    if (!error)
        tend_until_stopped(c, &signals);
    c->stopping = true;
    for (size_t i = 0; i < c->conf.listener_count; i++)
        http_stop(servers[i]);
    watch_stop(&c->watch);
    if (!error)
        state_save(c);
    return error;
}

static int run(struct console *c, const struct arguments *args)
{
    int error = console_configure(c, args->config);

    if (error)
        return error;
    if (args->first_account)
        return first_account_make(c, args->first_account);
    if (args->password)
        return first_account_set_password(c, args->password);
    if (args->remove_totp)
        return first_account_remove_totp(c, args->remove_totp);
    if (!args->test)
        return serve(c);
    error = state_check(c);
    if (!error)
        error = console_open(c, true);
    if (error)
        return error;
    puts("the configuration is valid");
    for (size_t i = 0; i < c->conf.listener_count; i++)
        io_tell_unless_vacant("x400-admin", c->conf.listeners[i].address, c->conf.listeners[i].port,
                              true);
    return X4_OK;
}

int main(int argc, char **argv)
{
    struct arguments args = {.config = NULL};
    struct console console = {.config_file = NULL};
    int status, error;

    terminal_guard();
    status = parse(argc, argv, &args);
    if (status >= 0)
        return status;
    confine_standard_files();
    setvbuf(stdout, NULL, _IOLBF, 0);
    signal(SIGPIPE, SIG_IGN);
    mallopt(M_ARENA_MAX, 2); /* the threads are many, and mostly wait */
    if (curl_global_init(CURL_GLOBAL_DEFAULT))
        return console_fail(EXIT_FAILED, "libcurl cannot start");
    error = run(&console, &args);
    console_close(&console);
    curl_global_cleanup();
    if (error == X4_ECONFIG)
        return EXIT_CONFIG;
    return error ? EXIT_FAILED : EXIT_OK;
}
