/* SPDX-License-Identifier: Apache-2.0 */
/* Sending an item takes three reads, each a round trip of the event loop. store_will_read() makes
 * that one for many items. A copy is out of date when our writer has touched it, or when its queue
 * was at another node; then the item comes back through a scan. */
#include "store/postgresql/reader.h"
#include "store/record.h"

#include <assert.h>
#include <stdlib.h>

enum { ITEMS = 32, SMALL_OCTETS = 16 * 1024 };

static size_t hash(int64_t object_id, size_t size)
{
    return (size_t)((uint64_t)object_id % size);
}

static struct pg_copy *copy_for(struct pg_reader *reader, int64_t object_id)
{
    return &reader->copies[hash(object_id, PG_COPIES)];
}

static void drop(struct pg_copy *copy)
{
    free(copy->item);
    free(copy->object);
    *copy = (struct pg_copy){.item = NULL};
}

void pg_drop_copies(struct pg_reader *reader, int64_t before_ms)
{
    for (struct pg_copy *copy = reader->copies; copy < reader->copies + PG_COPIES; copy++)
        if (copy->item && copy->read_ms < before_ms)
            drop(copy);
}

void pg_touch(struct pg_writer *w, int64_t object_id)
{
    w->touched[hash(object_id, PG_TOUCHED)] = w->beat + 1;
}

struct pg_copy *pg_find_copy(struct engine_pg *e, int64_t object_id)
{
    struct pg_copy *copy = copy_for(&e->reader, object_id);
    const bool good = copy->object && copy->object->id == object_id &&
                      e->writer.touched[hash(object_id, PG_TOUCHED)] <= copy->beat;

    return good ? copy : NULL;
}

void pg_drop_copy(struct pg_reader *reader, int64_t object_id)
{
    struct pg_copy *copy = copy_for(reader, object_id);

    if (copy->object && copy->object->id == object_id)
        drop(copy);
}

/* What is damaged is not kept, here or in a portion, so that its own read says so. */
static bool is_whole(struct pg_reader *reader, const struct store_object *o, struct slice sums)
{
    return sum_fits_envelope(reader->summer, o, sum_at(sums, 0)) &&
           (!slice_present(o->content) || (o->content.len == o->content_len &&
                                           sum_fits(reader->summer, o->content, sum_at(sums, 1))));
}

static void keep_copy(struct pg_reader *reader, struct pg_row *row, int64_t beat)
{
    struct store_queued queued = pg_queued_of(row);
    struct pg_copy *copy = copy_for(reader, queued.object.id);

    queued.object.envelope = pg_octets(row);
    queued.object.content = pg_octets(row);
    drop(copy);
    if (!is_whole(reader, &queued.object, pg_octets(row)))
        return;
    copy->item = record_clone(&record_item, &queued.item);
    copy->object = record_clone(&record_object, &queued.object);
    copy->beat = beat;
    copy->read_ms = pg_now_ms();
    if (!copy->item || !copy->object)
        drop(copy);
}

/* Fetches few while few are used, as when items are not taken in their order. If this fails, so
 * will the reads. */
static void fetch(struct engine_pg *e, int64_t item_id)
{
    static const struct pg_scan scan = {
        {"iii",
         "SELECT i.*, o.* FROM items f, LATERAL (SELECT " PG_QUEUED " FROM items"
         "  WHERE queue = f.queue AND (rank, arrival_ms, id + 0) >= (f.rank, f.arrival_ms, f.id)"
         "  ORDER BY rank, arrival_ms, id + 0 LIMIT $2) i,"
         " LATERAL (SELECT envelope, CASE WHEN length(content) <= $3 THEN content END," PG_SUMS(
             "objects.id", "1",
             "16") "  FROM objects WHERE id = i.object_id AND length(envelope) <= $3 OFFSET 0) o"
                   " WHERE f.id = $1"}};
    const int64_t beat = e->writer.beat;
    const int64_t count = e->reader.used < ITEMS / 2 ? 2 * e->reader.used + 1 : ITEMS;
    struct pg_cursor c = pg_cursor(&e->base, &scan, PG_VALUES({item_id}, {count}, {SMALL_OCTETS}));

    while (pg_next(&c))
        keep_copy(&e->reader, &c.row, beat);
    (void)pg_end(&c);
    e->reader.used = 0;
}

void pg_will_read(struct engine *engine, int64_t item_id, int64_t object_id)
{
    struct engine_pg *e = pg_of(engine);
    const struct pg_copy *copy = pg_find_copy(e, object_id);

    if (pg_in_portion(engine, item_id, 0))
        return;
    if (!copy || copy->item->id != item_id)
        fetch(e, item_id);
    e->reader.used++;
    e->reader.announced = object_id;
}

/* ---- portions -------------------------------------------------------------------------------- */

/* What is missing, because its envelope is long or after an error, is read by itself. */
void pg_set_portion(struct engine *engine, const int64_t *item_ids, size_t count)
{
    enum { ENVELOPE_OCTETS = 4096 };
    static const struct pg_statement get = {
        "Ii", "SELECT " PG_QUEUED ", envelope," PG_SUMS(
                  "object_id", "1", "8") " FROM items, LATERAL (SELECT envelope FROM objects"
                                         "  WHERE id = object_id AND length(envelope) <= $2 OFFSET "
                                         "0) o WHERE id = ANY ($1)"};
    struct pg_reader *r = &pg_of(engine)->reader;
    struct buf ids;

    assert(count <= STORE_PORTION_MAX);
    PQclear(r->portion.rows);
    r->portion.rows = NULL;
    r->portion.count = 0;
    if (!count)
        return;
    if (pg_id_array(&ids, item_ids, count) == X4_OK)
        (void)pg_read(engine, &get, PG_VALUES({.b = buf_view(&ids)}, {ENVELOPE_OCTETS}),
                      &r->portion.rows);
    buf_free(&ids);
    for (int i = 0; i < PQntuples(r->portion.rows) && i < STORE_PORTION_MAX; i++) {
        struct store_queued *queued = &r->portion.queued[r->portion.count];
        struct pg_row row = {r->portion.rows, i};

        *queued = pg_queued_of(&row);
        queued->object.envelope = pg_octets(&row);
        if (is_whole(r, &queued->object, pg_octets(&row)))
            r->portion.count++;
    }
}

const struct store_queued *pg_in_portion(struct engine *engine, int64_t item_id, int64_t object_id)
{
    const struct pg_reader *r = &pg_of(engine)->reader;

    for (size_t i = 0; i < r->portion.count; i++) {
        if (r->portion.queued[i].item.id == item_id || r->portion.queued[i].object.id == object_id)
            return &r->portion.queued[i];
    }
    return NULL;
}
