/* SPDX-License-Identifier: Apache-2.0 */
/* Reads many rows from PostgreSQL in one round trip (store/batch.h): queue items and mailbox
 * entries with their messages, digests, tracking records, totals of mailboxes, and notes. A
 * statement takes its keys as an array, and n is the place of a key in it, counted from 1. "OFFSET
 * 0" makes the server look each key up by itself, whatever it thinks of the size of the table. */
#include "store/postgresql/read/read.h"

enum { OCTETS_AT_ONCE = 4 * 1024 * 1024, RECORDS_AT_ONCE = 1000 };

/* ---- items or deliveries, with their objects ------------------------------------------------- */

/* clang-format off */
/* The result ends with the row at which its size reaches $1 octets. Adding up the sizes is cheap,
 * because length() does not read a value. $2 is the length of a chunk, and $4 has numbers of enum
 * store_part. */
#define ROWS(columns, table, own_octets)                                                           \
    "SELECT " columns ", oid, {object*}, stored,"                                                  \
    " CASE WHEN oid IS NOT NULL THEN" PG_SUMS("oid", "1", "16") " END, CASE WHEN has_head THEN"    \
    "  COALESCE(inside, (SELECT data FROM chunks WHERE content = chunked AND seq = 0)) END"        \
    " FROM (SELECT n, r.*, o.*, SUM(COALESCE(" own_octets ", 0) + COALESCE(length(stored), 0)"     \
    "   + CASE WHEN has_head THEN LEAST(content_len, $2) ELSE 0 END)"                              \
    "   OVER (ORDER BY n ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS earlier"             \
    "  FROM unnest($3, $4) WITH ORDINALITY u (wanted, part, n)"                                    \
    "  LEFT JOIN LATERAL (SELECT " columns " FROM " table " WHERE id = wanted OFFSET 0) r ON TRUE" \
    "  LEFT JOIN LATERAL (SELECT id AS oid, {object*}, envelope AS stored, chunked,"               \
    "   content AS inside, kind <> 2 AND (part = 1 OR part = 2 AND content_len <= $2) AS has_head" \
    "   FROM objects WHERE id = r.object_id AND part <> 3 OFFSET 0) o ON TRUE) found"              \
    " WHERE COALESCE(earlier, 0) < $1 ORDER BY n"
/* clang-format on */

static void check_head(struct checksummer *checksummer, struct store_row *row, struct slice sums)
{
    const uint64_t len = row->object.content_len;

    row->head_is_damaged =
        row->head.len != (len < LIMIT_CHUNK ? len : LIMIT_CHUNK) ||
        (len > 0 && !checksum_matches(checksummer, row->head, checksum_at(sums, 1)));
    if (row->head_is_damaged || len == 0)
        row->head = SLICE_LIT("");
}

static struct store_row row_of(struct pg_cursor *c, const struct store_rows_wanted *wanted,
                               size_t index)
{
    const enum store_part part = store_part_of(wanted, index);
    struct checksummer *checksummer = pg_of(c->engine)->reader.checksummer;
    struct store_row row = {.index = index};
    struct slice sums;

    if (wanted->table == STORE_OF_ITEMS)
        pg_record(&c->row, &record_item, &row.item);
    else if (wanted->table == STORE_OF_DELIVERIES)
        pg_record(&c->row, &record_delivery, &row.delivery);
    else
        (void)pg_int(&c->row);
    row.object.id = pg_int(&c->row);
    pg_record(&c->row, &record_object, &row.object);
    row.object.envelope = pg_octets(&c->row);
    sums = pg_octets(&c->row);
    row.head = pg_octets(&c->row);
    if (part == STORE_PART_NONE)
        row.error = row.item.id || row.delivery.id || wanted->table == STORE_OF_OBJECTS
                        ? X4_OK
                        : X4_ENOTFOUND;
    else if (!row.object.id)
        row.error = row.item.id || row.delivery.id ? X4_EMISSING : X4_ENOTFOUND;
    else if (!checksum_matches_envelope(checksummer, &row.object, checksum_at(sums, 0)))
        row.error = X4_EDAMAGED;
    if (row.object.id && store_part_has_head(part, &row.object))
        check_head(checksummer, &row, sums);
    return row;
}

static int get_rows(struct engine *engine, const struct store_rows_wanted *wanted,
                    store_row_fn *each, void *ctx)
{
    static const struct pg_scan scans[] = {
        [STORE_OF_ITEMS] = {{"iiII", ROWS(PG_ITEM, "items", "length(recipients)")}},
        [STORE_OF_DELIVERIES] = {{"iiII", ROWS(PG_DELIVERY, "deliveries", "0")}},
        [STORE_OF_OBJECTS] = {
            {"iiII", ROWS("object_id", "(SELECT wanted AS id, wanted AS object_id) s", "0")}}};
    const int64_t octets = wanted->octets ? (int64_t)wanted->octets : OCTETS_AT_ONCE;
    bool go_on = true;
    size_t at = 0;
    int rc;

    do {
        struct pg_cursor c = pg_cursor_for_keys(
            engine, &scans[wanted->table], PG_VALUES({octets}, {LIMIT_CHUNK}), wanted->count - at);

        for (size_t n = at; n < wanted->count; n++)
            pg_add_key(&c, PG_VALUES({wanted->ids[n]}, {store_part_of(wanted, n)}));
        while (go_on && pg_next(&c)) {
            const struct store_row row = row_of(&c, wanted, at++);

            go_on = each(ctx, &row);
        }
        rc = pg_end(&c);
    } while (!rc && go_on && !wanted->octets && at < wanted->count);
    return rc;
}

