/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the values, lists and counters of state.h. They are all stored in the SQL table
 * "kept", whose column "kind" holds the name of their struct state_table. */
#include "gateway/state/sql.h"

#include "gateway/state/expiry_clock.h"
#include "gateway/state/pack.h"

#include <assert.h>

/* The longest retention period of any table whose rows expire at all. */
#define LONGEST_KEEP_MS STATE_DAYS(180)

/* A table whose rows last at most an hour holds timers, such as rate limits. Mail waits for
 * these, so they follow the wall clock, and the clock guard does not apply. */
static bool holds_timers(const struct state_table *table)
{
    return table->keep_ms <= HOUR_MS;
}

static int64_t expiry_time(const struct state_table *table)
{
    assert(table->keep_ms <= LONGEST_KEEP_MS || table->keep_ms == STATE_FOREVER);
    return holds_timers(table) ? clock_wall_ms() : expiry_clock_now(table->keep_ms);
}

/* A timer that ends later than this was set while the clock was ahead, and is ignored. */
static int64_t latest_end(const struct state_table *table)
{
    return holds_timers(table) ? clock_wall_ms() + HOUR_MS : INT64_MAX;
}

/* The parameters ?1 to ?4: the kind, the key, the current time, and the expiry time of a new
 * row. */
#define KEPT(table, key)                                                                           \
    SQL_VAR((table)->name), SQL_BLOB(key), SQL_INT(expiry_time(table)),                            \
        SQL_INT(clock_wall_ms() + (table)->keep_ms)

int state_get(struct state *s, const struct state_table *table, struct slice key,
              struct arena *arena, struct slice *value)
{
    return state_row(s,
                     SQL("SELECT value FROM kept WHERE kind = ?1 AND key = ?2"
                         " AND expires_ms > ?3 AND expires_ms <= ?5",
                         KEPT(table, key), SQL_INT(latest_end(table))),
                     arena, SQL_INTO(SQL_BLOB(*value)));
}

/* REPLACE would move the row, and so change twice as many pages. */
int state_put(struct state *s, const struct state_table *table, struct slice key,
              struct slice value)
{
    return state_run(s, SQL("INSERT INTO kept VALUES (?1, ?2, ?4, ?5) ON CONFLICT (kind, key)"
                            " DO UPDATE SET expires_ms = ?4, value = ?5",
                            KEPT(table, key), SQL_BLOB(value)));
}

int state_put_all(struct state *s, const struct state_row *rows, size_t count)
{
    state_begin(s);
    for (size_t i = 0; i < count; i++)
        state_put(s, rows[i].table, rows[i].key, rows[i].value);
    return state_end(s, X4_OK);
}

int state_delete(struct state *s, const struct state_table *table, struct slice key)
{
    return state_run(s, SQL("DELETE FROM kept WHERE kind = ?1 AND key = ?2", KEPT(table, key)));
}

int64_t state_append(struct state *s, const struct state_table *table, struct slice key,
                     const struct buf *entry)
{
    const struct slice value = buf_view(entry);

    if (entry->error)
        return entry->error;
    return state_insert(s, SQL("INSERT INTO kept VALUES (?1, CAST(?2 ||"
                               " printf('%016x', (SELECT max(rowid) FROM kept)) AS BLOB), ?4, ?5)",
                               KEPT(table, key), SQL_BLOB(value)));
}

void state_withdraw(struct state *s, int64_t entry)
{
    state_run(s, SQL("DELETE FROM kept WHERE rowid = ?", SQL_VAR(entry)));
}

int state_list(struct state *s, const struct state_table *table, struct slice key, struct buf *out)
{
    struct query q =
        state_query(s, SQL("SELECT value FROM kept WHERE kind = ?1 AND key > ?2"
                           " AND key < CAST(?2 || 'g' AS BLOB) AND expires_ms > ?3 ORDER BY key",
                           KEPT(table, key)));

    for (struct slice value = SLICE_NONE; query_next(&q, NULL, SQL_INTO(SQL_BLOB(value)));)
        buf_slice(out, value);
    return query_end(&q) ? X4_EIO : out->error;
}

int state_written(struct state *s, const struct state_table *table, struct time_span span,
                  struct buf *out)
{
    struct query q = state_query(
        s, SQL("SELECT expires_ms - ?1, key, value FROM kept INDEXED BY kept_expiry"
               " WHERE kind = ?2 AND expires_ms BETWEEN ?1 + ?3 AND ?1 + ?4 ORDER BY expires_ms",
               SQL_VAR(table->keep_ms), SQL_VAR(table->name), SQL_VAR(span.from_ms),
               SQL_VAR(span.until_ms)));
    struct slice key = SLICE_NONE;
    struct slice value = SLICE_NONE;
    int64_t time_ms = 0;

    while (query_next(&q, NULL, SQL_INTO(SQL_VAR(time_ms), SQL_BLOB(key), SQL_BLOB(value)))) {
        pack_number(out, time_ms);
        pack_octets(out, key);
        pack_octets(out, value);
    }
    return query_end(&q) ? X4_EIO : out->error;
}

int64_t state_add(struct state *s, const struct state_table *table, struct slice key,
                  int64_t amount)
{
    int64_t sum = 0;

    state_begin(s);
    state_run(s, SQL("INSERT INTO kept VALUES (?1, ?2, ?4, ?5) ON CONFLICT (kind, key) DO UPDATE"
                     " SET value = iif(expires_ms > ?3 AND expires_ms <= ?6, value, 0) + ?5,"
                     " expires_ms = iif(expires_ms > ?3 AND expires_ms <= ?6, expires_ms, ?4)",
                     KEPT(table, key), SQL_VAR(amount), SQL_INT(latest_end(table))));
    state_row(s, SQL("SELECT value FROM kept WHERE kind = ?1 AND key = ?2", KEPT(table, key)), NULL,
              SQL_INTO(SQL_VAR(sum)));
    return state_end(s, X4_OK) ? X4_EIO : sum;
}

void state_sweep(struct state *s)
{
    state_run(s, SQL("DELETE FROM kept WHERE rowid IN"
                     " (SELECT rowid FROM kept WHERE expires_ms <= ? LIMIT 2000)",
                     SQL_INT(expiry_clock_now(LONGEST_KEEP_MS))));
}
