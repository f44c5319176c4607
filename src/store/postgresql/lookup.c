/* SPDX-License-Identifier: Apache-2.0 */
/* Each lookup is one statement with arrays. Its rows begin with the index of their question. */
#include "store/postgresql/lookup.h"

#include "store/postgresql/reader.h"

enum { COLUMNS_MAX = 4 };

/* The arrays of a statement while they are filled. */
struct questions {
    const struct pg_scan *scan;
    size_t count, columns;
    struct buf arrays[COLUMNS_MAX];
    struct pg_cursor cursor;
};

static void begin_questions(struct questions *q, const struct pg_scan *scan, size_t count)
{
    *q = (struct questions){scan, count, strlen(scan->statement.types)};
    for (size_t c = 0; c < q->columns; c++) {
        buf_init(&q->arrays[c], TXN_OCTETS_MAX);
        pg_array_begin(&q->arrays[c], scan->statement.types[c], count);
    }
}

static void add_question(struct questions *q, const union pg_value *values)
{
    for (size_t c = 0; c < q->columns; c++)
        pg_array_add(&q->arrays[c], q->scan->statement.types[c], values[c]);
}

static void ask(struct engine *engine, struct questions *q)
{
    union pg_value values[PG_VALUES_MAX] = {{0}};
    int error = X4_OK;

    for (size_t c = 0; c < q->columns; c++) {
        values[c].b = buf_view(&q->arrays[c]);
        if (q->arrays[c].error)
            error = X4_ENOMEM;
    }
    q->cursor = pg_cursor(engine, q->scan, values);
    q->cursor.error = error;
}

static bool next_answer(struct questions *q, size_t *n)
{
    if (!pg_next(&q->cursor))
        return false;
    *n = (size_t)pg_int(&q->cursor.row);
    return *n < q->count;
}

static int end_questions(struct questions *q)
{
    for (size_t c = 0; c < q->columns; c++)
        buf_free(&q->arrays[c]);
    return pg_end(&q->cursor);
}

int pg_find_digests(struct engine *engine, struct store_digests digests, bool *stored)
{
    static const struct pg_scan find = {
        {"B", "SELECT n - 1 FROM unnest($1) WITH ORDINALITY q (wanted, n)"
              " WHERE EXISTS (SELECT FROM digests WHERE digest = wanted OFFSET 0)"}};
    struct questions q;

    begin_questions(&q, &find, store_digests_count(digests));
    for (size_t n = 0; n < q.count; n++) {
        add_question(&q, PG_VALUES({.b = store_digests_at(digests, n)}));
        stored[n] = false;
    }
    ask(engine, &q);
    for (size_t n; next_answer(&q, &n);)
        stored[n] = true;
    return end_questions(&q);
}

int pg_count_deliveries(struct engine *engine, struct store_count *counts, size_t count)
{
    static const struct pg_scan find = {
        {"BI", "SELECT n - 1, (SELECT COUNT(*) FROM"
               " (SELECT FROM deliveries WHERE mailbox = wanted LIMIT enough) d)"
               " FROM unnest($1, $2) WITH ORDINALITY q (wanted, enough, n)"}};
    struct questions q;

    begin_questions(&q, &find, count);
    for (size_t n = 0; n < count; n++)
        add_question(&q, PG_VALUES({.b = counts[n].mailbox}, {counts[n].enough}));
    ask(engine, &q);
    for (size_t n; next_answer(&q, &n);)
        counts[n].entries = pg_int(&q.cursor.row);
    return end_questions(&q);
}
