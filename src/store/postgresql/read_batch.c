/* SPDX-License-Identifier: Apache-2.0 */
/* The reads of store/batch.h. Each takes its keys as an array, and n is the place of a key in it,
 * from 1. "OFFSET 0" makes the server look each key up by itself, whatever it thinks of the size of
 * the table. */
#include "base/limits.h"
#include "store/batch.h"
#include "store/postgresql/reader.h"

enum { OCTETS_AT_ONCE = 4 * 1024 * 1024, RECORDS_AT_ONCE = 1000 };

static void begin_array(struct buf *array, char type, size_t count)
{
    buf_init(array, TXN_OCTETS_MAX);
    pg_array_begin(array, type, count);
}

static int text_array(struct buf *out, const struct slice *texts, size_t count)
{
    begin_array(out, 'B', count);
    for (size_t i = 0; i < count; i++)
        pg_array_add(out, 'B', (union pg_value){.b = texts[i]});
    return out->error;
}

/* ---- items or deliveries, with their objects ------------------------------------------------- */

/* clang-format off */
/* $2: 0, or the length of a head. The answer ends with the row that takes it beyond $3 octets. */
#define ROWS(columns, table)                                                                       \
    "SELECT " columns ", oid, kind, priority, arrival_ms, content_len, mts_id, source, stored,"    \
    PG_SUMS("oid", "1", "16") ", CASE WHEN $2 > 0 THEN COALESCE(inside,"                           \
    "  (SELECT data FROM chunks WHERE content = chunked AND seq = 0)) END"                         \
    " FROM (SELECT n, r.*, o.*, SUM(octets) OVER (ORDER BY n) - octets AS earlier"                 \
    "  FROM unnest($1) WITH ORDINALITY u (wanted, n)"                                              \
    "  LEFT JOIN LATERAL (SELECT " columns " FROM " table " WHERE id = wanted OFFSET 0) r ON TRUE" \
    "  LEFT JOIN LATERAL (SELECT id AS oid, " PG_REPEATED ", envelope AS stored, chunked,"         \
    "   content AS inside, length(envelope) + LEAST(content_len, $2) AS octets"                    \
    "   FROM objects WHERE id = r.object_id OFFSET 0) o ON TRUE) found"                            \
    " WHERE COALESCE(earlier, 0) < $3 ORDER BY n"
/* clang-format on */

static void check_head(struct summer *summer, struct store_row *row, struct slice sums)
{
    const uint64_t len = row->object.content_len;

    row->head_is_damaged = row->head.len != (len < LIMIT_CHUNK ? len : LIMIT_CHUNK) ||
                           (len > 0 && !sum_fits(summer, row->head, sum_at(sums, 1)));
    if (row->head_is_damaged || len == 0)
        row->head = SLICE_LIT("");
}

static struct store_row row_of(struct pg_cursor *c, const struct store_rows_wanted *wanted)
{
    struct summer *summer = pg_of(c->engine)->reader.summer;
    struct store_row row = {.error = X4_OK};
    struct slice sums;

    if (wanted->table == STORE_OF_ITEMS)
        row.item = pg_item_of(&c->row);
    else if (wanted->table == STORE_OF_DELIVERIES)
        row.delivery = pg_delivery_of(&c->row);
    else
        (void)pg_int(&c->row);
    row.object = pg_object_of(&c->row, pg_int(&c->row));
    row.object.envelope = pg_octets(&c->row);
    sums = pg_octets(&c->row);
    row.head = pg_octets(&c->row);
    if (!row.object.id)
        row.error = row.item.id || row.delivery.id ? X4_EMISSING : X4_ENOTFOUND;
    else if (!sum_fits_envelope(summer, &row.object, sum_at(sums, 0)))
        row.error = X4_EDAMAGED;
    if (row.object.id && wanted->heads && row.object.kind != STORE_PROBE)
        check_head(summer, &row, sums);
    return row;
}

