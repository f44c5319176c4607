/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains and queries the text index, and deletes expired journal entries. The index does not
 * store the texts, so deleting a block requires the same texts that were indexed. Any change to the
 * output of entry_text() or put_field() therefore requires rebuilding the index. */
#include "prog/x400aftn/position/text_index.h"

#include "base/ascii.h"
#include "filter/term.h"
#include "gateway/core/connection.h"
#include "prog/x400aftn/position/position.h"
#include "text/ascii_text.h"
#include "text/caseless.h"

#include <assert.h>

enum {
    /* The number of entries per index row. Consecutive entries share most trigrams, so grouping
     * them makes the index much smaller. The rowid is serial / BLOCK. */
    BLOCK = 16,
    BATCH = 16 * BLOCK,
    BATCH_MS = 10,     /* the time limit for one batch, because a batch blocks traffic */
    SLEEP_FACTOR = 16, /* the ratio of sleeping to working time while there is traffic */
    MIN_SLEEP_MS = 2,  /* Even a short sleep lets waiting threads acquire the database lock. */
    TRIGRAM = 3,
    LONG_RUN = 24, /* Longer patterns use only non-overlapping trigrams, which is faster overall. */
    MATCH_MAX = 64 * KIB,
    FIELD_MAX = 4 * KIB,
};

/* Indexing blocks traffic, so a field is limited to FIELD_MAX bytes. Further texts are replaced by
 * this trigram, which every query matches. It cannot occur otherwise, because indexed text is in
 * lower case. */
#define LONG_FIELD "BIG"

static const struct filter_field fields[] = {JOURNAL_FIELDS(JOURNAL_FIELD_ROW)};

/* Normalises a character for the index: converts it to lower case, and replaces double quotes and
 * everything outside printable ASCII with a blank. */
static uint8_t fold(uint8_t c)
{
    if (c < ' ' || c > '~' || c == '"')
        return ' ';
    return (uint8_t)ascii_lower(c);
}

static int read_progress(struct state *s, int64_t *unindexed)
{
    return state_row(s, SQL("SELECT * FROM search_progress"), NULL, SQL_INTO(SQL_VAR(*unindexed)));
}

/* ---- querying -------------------------------------------------------------------------------- */

/* Appends a query for the trigrams that any text matching the pattern must contain. Returns false
 * if the pattern is too short. Two characters are enough: each indexed text is followed by a blank,
 * so they are always the start of a trigram. */
static bool put_pattern(struct slice pattern, bool is_priority, struct buf *out)
{
    const size_t before = out->len;
    const uint8_t last_suffix = is_priority ? ' ' : '~';
    const uint8_t *pair = NULL;

    while (pattern.len) {
        const struct slice run = slice_take_until(&pattern, '*');
        const size_t step = run.len > LONG_RUN ? TRIGRAM : 1;

        for (size_t i = 0; i + TRIGRAM <= run.len; i += step)
            buf_printf(out, "\"%c%c%c\" ", fold(run.p[i]), fold(run.p[i + 1]), fold(run.p[i + 2]));
        if (run.len == TRIGRAM - 1)
            pair = run.p;
    }
    if (out->len > before)
        return true;
    if (!pair)
        return false;
    for (uint8_t c = ' '; c <= last_suffix; c++) {
        if (fold(c) == c)
            buf_printf(out, "%s\"%c%c%c\"", c == ' ' ? "" : " OR ", fold(pair[0]), fold(pair[1]),
                       c);
    }
    return true;
}

/* Appends the index query for a filter term. Terms that the index cannot evaluate are omitted. */
static void put_term(const struct filter_term *t, struct buf *out)
{
    const size_t before = out->len;
    bool is_usable = !t->negated && t->field != BY_SINCE && t->field != BY_UNTIL;

    buf_text(out, before ? " AND " : "");
    if (t->field == FILTER_ANY_FIELD)
        buf_text(out, "- {\"message-id\" text}: (");
    else
        buf_printf(out, "\"%s\": (", fields[t->field].name);
    for (const struct filter_value *v = t->values; v && is_usable; v = v->next) {
        is_usable = put_pattern(v->caseless, t->field == BY_PRIORITY, out);
        buf_text(out, v->next ? " OR " : " OR " LONG_FIELD ")");
    }
    if (!is_usable)
        out->len = before;
}

