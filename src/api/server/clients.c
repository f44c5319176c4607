/* SPDX-License-Identifier: Apache-2.0 */
/* Connections of the API. Those who may only look share a part of them, and nobody keeps one
 * without asking for something: so root always gets in. */
#include "api/server/dispatch.h"
#include "api/spec/target.h"
#include "os/clock/clock.h"

#include <stdlib.h>
#include <sys/socket.h>

struct client {
    struct list link;
    int fd;
    bool viewer;
    bool is_surplus; /* It came when all connections were taken, and only gets a refusal. */
    bool target_too_long;
    bool asks;         /* a request is worked on */
    int64_t silent_ms; /* since when none is */
};

/* MHD notices the end, and closes. */
static void hang_up(const struct client *client)
{
    shutdown(client->fd, SHUT_RDWR);
}

/* A surplus client stays connected until its request can be refused. To keep the queue of the
 * listener moving, the oldest ones are closed without an answer if there are many. */
static void limit_surplus(struct admin *admin)
{
    size_t count = 0;

    LIST_FOR(const struct client, client, &admin->clients, link)
        count += client->is_surplus;
    LIST_FOR(const struct client, client, &admin->clients, link) {
        if (client->is_surplus && count-- > ADMIN_REFUSED)
            hang_up(client);
    }
}

static void arrived(struct admin *admin, struct MHD_Connection *connection, void **context)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    struct client *client = calloc(1, sizeof(*client));

    *context = client;
    if (!client)
        return;
    client->fd = info->connect_fd;
    client->viewer = admin_peer_is_viewer(admin, connection);
    client->silent_ms = clock_ms();
    list_push_back(&admin->clients, &client->link);
    client->is_surplus = admin->connected == ADMIN_CONNECTIONS ||
                         (client->viewer && admin->viewers == ADMIN_VIEWERS);
    if (client->is_surplus) {
        limit_surplus(admin);
        return;
    }
    admin->connected++;
    admin->viewers += client->viewer;
}

static void left(struct admin *admin, struct client *client)
{
    if (!client)
        return;
    if (!client->is_surplus) {
        admin->connected--;
        admin->viewers -= client->viewer;
    }
    list_remove(&client->link);
    free(client);
}

void admin_client_changed(void *ctx, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode what)
{
    if (what == MHD_CONNECTION_NOTIFY_STARTED)
        arrived(ctx, connection, context);
    else
        left(ctx, *context);
}

/* NULL: there was no memory for it. */
static struct client *client_of(struct MHD_Connection *connection)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);

    return info ? info->socket_context : NULL;
}

void *admin_client_names_target(void *ctx, const char *target, struct MHD_Connection *connection)
{
    struct client *client = client_of(connection);

    (void)ctx;
    if (!client)
        return NULL;
    client->target_too_long = target && !api_target_fits(target, ADMIN_TARGET_MAX);
    if (client->target_too_long)
        api_target_drop_query(target);
    return NULL;
}

bool admin_client_target_is_too_long(struct MHD_Connection *connection)
{
    const struct client *client = client_of(connection);

    return client && client->target_too_long;
}

bool admin_client_refuse_surplus(struct admin_reply *reply)
{
    const struct client *client = client_of(reply->connection);
    bool is_viewer_limit;

    if (!client || !client->is_surplus)
        return false;
    is_viewer_limit = client->viewer && reply->admin->connected < ADMIN_CONNECTIONS;
    admin_reply_error(reply, X4_EBUSY,
                      "all %d control connections of x400d%s are in use; try again, or stop "
                      "clients that keep theirs open, such as x400ctl events --follow",
                      is_viewer_limit ? ADMIN_VIEWERS : ADMIN_CONNECTIONS,
                      is_viewer_limit ? " for read-only users" : "");
    if (reply->response)
        MHD_add_response_header(reply->response, MHD_HTTP_HEADER_CONNECTION, "close");
    return true;
}

void admin_client_asks(struct MHD_Connection *connection, bool asks)
{
    struct client *client = client_of(connection);

    if (!client)
        return;
    client->asks = asks;
    client->silent_ms = clock_ms();
}

static int64_t patience_ends(const struct client *client)
{
    return client->asks ? INT64_MAX : client->silent_ms + ADMIN_SILENT_MS;
}

void admin_clients_check(struct admin *admin)
{
    int64_t now = clock_ms();

    LIST_FOR(struct client, client, &admin->clients, link) {
        if (patience_ends(client) > now)
            continue;
        hang_up(client);
        client->silent_ms = now; /* once is enough */
    }
}

int64_t admin_clients_next_ms(const struct admin *admin)
{
    int64_t least = INT64_MAX;

    LIST_FOR(struct client, client, &admin->clients, link) {
        if (patience_ends(client) < least)
            least = patience_ends(client);
    }
    return least;
}
