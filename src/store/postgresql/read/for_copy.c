/* SPDX-License-Identifier: Apache-2.0 */
/* The reads of PostgreSQL that are needed only to copy a store into another (store/copy/copy.h). */
#include "store/copy/copy.h"
#include "store/postgresql/read/read.h"

enum { DIGESTS_AT_ONCE = 10000, NOTES_AT_ONCE = 128 };

static int scan_digests(struct engine *engine, store_digest_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"ib", "SELECT until_ms, digest FROM digests WHERE digest > $2 ORDER BY digest LIMIT $1"},
        1,
        DIGESTS_AT_ONCE};
    struct pg_cursor c = pg_cursor(engine, &scan, NULL);

    for (bool go_on = true; go_on && pg_next(&c);) {
        const int64_t until_ms = pg_int(&c.row);

        go_on = each(ctx, pg_octets(&c.row), until_ms);
    }
    return pg_end(&c);
}

static int scan_notes(struct engine *engine, store_note_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"ibb", "SELECT until_ms, json, topic, name FROM notes WHERE (topic, name) > ($2, $3)"
                " AND topic NOT IN (" PG_SUMS_TOPIC ", " PG_CHUNK_TOPIC ", " PG_TAIL_TOPIC ")"
                " ORDER BY topic, name LIMIT $1"},
        2,
        NOTES_AT_ONCE};
    struct pg_cursor c = pg_cursor(engine, &scan, NULL);

    for (bool go_on = true; go_on && pg_next(&c);) {
        struct store_note note = {.until_ms = pg_int(&c.row)};

        note.json = pg_octets(&c.row);
        note.topic = pg_octets(&c.row);
        note.key = pg_octets(&c.row);
        go_on = each(ctx, &note);
    }
    return pg_end(&c);
}

/* The id of a delivery is the value of a counter, followed by 12 bits. */
static int highest_epoch(struct engine *engine, int64_t *out)
{
    static const struct pg_scan get = {
        {"i", "SELECT GREATEST($1, (SELECT MAX(id) >> 32 FROM deliveries),"
              " (SELECT MAX(value) >> 20 FROM meta WHERE name LIKE 'counter %'))"}};
    struct pg_cursor c = pg_cursor(engine, &get, PG_VALUES({engine->epoch}));

    if (pg_find(&c))
        *out = pg_int(&c.row);
    return pg_end(&c);
}

const struct engine_copy_ops pg_copy_ops = {scan_digests, scan_notes, highest_epoch};
