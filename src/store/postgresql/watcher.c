/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that looks, listens, tells the news, and opens lines for the reader. News go in
 * transactions of their own, because the server lets commits with a NOTIFY through one by one. */
#include "store/postgresql/reader.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    RETRY_MS = 200,
    HEALTH_MS = 1000,
    OLD_SNAPSHOT_MS = 60 * 1000,
    UNUSED_MS = 10 * 1000, /* of what was read ahead */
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

/* A payload is hexadecimal numbers: the teller's epoch, then kind, id and about of each. */
static void send_news(struct engine_pg *e)
{
    static const struct pg_statement notify = {"b",
                                               "SELECT pg_notify('x400d', encode($1, 'escape'))"};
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

/* ---- the server's health --------------------------------------------------------------------- */

/* The age of another user's transaction is hidden from us, but not that its horizon stands still.
 */
static void watch_snapshot(struct engine_pg *e, struct pg_row *row)
{
    const int64_t xmin = pg_int(row);
    const int64_t now = pg_now_ms();
    char text[ENGINE_TEXT];

    if (xmin == 0 || xmin != e->oldest_snapshot.xmin)
        e->oldest_snapshot.since_ms = now;
    e->oldest_snapshot.xmin = xmin;
    snprintf(text, sizeof(text), "server process %" PRId64, pg_int(row));
    pg_set_condition(e, DATABASE_OLD_SNAPSHOT,
                     now - e->oldest_snapshot.since_ms > OLD_SNAPSHOT_MS ? text : NULL);
}

int pg_check_health(struct engine_pg *e)
{
    static const struct pg_statement health = {
        "i",
        "WITH a AS (SELECT * FROM pg_stat_activity"
        "  WHERE usesysid IS NOT NULL AND COALESCE(datname = current_database(), TRUE))"
        " SELECT CASE WHEN $1 > 0 THEN pg_database_size(current_database()) END,"
        " NULLIF(concat_ws('; ', CASE current_setting('fsync') WHEN 'off' THEN 'fsync is off' END,"
        "  (SELECT 'none of its standbys is synchronous: ' || string_agg(application_name, ', ')"
        "   FROM pg_stat_replication WHERE standbys = '' AND application_name <> 'pg_basebackup')"
        " ), ''),"
        " (SELECT 'synchronous_standby_names is ' || standbys FROM a"
        "  WHERE wait_event = 'SyncRep' AND query_start < now() - INTERVAL '2 s' LIMIT 1), oldest.*"
        " FROM current_setting('synchronous_standby_names') standbys LEFT JOIN"
        " (SELECT backend_xmin::TEXT::BIGINT, pid FROM a WHERE backend_xmin IS NOT NULL"
        "  AND application_name NOT LIKE 'x400d %' ORDER BY age(backend_xmin) DESC LIMIT 1) oldest"
        " ON TRUE"};
    PGresult *rows;
    const int rc = pg_run(&e->watcher.line, &health, PG_VALUES({e->params.limit}), &rows);
    struct pg_row row = {.rows = rows};

    if (rc)
        return rc;
    e->size = pg_int(&row);
    /* libpq ends each value with a NUL */
    pg_set_condition(e, DATABASE_UNSAFE, (const char *)pg_octets(&row).p);
    pg_set_condition(e, DATABASE_AWAITS_STANDBY, (const char *)pg_octets(&row).p);
    watch_snapshot(e, &row);
    PQclear(rows);
    return X4_OK;
}

/* Only a server that answers can have got better. */
static void review_conditions(struct engine_pg *e)
{
    int64_t version;
    int rc = pg_check_health(e);

    if (rc)
        return;
    pg_set_condition(e, DATABASE_SLOW, NULL);
    pg_set_condition(e, DATABASE_FAILING, NULL);
    rc = pg_check_schema(&e->watcher.line, &pg_schema, &version);
    if (rc == X4_ENOTFOUND)
        pg_set_condition(e, DATABASE_UNFIT, "the tables are gone");
    else if (rc == X4_OK || rc == X4_EUNSUPP)
        pg_set_condition(e, DATABASE_UNFIT, rc ? e->watcher.line.text : NULL);
}

/* ---- the thread ------------------------------------------------------------------------------ */

int pg_listen(struct engine_pg *e)
{
    struct pg_line *line = &e->watcher.line;

    if (pg_connect(e, PG_WATCHER, line, NULL))
        return X4_ELOST;
    pg_send_once(line, "SET synchronous_commit = off");
    pg_send_once(line, "LISTEN x400d");
    if (pg_commit(line, NULL))
        pg_close(line);
    return line->conn ? X4_OK : X4_ELOST;
}

static void open_spare(struct engine_pg *e)
{
    struct pg_line line = {.patience_ms = e->watcher.line.patience_ms, .stop = &e->stop};

    if (pg_connect(e, PG_READER, &line, &e->watcher.line))
        return;
    pthread_mutex_lock(&e->exchange.lock);
    e->wants_spare = false;
    pg_close(&e->exchange.spare);
    e->exchange.spare = line;
    pthread_mutex_unlock(&e->exchange.lock);
}

/* The reader's line has probably gone the same way as ours, and is needed for what was missed. */
static void mend_lines(struct engine_pg *e)
{
    const bool was_lost = !e->watcher.line.conn;

    if (was_lost && pg_listen(e))
        return;
    if (was_lost || e->wants_spare) {
        e->wants_spare = true;
        open_spare(e);
    }
    if (was_lost) {
        put_news(e, &e->exchange.heard, &missed, sizeof(missed));
        pg_wake_caller(e);
    }
}

static void look(struct engine_pg *e)
{
    PGresult *rows;

    (void)pg_run(&e->watcher.line, &pg_look, PG_VALUES({e->base.epoch}), &rows);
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

    while (!e->stop) {
        /* A look that was asked for while the line was lost must not count as answered. */
        if (atomic_exchange(&e->wants_look, false))
            look(e);
        if ((!e->watcher.line.conn || e->wants_spare) && is_due(&mended_ms, RETRY_MS))
            mend_lines(e);
        if (e->watcher.line.conn)
            send_news(e);
        if (is_due(&checked_ms, HEALTH_MS))
            review_conditions(e);
        receive_news(e);
        pg_sleep(&e->watcher, RETRY_MS);
    }
    return NULL;
}

/* ---- the caller's side ----------------------------------------------------------------------- */

/* Looks begin when the start, which may wait for its reads, is over. */
void pg_ask_look(struct engine *engine)
{
    struct engine_pg *e = pg_of(engine);

    e->reader.hurried = e->threaded;
    pg_close_windows(&e->reader, pg_now_ms() - UNUSED_MS);
    pg_drop_copies(&e->reader, pg_now_ms() - UNUSED_MS);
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
