/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that looks, listens, tells the news, and has the health checked. News go in
 * transactions of their own, because the server lets commits with a NOTIFY through one by one. */
#include "base/throttle.h"
#include "store/postgresql/reader.h"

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
    ONE_NEWS_MAX = 64, /* of its text */
    LOOK_OCTETS_MAX = 256 * 1024 * 1024,
};

static const struct store_news missed = {.kind = STORE_NEWS_MISSED};

/* ---- news ------------------------------------------------------------------------------------ */

/* What does not fit leaves the list's error, which news_of() finds. */
static void put_news(struct engine_pg *e, struct buf *list, const void *news, size_t octets)
{
    pthread_mutex_lock(&e->exchange.lock);
    buf_append(list, news, octets);
    pthread_mutex_unlock(&e->exchange.lock);
}

static struct buf take_news(struct engine_pg *e, struct buf *list)
{
    struct buf taken;

    pthread_mutex_lock(&e->exchange.lock);
    taken = *list;
    buf_init(list, PG_NEWS_MAX);
    pthread_mutex_unlock(&e->exchange.lock);
    return taken;
}

static const struct store_news *news_of(const struct buf *list, size_t *count)
{
    *count = list->error ? 1 : list->len / sizeof(struct store_news);
    return list->error ? &missed : (const void *)list->p;
}

void pg_tell(struct engine_pg *e, const struct buf *news)
{
    size_t count;
    const struct store_news *first = news_of(news, &count);

    if (count == 0)
        return;
    put_news(e, &e->exchange.to_tell, first, count * sizeof(*first));
    pg_ring(&e->watcher);
}

/* A payload is hexadecimal numbers: the teller's epoch, then kind, id and about of each.
 * False: there were none. */
static bool send_news(struct engine_pg *e)
{
    static const struct pg_statement notify = {"b", "SELECT pg_notify(" PG_SITE
                                                    ", encode($1, 'escape'))"};
    struct buf list = take_news(e, &e->exchange.to_tell);
    size_t count;
    const struct store_news *news = news_of(&list, &count);

    for (size_t i = 0; i < count;) {
        char text[PAYLOAD_MAX];
        int len = snprintf(text, sizeof(text), "%" PRIx64, (uint64_t)e->base.epoch);

        for (; i < count && len < PAYLOAD_MAX - ONE_NEWS_MAX; i++)
            len += snprintf(text + len, ONE_NEWS_MAX, " %x %" PRIx64 " %" PRIx64,
                            (unsigned)news[i].kind, (uint64_t)news[i].id, (uint64_t)news[i].about);
        pg_send(&e->watcher.line, &notify, PG_VALUES({.b = slice_str(text)}));
    }
    if (count && pg_commit(&e->watcher.line, NULL))
        put_news(e, &e->exchange.to_tell, news, count * sizeof(*news));
    buf_free(&list);
    return count > 0;
}