void candidates_begin(struct candidates *c, const struct gateway *g, const struct filter *filter,
                      int64_t from, int step)
{
    struct state *s = state_reader(g->state);
    struct slice match;

    assert(step == 1 || step == -1);
    *c = (struct candidates){step, .block = -1};
    buf_init(&c->match, MATCH_MAX);
    for (const struct filter_term *t = filter->terms; t; t = t->next)
        put_term(t, &c->match);
    match = buf_view(&c->match);
    if (match.len && !c->match.error && !read_progress(s, &c->unindexed))
        c->query = state_query(
            s, SQL(step > 0 ? "SELECT rowid FROM search(?) WHERE rowid >= ? ORDER BY rowid"
                            : "SELECT rowid FROM search(?) WHERE rowid <= ? ORDER BY rowid DESC",
                   SQL_VAR(match), SQL_INT(from / BLOCK)));
}

int64_t candidates_next(struct candidates *c, int64_t serial)
{
    if (serial >= c->unindexed)
        return serial;
    while (c->block < 0 || (c->block - serial / BLOCK) * c->step < 0) {
        if (!query_next(&c->query, NULL, SQL_INTO(SQL_VAR(c->block))))
            return c->step > 0 ? c->unindexed : 0;
    }
    if (c->block == serial / BLOCK)
        return serial;
    if (c->step > 0)
        return c->block * BLOCK;
    return c->block * BLOCK + BLOCK - 1;
}

int candidates_end(struct candidates *c)
{
    const int error = c->query.state ? query_end(&c->query) : X4_OK;

    buf_free(&c->match);
    return error;
}

/* ---- writing --------------------------------------------------------------------------------- */

static void put_folded(struct slice text, struct buf *out)
{
    const size_t before = out->len;

    if (text_is_ascii(text))
        buf_slice(out, text);
    else
        caseless_put(text, out);
    for (size_t i = before; i < out->len; i++)
        out->p[i] = fold(out->p[i]);
    buf_u8(out, ' ');
}

static void put_field(const struct entry *e, enum entry_field field, struct buf *out)
{
    const size_t before = out->len;
    struct slice text;

    for (size_t n = 0; entry_text(e, field, n, &text); n++) {
        if (out->len - before + text.len > FIELD_MAX) {
            buf_text(out, LONG_FIELD " ");
            return;
        }
        put_folded(text, out);
    }
}

/* Adds the block's current entries to the index, or removes them if `command` is "delete". */
static int write_block(const struct gateway *g, const char *command, int64_t block,
                       struct arena *arena)
{
    struct sql_value values[2 + ENTRY_FIELDS] = {SQL_VAR(command), SQL_VAR(block)};
    struct slice columns[ENTRY_FIELDS];
    struct entry entries[BLOCK];
    size_t count = 0;
    struct buf all;

