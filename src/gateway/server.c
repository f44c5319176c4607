/* SPDX-License-Identifier: Apache-2.0 */
#include "gateway/server.h"

#include "base/units.h"
#include "clock/clock.h"
#include "daemon/daemon.h"
#include "daemon/listener.h"
#include "gateway/connection.h"
#include "gateway/in_force.h"
#include "gateway/p1_pool.h"
#include "gateway/state.h"
#include "prog/x400gw/converter/pool.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum {
    CONNECTIONS = 100, /* of each listener; further ones wait to be accepted */
    FULL_MS = 50,
    ASSOCIATION_IDLE_MS = 10 * SECOND_MS,
    CONVERTER_IDLE_MS = 2 * SECOND_MS,
    STOP_S = 30,
};
enum { LMTP, POLICY, P1, LISTENERS };

static void (*const SERVERS[LISTENERS])(const struct gateway *g, int fd) = {
    [LMTP] = serve_lmtp, [POLICY] = serve_policy, [P1] = serve_p1};

struct worker {
    const struct gateway *gateway;
    void (*serve)(const struct gateway *g, int fd); /* NULL: there is no thread to join */
    int fd;
    pthread_t thread;
    atomic_bool busy;
};

struct server {
    struct gateway *gateway;
    struct conf_listener places[LISTENERS]; /* an empty address: there is no such listener */
    int listeners[LISTENERS];
    int signals;
    struct worker workers[LISTENERS][CONNECTIONS];
    pthread_t keeper;
    atomic_bool reload;
};

/* ---- threads --------------------------------------------------------------------------------- */

static void *work(void *ctx)
{
    struct worker *w = ctx;

    w->serve(w->gateway, w->fd);
    w->busy = false;
    return NULL;
}

static void *keep_house(void *ctx)
{
    struct server *s = ctx;
    const struct gateway *g = s->gateway;

    while (connection_is_quiet(g->stop, clock_ms() + SECOND_MS)) {
        converter_pool_release(g->converters, CONVERTER_IDLE_MS);
        in_force_renew(g, atomic_exchange(&s->reload, false));
        p1_pool_release(g->pool, ASSOCIATION_IDLE_MS);
        state_sweep(g->state);
    }
    return NULL;
}

/* False: not now. */
static bool take_connection(struct server *s, size_t listener)
{
    struct worker *w = s->workers[listener];

    while (w->busy) {
        if (++w == s->workers[listener] + CONNECTIONS)
            return false;
    }
    if (w->serve)
        pthread_join(w->thread, NULL);
    *w = (struct worker){s->gateway, SERVERS[listener], wire_accept(s->listeners[listener]),
                         .busy = true};
    if (w->fd >= 0 && pthread_create(&w->thread, NULL, work, w) == 0)
        return true;
    if (w->fd >= 0)
        close(w->fd);
    *w = (struct worker){.serve = NULL};
    return false;
}

/* Returns the signal that ends it. */
static int accept_connections(struct server *s)
{
    bool full[LISTENERS] = {false};

    for (;;) {
        struct pollfd fds[LISTENERS + 1] = {[LISTENERS] = {s->signals, POLLIN}};
        int signum;

        for (size_t i = 0; i < LISTENERS; i++)
            fds[i] = (struct pollfd){full[i] ? -1 : s->listeners[i], POLLIN};
        poll(fds, LISTENERS + 1, full[LMTP] || full[POLICY] || full[P1] ? FULL_MS : -1);
        for (size_t i = 0; i < LISTENERS; i++)
            full[i] = fds[i].revents && !take_connection(s, i);
        signum = fds[LISTENERS].revents ? daemon_wait_signal(0) : 0;
        if (!signum)
            continue;
        if (signum != SIGHUP)
            return signum;
        gateway_reopen_log(s->gateway);
        s->reload = true;
    }
}

static bool join_all(struct server *s)
{
    const struct timespec until = {.tv_sec = clock_wall_ms() / SECOND_MS + STOP_S};

    for (size_t i = 0; i < LISTENERS; i++) {
        for (const struct worker *w = s->workers[i]; w < s->workers[i] + CONNECTIONS; w++) {
            if (w->serve && pthread_timedjoin_np(w->thread, NULL, &until))
                return false;
        }
    }
    return pthread_timedjoin_np(s->keeper, NULL, &until) == 0;
}

/* ---- start and end --------------------------------------------------------------------------- */