static int get_rows(struct engine *engine, const struct store_rows_wanted *wanted,
                    store_row_fn *each, void *ctx)
{
    static const struct pg_scan scans[] = {
        [STORE_OF_ITEMS] = {{"Iii", ROWS(PG_ITEM, "items")}},
        [STORE_OF_DELIVERIES] = {{"Iii", ROWS(PG_DELIVERY, "deliveries")}},
        [STORE_OF_OBJECTS] = {
            {"Iii", ROWS("object_id", "(SELECT wanted AS id, wanted AS object_id) s")}}};
    const int64_t head_len = wanted->heads ? LIMIT_CHUNK : 0;
    bool go_on = true;
    int rc = X4_OK;

    for (size_t at = 0; !rc && go_on && at < wanted->count;) {
        struct pg_cursor c;
        struct buf ids;

        rc = pg_id_array(&ids, wanted->ids + at, wanted->count - at);
        c = pg_cursor(engine, &scans[wanted->table],
                      PG_VALUES({.b = buf_view(&ids)}, {head_len}, {OCTETS_AT_ONCE}));
        c.error = rc;
        while (go_on && pg_next(&c)) {
            struct store_row row = row_of(&c, wanted);

            row.index = at++;
            go_on = each(ctx, &row);
        }
        rc = pg_end(&c);
        buf_free(&ids);
    }
    return rc;
}

/* ---- tracking -------------------------------------------------------------------------------- */

static int scan_tracks(struct engine *engine, const struct store_tracks_wanted *wanted,
                       store_tracks_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"iiiB", "SELECT " PG_TRACK ", n, id FROM unnest($4) WITH ORDINALITY u (wanted, n),"
                 " LATERAL (SELECT * FROM track WHERE " PG_LOCAL_ID
                 " = substr(wanted, position(';'::BYTEA IN wanted) + 1)"
                 " AND id + 0 > CASE n WHEN $2 THEN $3 ELSE 0 END ORDER BY id + 0 LIMIT $1) t"
                 " WHERE n >= $2 ORDER BY n, id LIMIT $1"},
        .keys = 2,
        .page_max = RECORDS_AT_ONCE,
        .is_long = true};
    struct buf ids;
    const int rc = text_array(&ids, wanted->mts_ids, wanted->count);
    struct pg_cursor c =
        pg_cursor(engine, &scan, PG_VALUES({1}, {wanted->after}, {.b = buf_view(&ids)}));

    c.error = rc;
    for (bool go_on = true; go_on && pg_next(&c);) {
        const struct store_track track = pg_track_of(&c.row);

        go_on = each(ctx, (size_t)pg_int(&c.row) - 1, &track);
    }
    buf_free(&ids);
    return pg_end(&c);
}

/* The bisection of store_find_track_since(), by the server. */
static int find_track_since(struct engine *engine, int64_t time_ms, int64_t *number)
{
    static const struct pg_scan find = {
        {"ii", "WITH RECURSIVE b (low, high) AS (SELECT 0::BIGINT, $2 UNION ALL"
               " SELECT CASE WHEN id IS NULL THEN low + (high - low) / 2 ELSE low END,"
               "  COALESCE(id, high) FROM b LEFT JOIN LATERAL (SELECT id, time_ms FROM track"
               "  WHERE id <= low + (high - low) / 2 ORDER BY id DESC LIMIT 1) t"
               "  ON id > low AND time_ms >= $1 WHERE low + 1 < high)"
               " SELECT MIN(high) FROM b"}};
    struct pg_cursor c = pg_cursor(engine, &find, PG_VALUES({time_ms}, {INT64_MAX}));

    if (pg_find(&c))
        *number = pg_int(&c.row);
    return pg_end(&c);
}

/* ---- mailboxes ------------------------------------------------------------------------------- */