    arena_reset(arena);
    for (int64_t at = block * BLOCK; at < (block + 1) * BLOCK; at++) {
        const int error =
            entry_select(g, SQL(JOURNAL_SELECT "serial = ?", SQL_VAR(at)), arena, &entries[count]);

        if (!error)
            count++;
        else if (error != X4_ENOTFOUND && error != X4_EDAMAGED)
            return error;
    }
    if (!count)
        return X4_OK;
    for (enum entry_field field = BY_DIRECTION; field < ENTRY_FIELDS; field++) {
        buf_init(&all, POSITION_ARENA);
        buf_u8(&all, ' ');
        for (const struct entry *e = entries; e < entries + count; e++)
            put_field(e, field, &all);
        columns[field] = arena_keep(arena, &all);
        if (!slice_present(columns[field]))
            return X4_ENOMEM;
        values[2 + field - BY_DIRECTION] = (struct sql_value)SQL_VAR(columns[field]);
    }
    return state_run(g->state,
                     (struct sql){"INSERT INTO search (search, rowid, direction, priority, number,"
                                  " origin, filed, 'from', 'to', id, action, 'message-id', text)"
                                  " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                                  values});
}

/* Indexes the next batch, or returns X4_ENOTFOUND if no complete batch is ready. Unconfirmed
 * entries are not indexed yet, because a restore would change their action. */
static int index_blocks(const struct gateway *g, int64_t unindexed, struct arena *arena)
{
    const struct journal_head head = journal_head(station_of(g)->journal);
    const int64_t unconfirmed = journal_oldest_unconfirmed(station_of(g)->journal);
    int64_t block = 0;
    int error = state_row(g->state,
                          SQL("SELECT serial / ? FROM journal WHERE serial >= ? ORDER BY serial",
                              SQL_INT(BLOCK), SQL_VAR(unindexed)),
                          NULL, SQL_INTO(SQL_VAR(block)));
    const int64_t end = (block * BLOCK / BATCH + 1) * BATCH;
    const int64_t indexable_end = unconfirmed ? unconfirmed : head.last + 1;
    const int64_t deadline = clock_ms() + BATCH_MS;

    if (error || end > indexable_end)
        return X4_ENOTFOUND;
    state_begin(g->state);
    do
        error = write_block(g, NULL, block++, arena);
    while (!error && block * BLOCK < end && clock_ms() < deadline);
    state_run(g->state, SQL("UPDATE search_progress SET next_serial = ?", SQL_INT(block * BLOCK)));
    return state_end(g->state, error);
}

#define EXPIRED_IN_RANGE " WHERE +expires_ms BETWEEN 1 AND ? AND serial BETWEEN ? AND ?"

/* Deletes one batch of expired entries, starting with the earliest expiry, and reindexes their
 * blocks. Returns X4_ENOTFOUND if no entry has expired. */
static int sweep_blocks(const struct gateway *g, int64_t unindexed, struct arena *arena)
{
    const int64_t now = journal_expiry_time(g);
    const int64_t deadline = clock_ms() + BATCH_MS;
    int64_t first = 0;
    int64_t last = 0;
    const struct sql_value *range = SQL_INTO(SQL_VAR(now), SQL_VAR(first), SQL_VAR(last));
    int error = state_row(g->state,
                          SQL("SELECT serial, serial / ?1 * ?1 + ?1 - 1 FROM journal"
                              " WHERE expires_ms BETWEEN 1 AND ? ORDER BY expires_ms",
                              SQL_INT(BATCH), SQL_VAR(now)),
                          NULL, range + 1);

    if (error)
        return error;
    state_begin(g->state);
    error =
        state_row(g->state, (struct sql){"SELECT max(serial) FROM journal" EXPIRED_IN_RANGE, range},
                  NULL, SQL_INTO(SQL_VAR(last)));
    for (int64_t b = first / BLOCK; !error && b <= last / BLOCK && b < unindexed / BLOCK; b++) {
        error = write_block(g, "delete", b, arena);
        if (clock_ms() >= deadline)
            last = (b + 1) * BLOCK - 1;
    }
    state_run(g->state, (struct sql){"UPDATE journal SET expires_ms = 0" EXPIRED_IN_RANGE
                                     " AND " ENTRY_HAS_OPEN_CASE,
                                     range});
    state_run(g->state, (struct sql){"DELETE FROM journal" EXPIRED_IN_RANGE, range});
    for (int64_t b = first / BLOCK; !error && b <= last / BLOCK && b < unindexed / BLOCK; b++)
        error = write_block(g, NULL, b, arena);
    return state_end(g->state, error);
}

void position_keep_indexing(const struct gateway *g)
{
    struct journal *journal = station_of(g)->journal;
    int64_t unindexed = 0;
    int64_t seen = 0;
    struct arena arena;

    for (int64_t sleep_ms = 0; connection_is_quiet(g->stop, clock_ms() + sleep_ms);) {
        const int64_t began = clock_ms();
        const int64_t last = journal_head(journal).last;
        bool has_worked = false;

        arena_init(&arena, (size_t)BLOCK * POSITION_ARENA);
        /* Delete expired entries first, because indexing makes the value of `unindexed` stale. */
        if (read_progress(g->state, &unindexed) == X4_OK) {
            has_worked = sweep_blocks(g, unindexed, &arena) == X4_OK;
            has_worked |= index_blocks(g, unindexed, &arena) == X4_OK;
        }
        if (!has_worked)
            sleep_ms = SECOND_MS;
        else if (last == seen)
            sleep_ms = MIN_SLEEP_MS;
        else
            sleep_ms = MIN_SLEEP_MS + SLEEP_FACTOR * (clock_ms() - began);
        seen = last;
        arena_free(&arena);
    }
}
