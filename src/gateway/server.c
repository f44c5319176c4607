/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a gateway from start to stop. It opens the log, state, settings and listeners, and confines
 * the process. The main thread then handles signals and accepts connections, each of which gets a
 * thread of its own. A further thread renews the settings and certificates, releases idle
 * associations, and deletes expired state. */
#include "gateway/gateway.h"

#include "daemon/daemon.h"
#include "gateway/core/connection.h"
#include "gateway/core/node.h"
#include "gateway/core/observations.h"
#include "gateway/observer.h"
#include "gateway/p1/credentials.h"
#include "gateway/p1/p1.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/expiry_clock.h"
#include "gateway/state/state.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum {
    CONNECTIONS = 100, /* for each listener; further ones wait to be accepted */
    FULL_MS = 50,      /* A listener that has all its connections is tried again after this time. */
    ASSOCIATION_IDLE_MS = 10 * SECOND_MS,
    CANCEL_S = 3,
    STOP_S = 30,
};

struct worker {
    const struct gateway *gateway;
    void (*serve)(const struct gateway *g, int fd); /* NULL if there is no thread to join */
    int fd;
    pthread_t thread;
    atomic_bool busy;
};

struct listener {
    const struct gateway_listener *given;
    int fd;
    struct worker workers[CONNECTIONS];
};

/* One of the program's own threads. */
struct own_thread {
    const struct gateway *gateway;
    void (*run)(const struct gateway *g);
};

struct server {
    struct gateway *gateway;
    struct listener listeners[GATEWAY_LISTENERS + 1]; /* the program's listeners, plus one for P1 */
    size_t count;                                     /* the number of open listeners */
    struct pollfd fds[GATEWAY_LISTENERS + 2]; /* one for each listener, plus one for signals */
    /* the program's threads, plus the housekeeping thread and two observer threads */
    pthread_t threads[GATEWAY_THREADS + 3];
    struct own_thread own[GATEWAY_THREADS];
    size_t thread_count;
    struct observer observer;
    atomic_bool reload;
    _Atomic int admission;
};

/* ---- threads --------------------------------------------------------------------------------- */

static void *work(void *ctx)
{
    struct worker *w = ctx;

    w->serve(w->gateway, w->fd);
    w->busy = false;
    return NULL;
}

static void *run_own(void *ctx)
{
    const struct own_thread *t = ctx;

    t->run(t->gateway);
    return NULL;
}

static void *keep_house(void *ctx)
{
    struct server *s = ctx;
    const struct gateway *g = s->gateway;

    expiry_clock_keep(g);
    while (connection_is_quiet(g->stop, clock_ms() + SECOND_MS)) {
        const bool reload = atomic_exchange(&s->reload, false);

        expiry_clock_keep(g);
        if (g->program->keep_house)
            g->program->keep_house(g);
        credentials_renew(g, reload);
        in_force_renew(g, reload);
        p1_pool_release(g->pool, ASSOCIATION_IDLE_MS);
        state_sweep(g->state);
    }
    return NULL;
}

static bool start_thread(struct server *s, void *(*run)(void *ctx), void *ctx)
{
    assert(s->thread_count < sizeof(s->threads) / sizeof(*s->threads));
    if (pthread_create(&s->threads[s->thread_count], NULL, run, ctx))
        return false;
    s->thread_count++;
    return true;
}

static bool start_threads(struct server *s)
{
    const struct gateway *g = s->gateway;

    if (!start_thread(s, keep_house, s))
        return false;
    if (g->observations) {
        if (!start_thread(s, observer_report_thread, &s->observer))
            return false;
        if (!start_thread(s, observer_check_thread, &s->observer))
            return false;
    }
    for (size_t i = 0; i < GATEWAY_THREADS && g->program->threads[i]; i++) {
        s->own[i] = (struct own_thread){g, g->program->threads[i]};
        if (!start_thread(s, run_own, &s->own[i]))
            return false;
    }
    return true;
}

/* Returns false if the connection cannot be taken now. */
static bool take_connection(const struct gateway *g, struct listener *l)
{
    struct worker *w = l->workers;

    while (w->busy) {
        if (++w == l->workers + CONNECTIONS)
            return false;
    }
    if (w->serve)
        pthread_join(w->thread, NULL);
    *w = (struct worker){g, l->given->serve, connection_accept(l->fd), .busy = true};
    if (w->fd >= 0 && pthread_create(&w->thread, NULL, work, w) == 0)
        return true;
    if (w->fd >= 0)
        close(w->fd);
    *w = (struct worker){.serve = NULL};
    return false;
}

/* Returns the signal that has ended it. */
static int accept_connections(struct server *s)
{
    for (int timeout = -1;;) {
        int signum;

        poll(s->fds, s->count + 1, timeout);
        timeout = -1;
        for (size_t i = 0; i < s->count; i++) {
            const bool full = s->fds[i].revents && !take_connection(s->gateway, &s->listeners[i]);

            s->fds[i] = (struct pollfd){full ? -1 : s->listeners[i].fd, POLLIN};
            timeout = full ? FULL_MS : timeout;
        }
        signum = s->fds[s->count].revents ? daemon_wait_signal(0) : 0;
        if (!signum)
            continue;
        if (signum != SIGHUP)
            return signum;
        log_reopen(s->gateway->log);
        s->reload = true;
    }
}

