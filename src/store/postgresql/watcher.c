/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that looks, listens, tells the news, and has the health checked. News go in
 * transactions of their own, because the server lets commits with a NOTIFY through one by one. */
#include "base/throttle.h"
#include "clock/clock.h"
#include "store/postgresql/read/read.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    RETRY_MS = 200,
    HEALTH_MS = 1000,
    IDLE_READER_MS = 1000,
    /* A notification wakes a server process for each node, whatever it holds. So after a burst of
     * them, news are gathered for a moment; those of a lone message never wait. */
    BURST = 16,
    GATHER_MS = 10,
    PAYLOAD_MAX = 7900,
    ONE_NOTIFICATION_MAX = 64, /* of its text */
    POLL_OCTETS_MAX = 256 * 1024 * 1024,
};

static const struct store_notification missed = {.kind = STORE_NOTIFY_MISSED};

/* ---- news ------------------------------------------------------------------------------------ */

/* What does not fit leaves the list's error, which notifications_of() finds. */
static void put_notifications(struct engine_pg *e, struct buf *list, const void *notification,
                              size_t octets)
{
    pthread_mutex_lock(&e->exchange.lock);
    buf_append(list, notification, octets);
    pthread_mutex_unlock(&e->exchange.lock);
}

static struct buf take_notifications(struct engine_pg *e, struct buf *list)
{
    struct buf taken;

    pthread_mutex_lock(&e->exchange.lock);
    taken = *list;
    buf_init(list, PG_NOTIFICATIONS_MAX);
    pthread_mutex_unlock(&e->exchange.lock);
    return taken;
}

static const struct store_notification *notifications_of(const struct buf *list, size_t *count)
{
    *count = list->error ? 1 : list->len / sizeof(struct store_notification);
    return list->error ? &missed : (const void *)list->p;
}

void pg_notify(struct engine_pg *e, const struct buf *notification)
{
    size_t count;
    const struct store_notification *first = notifications_of(notification, &count);

    if (count == 0)
        return;
    put_notifications(e, &e->exchange.to_send, first, count * sizeof(*first));
    pg_wake_thread(&e->watcher);
}

/* A payload is hexadecimal numbers: the teller's epoch, then kind, id and about of each.
 * False: there were none. */
static bool send_notifications(struct engine_pg *e)
{
    static const struct pg_statement notify = {"b", "SELECT pg_notify(" PG_SITE
                                                    ", encode($1, 'escape'))"};
    struct buf list = take_notifications(e, &e->exchange.to_send);
    size_t count;
    const struct store_notification *notification = notifications_of(&list, &count);

    for (size_t i = 0; i < count;) {
        char text[PAYLOAD_MAX];
        int len = snprintf(text, sizeof(text), "%" PRIx64, (uint64_t)e->base.epoch);

        for (; i < count && len < PAYLOAD_MAX - ONE_NOTIFICATION_MAX; i++)
            len += snprintf(text + len, ONE_NOTIFICATION_MAX, " %x %" PRIx64 " %" PRIx64,
                            (unsigned)notification[i].kind, (uint64_t)notification[i].id,
                            (uint64_t)notification[i].about);
        pg_send(&e->watcher.conn, &notify, PG_VALUES({.b = slice_str(text)}));
    }
    if (count && pg_commit(&e->watcher.conn, NULL))
        put_notifications(e, &e->exchange.to_send, notification, count * sizeof(*notification));
    buf_free(&list);
    return count > 0;
}

/* Returns how long the thread may sleep. */
static int send_notifications_if_due(struct engine_pg *e, int64_t *next_ms)
{
    const int64_t now = clock_ms();

    if (now < *next_ms)
        return (int)(*next_ms - now);
    if (send_notifications(e))
        *next_ms = throttle_count(*next_ms, now, GATHER_MS, BURST);
    return RETRY_MS;
}

static bool take_number(char **text, int64_t *out)
{
    const char *before = *text;

    *out = (int64_t)strtoull(before, text, 16);
    return *text != before;
}

/* Kinds that only a later version knows are skipped. */
static void parse_payload(struct engine_pg *e, char *text)
{
    struct store_notification notification = {.id = 0};
    int64_t teller, kind;

    if (!take_number(&text, &teller) || teller == e->base.epoch)
        return;
    while (take_number(&text, &kind) && take_number(&text, &notification.id) &&
           take_number(&text, &notification.about)) {
        if (kind < 0 || kind >= STORE_NOTIFY_KINDS)
            continue;
        notification.kind = (enum store_notification_kind)kind;
        put_notifications(e, &e->exchange.notified, &notification, sizeof(notification));
    }
    pg_wake_caller(e);
}

static void receive_notifications(struct engine_pg *e)
{
    PGnotify *notify;

    while ((notify = PQnotifies(e->watcher.conn.pq)) != NULL) {
        parse_payload(e, notify->extra);
        PQfreemem(notify);
    }
}

/* ---- the thread ------------------------------------------------------------------------------ */