static int open_listener(struct server *s, size_t i, struct why *why)
{
    const struct conf_object *keys = &s->gateway->node.keys;
    const struct daemon_listener listener = {
        .at = s->places[i],
        .tcp_flags = IO_DUAL_STACK,
        .mode = (mode_t)strtoul(conf_str(keys, "socket-mode"), NULL, 8),
        .group = conf_str(keys, "socket-group"),
    };
    char name[DAEMON_LISTENER_NAME];
    int error;

    s->listeners[i] = daemon_listen(&listener, name);
    if (s->listeners[i] >= 0)
        return X4_OK;
    if (errno == EPERM && *name == '/')
        return why_errno(why, "socket-group, of which the gateway's user must be a member");
    error = why_errno(why, name);
    return why_set(why, error, "cannot listen on %s", why->text);
}

static bool fits(int len)
{
    return len > 0 && (size_t)len < sizeof((struct conf_listener){.port = 0}.address);
}

/* An smtpd in a chroot sees only Postfix's queue directory, so x400gw-postfix makes x400gw there,
 * beside public, where we send mail to. False: there is no such directory, and nobody will ask. */
static bool find_policy_place(const struct conf_gateway_node *node, struct conf_listener *out)
{
    const char *given = conf_str(&node->keys, "policy"), *smtp = node->smtp.address;
    const char *name = strrchr(smtp, '/');
    const int queue = name ? (int)(name - smtp) - (int)strlen("/public") : 0;
    char directory[sizeof(out->address)];

    if (given)
        return fits(snprintf(out->address, sizeof(out->address), "%s", given));
    return queue > 0 && strncmp(smtp + queue, "/public/", strlen("/public/")) == 0 &&
           fits(snprintf(directory, sizeof(directory), "%.*s/x400gw", queue, smtp)) &&
           access(directory, F_OK) == 0 &&
           fits(snprintf(out->address, sizeof(out->address), "%s/policy", directory));
}

static int open_listeners(struct server *s, struct why *why)
{
    const struct conf_gateway_node *node = &s->gateway->node;
    int error;

    s->places[LMTP] = node->lmtp;
    s->places[P1] = node->p1;
    error = open_listener(s, LMTP, why);
    if (!error)
        error = open_listener(s, P1, why);
    /* Without this one, mail from within and to the Internet still goes on. */
    if (!error && find_policy_place(node, &s->places[POLICY]) && open_listener(s, POLICY, why))
        GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_NO_POLICY, EV_STR("detail", why->text));
    return error;
}

static void close_listeners(const struct server *s)
{
    for (size_t i = 0; i < LISTENERS; i++) {
        if (s->listeners[i] < 0)
            continue;
        if (*s->places[i].address == '/')
            unlink(s->places[i].address);
        close(s->listeners[i]);
    }
}

static int start(struct server *s, struct why *why)
{
    struct gateway *g = s->gateway;
    const int error = open_listeners(s, why);

    if (error)
        return error;
    s->signals = daemon_signal_fd();
    g->stop = eventfd(0, EFD_CLOEXEC);
    daemon_confine(&(struct daemon_confinement){
        .program = "x400gw", .filter_calls = conf_bool(&g->node.keys, "seccomp"), .log = g->log});
    if (s->signals < 0 || g->stop < 0 || pthread_create(&s->keeper, NULL, keep_house, s))
        return why_no_memory(why);
    GATEWAY_EVENT(g, EVENT_GATEWAY_STARTED, EV_STR("version", X400D_VERSION),
                  EV_STR("lmtp", conf_str(&g->node.keys, "lmtp")),
                  EV_STR("local", conf_str(&g->node.keys, "p1-listen")));
    daemon_notify_ready();
    return X4_OK;
}

int serve(struct gateway *g, struct why *why)
{
    struct server s = {.gateway = g, .listeners = {-1, -1, -1}};
    int error = start(&s, why);
    const bool started = !error;

    /* A confined process cannot start another one: that is left to the service manager. */
    if (started && accept_connections(&s) == SIGCHLD)
        error = why_set(why, X4_EIO, "the process that makes the converters has ended");
    close_listeners(&s);
    if (!started)
        return error;
    daemon_notify_stopping();
    eventfd_write(g->stop, 1);
    if (!join_all(&s)) {
        fputs("x400gw: stopped with messages under way; their senders will repeat them\n", stderr);
        _exit(error ? EXIT_FAILURE : EXIT_SUCCESS);
    }
    GATEWAY_EVENT(g, EVENT_GATEWAY_STOPPED, EV_STR("version", X400D_VERSION));
    return error;
}
