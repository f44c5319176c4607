/* SPDX-License-Identifier: Apache-2.0 */
#include "store/postgresql/reader.h"
#include "store/record.h"

#include <assert.h>
#include <stdlib.h>

/* What is damaged is not kept, so that its own read says so. */
static bool is_whole(struct pg_reader *reader, const struct store_object *o, struct slice sums)
{
    return sum_fits_envelope(reader->summer, o, sum_at(sums, 0)) &&
           (!slice_present(o->content) || (o->content.len == o->content_len &&
                                           sum_fits(reader->summer, o->content, sum_at(sums, 1))));
}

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
