/* SPDX-License-Identifier: Apache-2.0 */
/* The server: socket, life, loop. */
#include "api/server/admin.h"

#include "api/server/dispatch.h"
#include "api/server/forwarded.h"
#include "base/error.h"
#include "io/server_socket.h"
#include "os/clock/clock.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum { BACKLOG = 16, CONNECTION_MEMORY = 64 * 1024 };

static int fail_at_path(const char *path, int cause, char *text, size_t size)
{
    snprintf(text, size, "%s: %s", path,
             cause == ENAMETOOLONG ? "the socket path is too long" : strerror(cause));
    return x4_error_of_errno(cause);
}

/* Removes a socket that a crash has left behind, and says what else is in the way. */
static int clear_path(const char *path, char *text, size_t size)
{
    const int found = io_remove_stale_unix(path);

    if (found == 0) {
        snprintf(text, size, "%s: another process is listening on this socket", path);
        return X4_EBUSY;
    }
    if (found == ENOTSOCK) {
        snprintf(text, size, "%s: exists and is not a socket; remove it, or choose another path",
                 path);
        return X4_ECONFIG;
    }
    return X4_OK;
}

int admin_check_socket(const char *path, bool directory_exists, char *text, size_t size)
{
    const int result = clear_path(path, text, size);
    int cause = EADDRINUSE; /* of a socket that we may not remove */
    char copy[PATH_MAX];

    if (result)
        return result;
    snprintf(copy, sizeof(copy), "%s", path);
    if (access(path, F_OK))
        cause = access(dirname(copy), W_OK | X_OK) ? errno : 0;
    if (!cause || (cause == ENOENT && !directory_exists))
        return X4_OK;
    return fail_at_path(path, cause, text, size);
}

static struct MHD_Daemon *start_http(struct admin *admin, int fd)
{
    return MHD_start_daemon(
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL, admin_handle, admin,
        MHD_OPTION_LISTEN_SOCKET, fd, MHD_OPTION_CONNECTION_LIMIT,
        (unsigned)(ADMIN_CONNECTIONS + ADMIN_TURNED_AWAY), MHD_OPTION_CONNECTION_TIMEOUT,
        (unsigned)ADMIN_IDLE_S, MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_MEMORY,
        MHD_OPTION_NOTIFY_COMPLETED, admin_completed, admin, MHD_OPTION_NOTIFY_CONNECTION,
        admin_client_changed, admin, MHD_OPTION_URI_LOG_CALLBACK, admin_client_names_target, admin,
        MHD_OPTION_END);
}

