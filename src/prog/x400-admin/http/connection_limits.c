/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps clients from using up the HTTP connections of x400-admin. It closes those that are too slow
 * to send their request. If there are too many on which nobody has signed in, it closes one of
 * them. */
#include "prog/x400-admin/http/connection_limits.h"

#include "io/server_socket.h"
#include "os/clock/clock.h"

#include <assert.h>
#include <netinet/tcp.h>

/* libmicrohttpd sees progress only when it can write again. With megabytes waiting in the kernel,
 * a slow download would appear to have stopped.
 *
 * poll() blocks at half of this limit, and that half must exceed the largest segment, as on
 * loopback. libmicrohttpd corks the socket, so the kernel holds a partial segment for 200 ms. */
enum { SEGMENT_MAX = 64 * 1024, UNSENT_MAX = 192 * 1024 };
static_assert(UNSENT_MAX / 2 > SEGMENT_MAX, "downloads would wait for the cork timer");

/* There is one list for all listeners, because they share the threads and descriptors of the
 * process. The oldest connection comes first. */
static struct list clients = {&clients, &clients};
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

/* The connection's own thread notices the end, and closes the socket. */
static void hang_up(struct client *client)
{
    shutdown(client->fd, SHUT_RDWR);
    list_remove(&client->link);
}

static bool exceeds_share(const char *source)
{
    size_t count = 0;

    LIST_FOR(const struct client, client, &clients, link)
        count += !client->signed_in && strcmp(client->source, source) == 0;
    return count > ANONYMOUS_PER_SOURCE;
}

/* A source may exceed its share while there is room, because all clients of an application
 * reconnect at once after a restart. It is then the first to lose a connection. */
static void limit_anonymous(void)
{
    struct client *oldest = NULL;
    size_t count = 0;

    LIST_FOR(struct client, client, &clients, link) {
        if (!client->signed_in && count++ == 0)
            oldest = client;
    }
    if (!oldest || count <= ANONYMOUS_MAX)
        return;
    LIST_FOR(struct client, client, &clients, link) {
        if (!client->signed_in && exceeds_share(client->source)) {
            hang_up(client);
            return;
        }
    }
    hang_up(oldest);
}

void clients_add(struct client *client)
{
    net_keep_alive(client->fd);
    io_socket_set(client->fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, UNSENT_MAX);
    pthread_mutex_lock(&lock);
    list_push_back(&clients, &client->link);
    limit_anonymous();
    pthread_mutex_unlock(&lock);
}

void clients_remove(struct client *client)
{
    pthread_mutex_lock(&lock);
    list_remove(&client->link);
    pthread_mutex_unlock(&lock);
}

void clients_close_slow(int64_t timeout_ms)
{
    pthread_mutex_lock(&lock);
    LIST_FOR_SAFE(struct client, client, &clients, link) {
        const bool is_dead = net_peer_is_dead(&client->watch, client->fd, clock_ms(), NET_DEAD_MS);

        if (is_dead)
            net_discard_on_close(client->fd);
        if (is_dead || client->awaited_since_ms <= clock_ms() - timeout_ms)
            hang_up(client);
    }
    pthread_mutex_unlock(&lock);
}