static bool join_all(struct server *s, int seconds)
{
    const struct timespec until = {.tv_sec = clock_wall_ms() / SECOND_MS + seconds};

    for (struct listener *l = s->listeners; l < s->listeners + s->count; l++) {
        for (struct worker *w = l->workers; w < l->workers + CONNECTIONS; w++) {
            if (w->serve && pthread_timedjoin_np(w->thread, NULL, &until))
                return false;
            w->serve = NULL;
        }
    }
    for (; s->thread_count > 0; s->thread_count--) {
        if (pthread_timedjoin_np(s->threads[s->thread_count - 1], NULL, &until))
            return false;
    }
    return true;
}

/* ---- start and end --------------------------------------------------------------------------- */

static int open_listener(struct server *s, const struct gateway_listener *given, struct why *why)
{
    char name[DAEMON_LISTENER_NAME];
    const int fd = daemon_listen(&given->socket, name);
    int error;

    if (fd >= 0) {
        assert(s->count <= GATEWAY_LISTENERS);
        s->listeners[s->count] = (struct listener){given, fd};
        s->observer.addresses[s->count] = &given->socket.at;
        s->fds[s->count++] = (struct pollfd){fd, POLLIN};
        return X4_OK;
    }
    if (errno == EPERM && *name == '/') {
        error = why_errno(
            why, "cannot apply socket-group (the gateway's user must be a member of the group)");
    } else {
        error = why_errno(why, name);
        why_set(why, error, "cannot listen on %s", why->text);
    }
    if (given->on_failure)
        given->on_failure(s->gateway, why->text);
    return given->on_failure ? X4_OK : error;
}

static void close_listeners(const struct server *s)
{
    for (const struct listener *l = s->listeners; l < s->listeners + s->count; l++) {
        if (*l->given->socket.at.address == '/')
            unlink(l->given->socket.at.address);
        close(l->fd);
    }
}

static int watch_sockets(struct server *s, struct why *why)
{
    for (size_t i = 0; i < s->count; i++) {
        const char *address = s->listeners[i].given->socket.at.address;

        if (*address != '/')
            continue;
        s->observer.sockets[i] = path_watch_start(address);
        if (!s->observer.sockets[i])
            return why_errno(why, address);
    }
    return X4_OK;
}

static int start(struct server *s, struct why *why)
{
    struct gateway *g = s->gateway;

    s->fds[s->count] = (struct pollfd){daemon_signal_fd(), POLLIN};
    g->stop = eventfd(0, EFD_CLOEXEC);
    g->cancel = eventfd(0, EFD_CLOEXEC);
    daemon_confine(&(struct daemon_confinement){.program = g->program->name,
                                                .filter_calls = conf_bool(&g->node, "seccomp"),
                                                .log = g->log});
    if (s->fds[s->count].fd < 0 || g->stop < 0 || g->cancel < 0)
        return why_no_memory(why);
    if (g->program->started)
        g->program->started(g);
    /* x400d rejects commands for a gateway that it last saw stopped. Report to x400d before
     * signalling readiness, so that a command directly after "systemctl start" succeeds. Startup
     * continues even if the report fails. */
    if (g->observations) {
        /* Until now, the program could use its settings to prepare its own state. */
        g->admission = &s->admission;
        observer_begin(&s->observer);
    }
    daemon_notify_ready();
    return X4_OK;
}

static void stop(struct server *s, int error)
{
    const struct gateway *g = s->gateway;

    daemon_notify_stopping();
    eventfd_write(g->stop, 1);
    s->observer.interrupted = true;
    if (!join_all(s, CANCEL_S))
        eventfd_write(g->cancel, 1);
    if (!join_all(s, STOP_S - CANCEL_S)) {
        fprintf(stderr,
                "%s: stopped with transfers in progress; the sending servers will retry them\n",
                g->program->name);
        _exit(error ? EXIT_FAILURE : EXIT_SUCCESS);
    }
    if (g->program->stopped)
        g->program->stopped(g);
    observer_finish(&s->observer);
}

static int open_parts(struct gateway *g, struct why *why)
{
    int error = daemon_open_log(g->program->name, &g->node, &g->log, why->text, sizeof(why->text));

    if (!error)
        error = observations_open(g, why);
    if (!error)
        error = credentials_open(g, false, why);
    if (!error)
        error = state_open(g, why);
    if (!error)
        error = in_force_open(g, why);
    if (!error && !(g->pool = p1_pool_new(g)))
        error = why_no_memory(why);
    if (!error && g->program->open)
        error = g->program->open(g, why);
    return error;
}

int gateway_run(struct gateway *g, const struct gateway_listener *listeners, struct why *why)
{
    const struct gateway_listener p1 = {{node_address(g, "p1-listen"), IO_DUAL_STACK}, p1_respond};
    struct server s = {.gateway = g, .observer = {g}};
    int error = open_parts(g, why);
    bool started;

    for (; !error && listeners->serve; listeners++)
        error = open_listener(&s, listeners, why);
    if (!error)
        error = open_listener(&s, &p1, why);
    if (!error)
        error = watch_sockets(&s, why);
    if (!error)
        error = start(&s, why);
    started = !error;
    if (started && !start_threads(&s))
        error = why_no_memory(why);
    /* SIGCHLD means that the fork server of the sandboxes has ended. A confined process cannot
     * start a new one, so the gateway stops, and leaves the restart to the service manager. */
    if (!error && accept_connections(&s) == SIGCHLD)
        error = why_set(why, X4_EIO, "the process that starts the converters has exited");
    close_listeners(&s);
    if (started)
        stop(&s, error);
    for (size_t i = 0; i < s.count; i++)
        path_watch_free(&s.observer.sockets[i]);
    g->admission = NULL;
    return error;
}