int pg_listen(struct engine_pg *e)
{
    struct pg_connection *conn = &e->watcher.conn;
    char listen[sizeof(e->site) + 16];

    if (pg_connect(conn))
        return X4_ELOST;
    snprintf(listen, sizeof(listen), "LISTEN \"%s\"", e->site);
    pg_send_once(conn, "SET synchronous_commit = off");
    pg_send_once(conn, listen);
    if (pg_commit(conn, NULL))
        pg_close(conn);
    return conn->pq ? X4_OK : X4_ELOST;
}

static void listen_again(struct engine_pg *e)
{
    if (pg_listen(e))
        return;
    put_notifications(e, &e->exchange.notified, &missed, sizeof(missed));
    pg_wake_caller(e);
}

/* A node without a row has been taken for dead, which its writer will find. */
static bool lacks_heartbeat(const struct engine_pg *e, const PGresult *rows, int64_t heartbeat)
{
    struct store_poll seen;
    struct arena arena;
    bool lacks = false;

    arena_init(&arena, POLL_OCTETS_MAX);
    if (pg_poll_of(rows, &arena, &seen) == X4_OK) {
        for (size_t i = 0; i < seen.node_count; i++)
            lacks |= seen.nodes[i].epoch == e->base.epoch && seen.nodes[i].heartbeat < heartbeat;
    }
    arena_free(&arena);
    return lacks;
}

static void run_poll(struct engine_pg *e)
{
    const int64_t heartbeat = e->writer.heartbeat;
    PGresult *rows;

    if (pg_run(&e->watcher.conn, &pg_poll_cluster, PG_VALUES({e->base.epoch}), &rows) == X4_OK &&
        lacks_heartbeat(e, rows, heartbeat)) {
        pg_set_condition(e, DATABASE_WRONG_SERVER,
                         "the server that answers lacks this node's last heartbeat");
        pg_close(&e->watcher.conn);
        PQclear(rows);
        rows = NULL;
    }
    pthread_mutex_lock(&e->exchange.lock);
    e->exchange.polled = true;
    e->exchange.poll_result = rows;
    pthread_mutex_unlock(&e->exchange.lock);
    pg_wake_caller(e);
}

/* True at most once in each period. */
static bool is_due(int64_t *last_ms, int period_ms)
{
    const int64_t now = clock_ms();

    if (now - *last_ms < period_ms)
        return false;
    *last_ms = now;
    return true;
}

void *pg_watcher_main(void *engine)
{
    struct engine_pg *e = engine;
    int64_t checked_ms = clock_ms();
    int64_t mended_ms = 0;
    int64_t notify_ms = 0;

    while (!e->stop) {
        int sleep_ms = RETRY_MS;

        /* A look that was asked for while the line was lost must not count as answered. */
        if (atomic_exchange(&e->wants_poll, false))
            run_poll(e);
        pg_close_if_wrong_server(&e->watcher.conn);
        if (!e->watcher.conn.pq && is_due(&mended_ms, RETRY_MS))
            listen_again(e);
        if (e->watcher.conn.pq)
            sleep_ms = send_notifications_if_due(e, &notify_ms);
        if (is_due(&checked_ms, HEALTH_MS))
            pg_review_conditions(e);
        receive_notifications(e);
        pg_save_history(e);
        pg_sleep(&e->watcher, sleep_ms);
    }
    return NULL;
}

/* ---- the caller's side ----------------------------------------------------------------------- */

/* Looks begin when the start is over. From then on the caller fetches, and needs no connection of
 * its own until it stops. */
void pg_ask_poll(struct engine *engine)
{
    struct engine_pg *e = pg_of(engine);

    if (e->threaded && clock_ms() - e->reader.used_ms > IDLE_READER_MS)
        pg_close(&e->reader.conn);
    e->wants_poll = true;
    pg_wake_thread(&e->watcher);
}

static void pass_poll(struct pg_exchange *x, const struct store_listener *to)
{
    struct store_poll seen;
    struct arena arena;
    PGresult *rows;
    bool polled;

    pthread_mutex_lock(&x->lock);
    polled = x->polled;
    rows = x->poll_result;
    x->polled = false;
    x->poll_result = NULL;
    pthread_mutex_unlock(&x->lock);
    if (!polled)
        return;
    arena_init(&arena, POLL_OCTETS_MAX);
    to->polled(to->ctx, rows && pg_poll_of(rows, &arena, &seen) == X4_OK ? &seen : NULL);
    arena_free(&arena);
    PQclear(rows);
}

void pg_deliver_results(struct engine *engine, const struct store_listener *to)
{
    struct engine_pg *e = pg_of(engine);
    struct buf list = take_notifications(e, &e->exchange.notified);
    size_t count;
    const struct store_notification *notification = notifications_of(&list, &count);

    pg_report_conditions(e);
    pass_poll(&e->exchange, to);
    if (count)
        to->notified(to->ctx, notification, count);
    buf_free(&list);
}