static int tally_mailboxes(struct engine *engine, const struct store_tallies_wanted *wanted)
{
    static const struct pg_scan tally = {
        {"Bii", "SELECT n, COUNT(*), COUNT(*) FILTER (WHERE seen = 0), MAX(id) FROM"
                " (SELECT n, id, seen FROM unnest($1) WITH ORDINALITY u (wanted, n),"
                "  LATERAL (SELECT id, seen FROM deliveries WHERE mailbox = wanted"
                "  AND id + 0 > CASE n WHEN 1 THEN $2 ELSE 0 END ORDER BY id + 0 LIMIT $3) d"
                "  ORDER BY n, id LIMIT $3) portion GROUP BY n ORDER BY n"}};
    struct buf names;
    const int rc = text_array(&names, wanted->mailboxes, wanted->count);
    struct pg_cursor c =
        pg_cursor(engine, &tally,
                  PG_VALUES({.b = buf_view(&names)}, {wanted->tallies[0].last}, {wanted->most}));
    int64_t counted = 0;
    size_t last = 0;

    c.error = rc;
    while (pg_next(&c)) {
        int64_t entries;

        last = (size_t)pg_int(&c.row) - 1;
        entries = pg_int(&c.row);
        counted += entries;
        wanted->tallies[last].entries += entries;
        wanted->tallies[last].unread += pg_int(&c.row);
        wanted->tallies[last].last = pg_int(&c.row);
    }
    for (size_t i = 0; !c.error && i < (counted < wanted->most ? wanted->count : last); i++)
        wanted->tallies[i].complete = true;
    buf_free(&names);
    return pg_end(&c);
}

/* ---- notes ----------------------------------------------------------------------------------- */

#define NOTES(backward, order)                                                                     \
    "(SELECT name, until_ms, json FROM notes WHERE backward = " backward " AND topic = wanted"     \
    " AND name BETWEEN low AND high ORDER BY name " order " LIMIT $5)"

static int scan_note_ranges(struct engine *engine, const struct store_notes_wanted *wanted,
                            store_notes_fn *each, void *ctx)
{
    enum { TOPIC, FIRST, LAST, BACKWARD, ARRAYS };
    /* clang-format off */
    static const struct pg_scan scan = {
        {"BBBIi", "SELECT n, name, until_ms, json"
                  " FROM unnest($1, $2, $3, $4) WITH ORDINALITY u (wanted, low, high, backward, n),"
                  " LATERAL (" NOTES("0", "ASC") " UNION ALL " NOTES("1", "DESC") ") found"
                  " ORDER BY n, CASE backward WHEN 0 THEN name END, name DESC"}};
    /* clang-format on */
    struct buf a[ARRAYS];
    struct pg_cursor c;

    for (int i = 0; i < ARRAYS; i++)
        begin_array(&a[i], scan.statement.types[i], wanted->count);
    for (size_t i = 0; i < wanted->count; i++) {
        pg_array_add(&a[TOPIC], 'B', (union pg_value){.b = wanted->ranges[i].topic});
        pg_array_add(&a[FIRST], 'B', (union pg_value){.b = wanted->ranges[i].first});
        pg_array_add(&a[LAST], 'B', (union pg_value){.b = wanted->ranges[i].last});
        pg_array_add(&a[BACKWARD], 'I', (union pg_value){wanted->ranges[i].backward});
    }
    c = pg_cursor(engine, &scan,
                  PG_VALUES({.b = buf_view(&a[TOPIC])}, {.b = buf_view(&a[FIRST])},
                            {.b = buf_view(&a[LAST])}, {.b = buf_view(&a[BACKWARD])},
                            {wanted->most}));
    for (int i = 0; i < ARRAYS && !c.error; i++)
        c.error = a[i].error;
    while (pg_next(&c)) {
        const size_t index = (size_t)pg_int(&c.row) - 1;
        struct store_note note = {.topic = wanted->ranges[index].topic, .key = pg_octets(&c.row)};

        note.until_ms = pg_int(&c.row);
        note.json = pg_octets(&c.row);
        each(ctx, index, &note);
    }
    for (int i = 0; i < ARRAYS; i++)
        buf_free(&a[i]);
    return pg_end(&c);
}

const struct engine_batch_ops pg_batch_ops = {.get_rows = get_rows,
                                              .scan_tracks = scan_tracks,
                                              .find_track_since = find_track_since,
                                              .tally_mailboxes = tally_mailboxes,
                                              .scan_note_ranges = scan_note_ranges};