/* ---- digests --------------------------------------------------------------------------------- */

static int find_digests(struct engine *engine, const struct slice *digests, size_t count,
                        bool *stored)
{
    static const struct pg_scan find = {
        {"B", "SELECT n FROM unnest($1) WITH ORDINALITY u (wanted, n)"
              " WHERE EXISTS (SELECT FROM digests WHERE digest = wanted OFFSET 0)"}};
    struct pg_cursor c = pg_cursor_for_keys(engine, &find, NULL, count);

    for (size_t n = 0; n < count; n++) {
        pg_add_key(&c, PG_VALUES({.b = digests[n]}));
        stored[n] = false;
    }
    while (pg_next(&c))
        stored[pg_int(&c.row) - 1] = true;
    return pg_end(&c);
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
    struct store_track track;
    struct pg_cursor c =
        pg_cursor_for_keys(engine, &scan, PG_VALUES({1}, {wanted->after}), wanted->count);

    for (size_t n = 0; n < wanted->count; n++)
        pg_add_key(&c, PG_VALUES({.b = wanted->mts_ids[n]}));
    while (pg_next_record(&c, &record_track, &track) &&
           each(ctx, (size_t)pg_int(&c.row) - 1, &track))
        ;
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

static int get_totals(struct engine *engine, struct store_total *totals, size_t count)
{
    static const struct pg_scan find = {
        {"B",
         "SELECT n, sums.*,"
         " (SELECT id FROM deliveries WHERE mailbox = wanted ORDER BY id + 0 DESC LIMIT 1)"
         " FROM unnest($1) WITH ORDINALITY u (wanted, n), LATERAL (SELECT SUM(entries)::BIGINT,"
         " SUM(unread)::BIGINT, SUM(octets)::BIGINT FROM {totals} t WHERE mailbox = wanted) sums"}};
    struct pg_cursor c = pg_cursor_for_keys(engine, &find, NULL, count);

    for (size_t n = 0; n < count; n++)
        pg_add_key(&c, PG_VALUES({.b = totals[n].mailbox}));
    while (pg_next(&c)) {
        struct store_total *total = &totals[pg_int(&c.row) - 1];

        total->entries = pg_int(&c.row);
        total->unread = pg_int(&c.row);
        total->octets = pg_int(&c.row);
        total->last = pg_int(&c.row);
    }
    return pg_end(&c);
}

static bool lacks_totals(struct engine *engine)
{
    return pg_of(engine)->node->schema_version < SQL_SHARED_TOTALS_SCHEMA;
}

/* ---- notes ----------------------------------------------------------------------------------- */

#define NOTES(backward, order)                                                                     \
    "(SELECT " PG_NOTE " FROM notes WHERE backward = " backward " AND topic = wanted"              \
    " AND name BETWEEN low AND high ORDER BY name " order " LIMIT $1)"

static int scan_note_ranges(struct engine *engine, const struct store_notes_wanted *wanted,
                            store_notes_fn *each, void *ctx)
{
    /* clang-format off */
    static const struct pg_scan scan = {
        {"iBBBI", "SELECT found.*, n"
                  " FROM unnest($2, $3, $4, $5) WITH ORDINALITY u (wanted, low, high, backward, n),"
                  " LATERAL (" NOTES("0", "ASC") " UNION ALL " NOTES("1", "DESC") ") found"
                  " ORDER BY n, CASE backward WHEN 0 THEN name END, name DESC"}};
    /* clang-format on */
    struct store_note note;
    struct pg_cursor c =
        pg_cursor_for_keys(engine, &scan, PG_VALUES({wanted->most}), wanted->count);

    for (const struct store_note_range *r = wanted->ranges; r < wanted->ranges + wanted->count; r++)
        pg_add_key(&c, PG_VALUES({.b = r->topic}, {.b = r->first}, {.b = r->last}, {r->backward}));
    while (pg_next_record(&c, &record_note, &note))
        each(ctx, (size_t)pg_int(&c.row) - 1, &note);
    return pg_end(&c);
}

const struct engine_batch_ops pg_batch_ops = {.get_rows = get_rows,
                                              .find_digests = find_digests,
                                              .scan_tracks = scan_tracks,
                                              .find_track_since = find_track_since,
                                              .get_totals = get_totals,
                                              .lacks_totals = lacks_totals,
                                              .scan_note_ranges = scan_note_ranges};