/* Returns how long the thread may sleep. */
static int send_news_if_due(struct engine_pg *e, int64_t *next_ms)
{
    const int64_t now = pg_now_ms();

    if (now < *next_ms)
        return (int)(*next_ms - now);
    if (send_news(e))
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
static void hear_payload(struct engine_pg *e, char *text)
{
    struct store_news news = {.id = 0};
    int64_t teller, kind;

    if (!take_number(&text, &teller) || teller == e->base.epoch)
        return;
    while (take_number(&text, &kind) && take_number(&text, &news.id) &&
           take_number(&text, &news.about)) {
        if (kind < 0 || kind >= STORE_NEWS_KINDS)
            continue;
        news.kind = (enum store_news_kind)kind;
        put_news(e, &e->exchange.heard, &news, sizeof(news));
    }
    pg_wake_caller(e);
}

static void receive_news(struct engine_pg *e)
{
    PGnotify *notify;

    while ((notify = PQnotifies(e->watcher.line.conn)) != NULL) {
        hear_payload(e, notify->extra);
        PQfreemem(notify);
    }
}

/* ---- the thread ------------------------------------------------------------------------------ */

int pg_listen(struct engine_pg *e)
{
    struct pg_line *line = &e->watcher.line;
    char listen[sizeof(e->site) + 16];

    if (pg_connect(line))
        return X4_ELOST;
    snprintf(listen, sizeof(listen), "LISTEN \"%s\"", e->site);
    pg_send_once(line, "SET synchronous_commit = off");
    pg_send_once(line, listen);
    if (pg_commit(line, NULL))
        pg_close(line);
    return line->conn ? X4_OK : X4_ELOST;
}

static void listen_again(struct engine_pg *e)
{
    if (pg_listen(e))
        return;
    put_news(e, &e->exchange.heard, &missed, sizeof(missed));
    pg_wake_caller(e);
}

/* A node without a row has been taken for dead, which its writer will find. */
static bool lacks_heartbeat(const struct engine_pg *e, const PGresult *rows, int64_t beat)
{
    struct store_look seen;
    struct arena arena;
    bool lacks = false;

    arena_init(&arena, LOOK_OCTETS_MAX);
    if (pg_look_of(rows, &arena, &seen) == X4_OK) {
        for (size_t i = 0; i < seen.node_count; i++)
            lacks |= seen.nodes[i].epoch == e->base.epoch && seen.nodes[i].beat < beat;
    }
    arena_free(&arena);
    return lacks;
}

static void look(struct engine_pg *e)
{
    const int64_t beat = e->writer.beat;
    PGresult *rows;

    if (pg_run(&e->watcher.line, &pg_look, PG_VALUES({e->base.epoch}), &rows) == X4_OK &&
        lacks_heartbeat(e, rows, beat)) {
        pg_set_condition(e, DATABASE_WRONG_SERVER,
                         "the server that answers lacks this node's last heartbeat");
        pg_close(&e->watcher.line);
        PQclear(rows);
        rows = NULL;
    }
    pthread_mutex_lock(&e->exchange.lock);
    e->exchange.looked = true;
    e->exchange.look = rows;
    pthread_mutex_unlock(&e->exchange.lock);
    pg_wake_caller(e);
}

/* True at most once in each period. */
static bool is_due(int64_t *last_ms, int period_ms)
{
    const int64_t now = pg_now_ms();

    if (now - *last_ms < period_ms)
        return false;
    *last_ms = now;
    return true;
}

void *pg_watch(void *engine)
{
    struct engine_pg *e = engine;
    int64_t checked_ms = pg_now_ms();
    int64_t mended_ms = 0;
    int64_t notify_ms = 0;

    while (!e->stop) {
        int sleep_ms = RETRY_MS;

        /* A look that was asked for while the line was lost must not count as answered. */
        if (atomic_exchange(&e->wants_look, false))
            look(e);
        pg_close_if_astray(&e->watcher.line);
        if (!e->watcher.line.conn && is_due(&mended_ms, RETRY_MS))
            listen_again(e);
        if (e->watcher.line.conn)
            sleep_ms = send_news_if_due(e, &notify_ms);
        if (is_due(&checked_ms, HEALTH_MS))
            pg_review_conditions(e);
        receive_news(e);
        pg_save_history(e);
        pg_sleep(&e->watcher, sleep_ms);
    }
    return NULL;
}

/* ---- the caller's side ----------------------------------------------------------------------- */

/* Looks begin when the start is over. From then on the caller fetches, and needs no connection of
 * its own until it stops. */
void pg_ask_look(struct engine *engine)
{
    struct engine_pg *e = pg_of(engine);

    if (e->threaded && pg_now_ms() - e->reader.used_ms > IDLE_READER_MS)
        pg_close(&e->reader.line);
    e->wants_look = true;
    pg_ring(&e->watcher);
}

static void pass_look(struct pg_exchange *x, const struct store_listener *to)
{
    struct store_look seen;
    struct arena arena;
    PGresult *rows;
    bool looked;

    pthread_mutex_lock(&x->lock);
    looked = x->looked;
    rows = x->look;
    x->looked = false;
    x->look = NULL;
    pthread_mutex_unlock(&x->lock);
    if (!looked)
        return;
    arena_init(&arena, LOOK_OCTETS_MAX);
    to->looked(to->ctx, rows && pg_look_of(rows, &arena, &seen) == X4_OK ? &seen : NULL);
    arena_free(&arena);
    PQclear(rows);
}

void pg_hear(struct engine *engine, const struct store_listener *to)
{
    struct engine_pg *e = pg_of(engine);
    struct buf list = take_news(e, &e->exchange.heard);
    size_t count;
    const struct store_news *news = news_of(&list, &count);

    pg_pass_conditions(e);
    pass_look(&e->exchange, to);
    if (count)
        to->heard(to->ctx, news, count);
    buf_free(&list);
}
