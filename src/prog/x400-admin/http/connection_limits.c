/* SPDX-License-Identifier: Apache-2.0 */
/* Closes HTTP connections that are too slow, and the oldest anonymous one when there are too many
 * from one address or in all. */
#include "prog/x400-admin/http/connection_limits.h"

#include <pthread.h>
#include <stdlib.h>

struct clients {
    pthread_mutex_t lock;
    int64_t patience_ms;
    struct list all; /* oldest first */
};

struct clients *clients_new(int64_t patience_ms)
{
    struct clients *c = malloc(sizeof(*c));

    if (!c)
        return NULL;
    *c = (struct clients){PTHREAD_MUTEX_INITIALIZER, patience_ms};
    list_init(&c->all);
    return c;
}

void clients_free(struct clients **clients)
{
    free(*clients);
    *clients = NULL;
}

/* The connection's own thread notices the end, and closes the socket. */
static void hang_up(struct client *client)
{
    shutdown(client->fd, SHUT_RDWR);
    list_remove(&client->link);
}

/* If source is NULL, the connections of all sources count. */
static void limit_anonymous(struct clients *c, const char *source, size_t max)
{
    struct client *oldest = NULL;
    size_t count = 0;

    LIST_EACH(it, &c->all)
    {
        struct client *client = LIST_ITEM(it, struct client, link);

        if (client->signed_in || (source && strcmp(client->source, source) != 0))
            continue;
        if (count++ == 0)
            oldest = client;
    }
    if (oldest && count > max)
        hang_up(oldest);
}

void clients_add(struct clients *c, struct client *client)
{
    pthread_mutex_lock(&c->lock);
    list_push_back(&c->all, &client->link);
    limit_anonymous(c, client->source, ANONYMOUS_PER_SOURCE);
    limit_anonymous(c, NULL, ANONYMOUS_MAX);
    pthread_mutex_unlock(&c->lock);
}

void clients_remove(struct clients *c, struct client *client)
{
    pthread_mutex_lock(&c->lock);
    list_remove(&client->link);
    pthread_mutex_unlock(&c->lock);
}

void clients_close_slow(struct clients *c, int64_t now_ms)
{
    pthread_mutex_lock(&c->lock);
    LIST_EACH_SAFE(it, &c->all)
    {
        struct client *client = LIST_ITEM(it, struct client, link);

        if (client->awaited_since_ms <= now_ms - c->patience_ms)
            hang_up(client);
    }
    pthread_mutex_unlock(&c->lock);
}
