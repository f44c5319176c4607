/* SPDX-License-Identifier: Apache-2.0 */
/* Reading about many mailboxes in one statement. "id + 0" names an index, see schema.c. */
#include "base/limits.h"
#include "store/postgresql/reader.h"

/* The recursion jumps from name to name in the index, where DISTINCT would read every delivery. */
int pg_scan_mailboxes(struct engine *engine, struct slice after, unsigned limit,
                      store_name_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"bi", "WITH RECURSIVE names (name, n) AS (SELECT $1, 0 UNION ALL"
               " SELECT (SELECT mailbox FROM deliveries WHERE mailbox > name"
               " ORDER BY mailbox LIMIT 1), n + 1 FROM names WHERE name IS NOT NULL AND n < $2)"
               " SELECT name FROM names WHERE n > 0 AND name IS NOT NULL ORDER BY n"}};
    struct pg_cursor c = pg_cursor(engine, &scan, PG_VALUES({.b = after}, {limit}));

    while (pg_next(&c))
        each(ctx, pg_octets(&c.row));
    return pg_end(&c);
}

/* Parameters of the statement below. All names lie in one string; for each there are four numbers:
 * its place among the tallies, where it begins, its length, and the last id that was counted. */
struct asked {
    struct buf names, numbers;
};

static int ask(struct asked *a, const struct store_mailbox_tally *tallies, size_t count)
{
    int64_t numbers[4 * STORE_TALLIES_MAX] = {0};
    size_t n = 0;

    buf_init(&a->names, (size_t)STORE_TALLIES_MAX * LIMIT_ORADDR_TEXT);
    for (size_t i = 0; i < count; i++) {
        if (tallies[i].tally.complete)
            continue;
        numbers[n++] = (int64_t)i;
        numbers[n++] = (int64_t)a->names.len + 1;
        numbers[n++] = (int64_t)tallies[i].mailbox.len;
        numbers[n++] = tallies[i].tally.last;
        buf_slice(&a->names, tallies[i].mailbox);
    }
    return pg_id_array(&a->numbers, numbers, n) || a->names.error ? X4_ENOMEM : X4_OK;
}

int pg_tally_steps(struct engine *engine, struct store_mailbox_tally *tallies, size_t count)
{
    static const struct pg_scan step = {
        {"bIi", "SELECT $2[i], entries, unread, COALESCE(newest, $2[i + 3])"
                " FROM generate_series(1, cardinality($2), 4) i, LATERAL"
                " (SELECT COUNT(*) entries, COUNT(*) FILTER (WHERE seen = 0) unread, MAX(id) newest"
                " FROM (SELECT id, seen FROM deliveries"
                " WHERE mailbox = substr($1, $2[i + 1]::INTEGER, $2[i + 2]::INTEGER)"
                " AND id + 0 > $2[i + 3] ORDER BY id + 0 LIMIT $3) portion) tally"}};
    struct asked a;
    const int error = ask(&a, tallies, count);
    struct pg_cursor c = pg_cursor(
        engine, &step,
        PG_VALUES({.b = buf_view(&a.names)}, {.b = buf_view(&a.numbers)}, {STORE_TALLY_STEP}));

    c.error = error;
    while (pg_next(&c)) {
        struct store_tally *tally = &tallies[(size_t)pg_int(&c.row) % count].tally;
        const int64_t entries = pg_int(&c.row);

        tally->entries += entries;
        tally->unread += pg_int(&c.row);
        tally->last = pg_int(&c.row);
        tally->complete = entries < STORE_TALLY_STEP;
    }
    buf_free(&a.names);
    buf_free(&a.numbers);
    return pg_end(&c);
}
