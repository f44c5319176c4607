/* SPDX-License-Identifier: Apache-2.0 */
#include "store/postgresql/reader.h"

enum {
    /* An event loop that waits so long still hands over its next beat within the lease. */
    HURRIED_MS = STORE_LEASE_MS - STORE_BEAT_MS - STORE_LOOK_MS,
    /* Many callers want only the first rows. */
    FIRST_PAGE = 4,
    PAGE_GROWTH = 8,
};

static void take_spare(struct engine_pg *e)
{
    struct pg_exchange *x = &e->exchange;

    pthread_mutex_lock(&x->lock);
    if (x->spare.conn) {
        pg_close(&e->reader.line);
        e->reader.line = x->spare;
        x->spare.conn = NULL;
    }
    pthread_mutex_unlock(&x->lock);
}

/* Connecting may take seconds, so the watcher does it for an event loop, whose reads fail at once
 * until then. */
int pg_read(struct engine *engine, const struct pg_statement *statement,
            const union pg_value *values, PGresult **rows)
{
    struct engine_pg *e = pg_of(engine);
    struct pg_reader *r = &e->reader;
    bool was_open;
    int rc;

    take_spare(e);
    was_open = r->line.conn;
    r->line.patience_ms = r->hurried ? HURRIED_MS : PG_PATIENCE_MS;
    rc = pg_run(&r->line, statement, values, rows);
    if (rc == X4_ELOST && !r->hurried && pg_connect(e, PG_READER, &r->line, NULL) == X4_OK)
        rc = pg_run(&r->line, statement, values, rows);
    if (rc != X4_ELOST && rc != X4_ETIMEOUT)
        return rc;
    if (was_open && !e->read_only) {
        pg_close(&r->line);
        e->wants_spare = true;
        pg_ring(&e->watcher);
    }
    return X4_EAGAIN;
}

struct pg_cursor pg_cursor(struct engine *engine, const struct pg_scan *scan,
                           const union pg_value *values)
{
    struct pg_cursor c = {.engine = engine, .scan = scan, .values = {{FIRST_PAGE}}};

    if (values)
        memcpy(&c.values[scan->keys > 0], values, sizeof(c.values) - sizeof(c.values[0]));
    return c;
}

/* False: this page is the last. */
static bool aim_at_next_page(struct pg_cursor *c)
{
    const struct pg_scan *scan = c->scan;
    struct pg_row last = {c->page, PQntuples(c->page) - 1, PQnfields(c->page) - scan->keys};
    int64_t *size = &c->values[0].i;

    if (scan->keys == 0 || PQntuples(c->page) < *size)
        return false;
    *size = *size * PAGE_GROWTH < scan->page_max ? *size * PAGE_GROWTH : scan->page_max;
    for (int i = 1; i <= scan->keys; i++) {
        if (scan->statement.types[i] == 'i')
            c->values[i].i = pg_int(&last);
        else
            c->values[i].b = pg_octets(&last);
    }
    return true;
}

bool pg_next(struct pg_cursor *c)
{
    PGresult *before = c->page;

    c->row.column = 0;
    if (++c->row.row < PQntuples(c->page))
        return true;
    if (c->error || (before && !aim_at_next_page(c)))
        return false;
    c->error = pg_read(c->engine, &c->scan->statement, c->values, &c->page);
    c->row = (struct pg_row){.rows = c->page};
    PQclear(before);
    return PQntuples(c->page) > 0;
}

int pg_end(struct pg_cursor *c)
{
    PQclear(c->page);
    c->page = NULL;
    return c->error;
}

bool pg_find(struct pg_cursor *c)
{
    if (!pg_next(c) && !c->error)
        c->error = X4_ENOTFOUND;
    return !c->error;
}
