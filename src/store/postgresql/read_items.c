/* SPDX-License-Identifier: Apache-2.0 */
/* Many items with their objects in one round trip, see store/items.h. */
#include "store/postgresql/reader.h"

/* clang-format off */

/* A row for each wish, until the octets before it have reached $3. Taking the length of a value
 * does not read it. $2 has numbers of enum store_item_part. */
static const struct pg_scan read_items = {{"IIi",
    "SELECT " PG_QUEUED ", envelope, content,"
    " CASE WHEN envelope IS NOT NULL THEN" PG_SUMS("object_id", "1", "16") " END"
    " FROM (SELECT n, i.*, o.*,"
    "  SUM(length(recipients) + COALESCE(length(envelope), 0) + COALESCE(length(content), 0))"
    "   OVER (ORDER BY n ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS earlier"
    "  FROM unnest($1, $2) WITH ORDINALITY w (item, part, n)"
    "  LEFT JOIN LATERAL (SELECT * FROM items WHERE id = item OFFSET 0) i ON TRUE"
    "  LEFT JOIN LATERAL (SELECT envelope, CASE WHEN part = 2 THEN content END AS content"
    "   FROM objects WHERE id = i.object_id AND part > 0 OFFSET 0) o ON TRUE) r"
    " WHERE earlier IS NULL OR earlier < $3 ORDER BY n"}};

/* clang-format on */

static struct store_item_rows rows_of(struct pg_row *row, struct summer *summer)
{
    struct store_item_rows out = {X4_ENOTFOUND, X4_ENOTFOUND};
    struct store_object *o = &out.object;
    struct store_queued queued;
    struct slice sums;

    if (PQgetisnull(row->rows, row->row, 0))
        return out;
    queued = pg_queued_of(row);
    out.item = queued.item;
    out.item_error = X4_OK;
    *o = queued.object;
    o->envelope = pg_octets(row);
    o->content = pg_octets(row);
    sums = pg_octets(row);
    if (slice_present(o->envelope))
        out.object_error = sum_fits_envelope(summer, o, sum_at(sums, 0)) ? X4_OK : X4_EDAMAGED;
    if (slice_present(o->content) && (out.object_error || o->content.len != o->content_len ||
                                      !sum_fits(summer, o->content, sum_at(sums, 1))))
        o->content = SLICE_NONE;
    return out;
}

static int give_rows(struct engine *engine, const struct store_item_query *query, struct slice ids,
                     struct slice parts)
{
    struct pg_cursor c = pg_cursor(engine, &read_items,
                                   PG_VALUES({.b = ids}, {.b = parts}, {(int64_t)query->octets}));

    while (pg_next(&c)) {
        const struct store_item_rows rows = rows_of(&c.row, pg_of(engine)->reader.summer);

        query->each(query->ctx, &rows);
    }
    return pg_end(&c);
}

int pg_read_items(struct engine *engine, const struct store_item_query *query)
{
    struct buf ids, parts;
    int rc;

    buf_init(&ids, TXN_OCTETS_MAX);
    buf_init(&parts, TXN_OCTETS_MAX);
    pg_array_begin(&ids, 'I', query->count);
    pg_array_begin(&parts, 'I', query->count);
    for (size_t i = 0; i < query->count; i++) {
        pg_array_add(&ids, 'I', (union pg_value){query->wishes[i].id});
        pg_array_add(&parts, 'I', (union pg_value){query->wishes[i].part});
    }
    rc = ids.error ? ids.error : parts.error;
    if (!rc)
        rc = give_rows(engine, query, buf_view(&ids), buf_view(&parts));
    buf_free(&ids);
    buf_free(&parts);
    return rc;
}