/* One descriptor to poll, over MHD's and ours. */
static bool join_descriptors(struct admin *admin)
{
    struct epoll_event event = {.events = EPOLLIN};
    int http = MHD_get_daemon_info(admin->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;

    admin->epoll = epoll_create1(EPOLL_CLOEXEC);
    return admin->wake >= 0 && admin->epoll >= 0 &&
           epoll_ctl(admin->epoll, EPOLL_CTL_ADD, admin->wake, &event) == 0 &&
           epoll_ctl(admin->epoll, EPOLL_CTL_ADD, http, &event) == 0;
}

static int start_serving(struct admin *admin, char *text, size_t size)
{
    const struct admin_params *params = &admin->params;
    const int error = clear_path(params->socket, text, size);
    const int fd =
        error ? -1 : io_listen_unix(params->socket, params->mode & 0777, params->group, BACKLOG);

    if (fd < 0)
        return error ? error : fail_at_path(params->socket, errno, text, size);
    admin->daemon = start_http(admin, fd);
    if (!admin->daemon) {
        close(fd);
        unlink(params->socket);
    }
    if (admin->daemon && join_descriptors(admin))
        return X4_OK;
    snprintf(text, size, "%s: cannot start the HTTP server", params->socket);
    return X4_EIO;
}

static void release(struct admin *admin)
{
    background_free(&admin->background);
    if (admin->daemon) {
        MHD_stop_daemon(admin->daemon);
        unlink(admin->socket);
    }
    if (admin->wake >= 0)
        close(admin->wake);
    if (admin->epoll >= 0)
        close(admin->epoll);
    free(admin->socket);
    free(admin);
}

int admin_new(const struct admin_params *params, struct admin **out, char *text, size_t size)
{
    struct admin *admin = calloc(1, sizeof(*admin));
    int result = X4_ENOMEM;

    *out = NULL;
    snprintf(text, size, "out of memory");
    if (!admin)
        return X4_ENOMEM;
    admin->params = *params;
    admin->token_epoch = clock_wall_ms();
    admin->wake = -1;
    admin->epoll = -1;
    list_init(&admin->waiting);
    list_init(&admin->stalled);
    list_init(&admin->local_requests);
    list_init(&admin->followers);
    list_init(&admin->clients);
    admin->socket = strdup(params->socket);
    admin->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    admin->background = background_new(admin_wake, admin, params->threaded);
    if (admin->socket && admin->background)
        result = start_serving(admin, text, size);
    if (result != X4_OK) {
        release(admin);
        return result;
    }
    text[0] = '\0';
    admin_wake(admin); /* Start the periodic work even if no client ever connects. */
    *out = admin;
    return X4_OK;
}

void admin_free(struct admin **admin)
{
    struct admin *a = *admin;

    *admin = NULL;
    if (!a)
        return;
    a->stopping = true;
    admin_run_waiting(a);
    admin_retry_uploads(a, true);
    admin_follow_run(a, true);
    background_free(&a->background);
    while (!list_empty(&a->local_requests))
        admin_local_run(a);
    MHD_run(a->daemon);
    release(a);
}

int admin_poll_fd(const struct admin *admin)
{
    return admin->epoll;
}

/* Milliseconds from now until then, at most least. */
static int64_t sooner(int64_t least, int64_t then)
{
    int64_t wait = then - clock_ms();

    if (wait < 0)
        wait = 0;
    return wait < least ? wait : least;
}

int admin_timeout_ms(const struct admin *admin)
{
    MHD_UNSIGNED_LONG_LONG wait;
    int64_t least = admin_waiting_ms(admin);

    if (MHD_get_timeout(admin->daemon, &wait) == MHD_YES && wait < (uint64_t)least)
        least = wait < INT32_MAX ? (int64_t)wait : INT32_MAX;
    if (!list_empty(&admin->clients))
        least = sooner(least, admin_clients_next_ms(admin));
    if (!list_empty(&admin->followers))
        least = sooner(least, admin->next_poll_ms);
    if (!list_empty(&admin->stalled))
        least = sooner(least, admin->next_retry_ms);
    if (admin->params.backend->due_request)
        least = sooner(least, admin->next_due_request_ms);
    if (!list_empty(&admin->local_requests))
        least = 0;
    return least == INT64_MAX ? -1 : (int)least;
}

/* A request that has failed remains due, so the next check repeats it. */
static void ignore_response(void *ctx, unsigned status, struct slice json)
{
    (void)ctx;
    (void)status;
    (void)json;
}

static void perform_due_request(struct admin *admin)
{
    enum { INTERVAL_MS = 5000 };
    json_t *request;

    if (!admin->params.backend->due_request || clock_ms() < admin->next_due_request_ms)
        return;
    admin->next_due_request_ms = clock_ms() + INTERVAL_MS;
    request = admin->params.backend->due_request(admin->params.backend_ctx);
    if (request)
        admin_perform(admin, request, ignore_response, NULL);
    json_decref(request);
}

void admin_run(struct admin *admin)
{
    eventfd_t count;

    (void)eventfd_read(admin->wake, &count);
    background_dispatch(admin->background);
    admin_clients_check(admin);
    admin_follow_run(admin, false);
    admin_retry_uploads(admin, false);
    perform_due_request(admin);
    admin_local_run(admin);
    MHD_run(admin->daemon);
    admin_run_waiting(admin);
}

void admin_events_changed(struct admin *admin)
{
    admin_follow_run(admin, true);
}
