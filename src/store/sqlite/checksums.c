/* SPDX-License-Identifier: Apache-2.0 */
/* Stores and verifies the checksums (store/checksum.h) in the SQLite store. Neither SQLite nor most
 * file systems notice when data has changed on the disk, and a hole in a file reads as zeros. So
 * each envelope and each chunk has a checksum, which every read verifies. An object's sums are one
 * row of the table `sums`; an old object may have none. When the store is opened,
 * this file also finds and marks the contents that were cut off a truncated file. */
#include "store/sqlite/sqlite.h"

/* ---- writing --------------------------------------------------------------------------------- */

static void begin_sums(struct buf *sums, uint64_t of_envelope)
{
    buf_init(sums, CHECKSUM_OCTETS + CONTENTS_SUMS_OCTETS + CHECKSUM_OCTETS);
    checksum_append(sums, of_envelope);
}

/* Stores the list and frees it. If the row exists, SQL_PUT_SUMS replaces only the chunks' sums,
 * and SQL_PUT_ENVELOPE_SUM only the envelope's. */
static int store_sums(struct conn *c, enum sql_id how, int64_t id, struct buf *sums)
{
    const int rc = sums->error ? conn_refuse(c, X4_ENOMEM, "out of memory: object", id)
                               : query_run(QUERY(c, how, AS_INT(id), AS_BLOB(buf_view(sums))));

    buf_free(sums);
    return rc;
}

int sums_put(struct engine_sqlite *e, int64_t id, struct slice in_row)
{
    struct buf sums;

    begin_sums(&sums, CHECKSUM_UNKNOWN);
    contents_sums(&e->contents, id < 0 ? -id : id, &sums);
    if (in_row.len)
        checksum_append(&sums, checksum_of(e->contents.checksummer, in_row));
    return store_sums(&e->writer, SQL_PUT_SUMS, id, &sums);
}

int sums_put_object(struct engine_sqlite *e, const struct store_object *object)
{
    struct buf sums;

    begin_sums(&sums, checksum_of_envelope(e->contents.checksummer, object));
    if (object->content.len)
        checksum_append(&sums, checksum_of(e->contents.checksummer, object->content));
    return store_sums(&e->writer, SQL_PUT_ENVELOPE_SUM, object->id, &sums);
}

int sums_delete(struct engine_sqlite *e, int64_t id)
{
    return query_run(QUERY(&e->writer, SQL_DELETE_SUMS, AS_INT(id)));
}

/* ---- opening --------------------------------------------------------------------------------- */

struct placed_content {
    int64_t id; /* of its sums */
    uint64_t len;
    struct slice blocks;
};

/* Marks the chunks that have no sum and reach beyond a file of that size with CHECKSUM_TRUNCATED,
 * so that reading them fails even after the file has grown again. */
static int mark_cut(struct conn *c, const struct placed_content *content, int64_t size)
{
    struct query q = QUERY(c, SQL_GET_SUMS, AS_INT(content->id));
    const struct slice known = query_row(&q) ? query_get(&q, 0) : SLICE_NONE;
    struct place place;
    struct buf sums;
    uint64_t i = 0;
    int rc;

    begin_sums(&sums, CHECKSUM_UNKNOWN);
    for (; (place = contents_place(content->blocks, content->len, i)).len > 0; i++) {
        const int64_t there = size - (int64_t)place.block * LIMIT_CHUNK;
        uint64_t sum = checksum_at(known, i);

        if (sum == CHECKSUM_UNKNOWN && there < place.len)
            sum = CHECKSUM_TRUNCATED + (uint64_t)(there > 0 ? there : 0);
        checksum_append(&sums, sum);
    }
    buf_slice(&sums, slice_from(known, i * CHECKSUM_OCTETS)); /* the sum of a partial's tail */
    rc = query_end(&q);
    if (!rc)
        return store_sums(c, SQL_PUT_SUMS, content->id, &sums);
    buf_free(&sums);
    return rc;
}

static int find_truncated_objects(struct engine_sqlite *e, int64_t size)
{
    struct query q = query_begin(&e->writer, SQL_SCAN_PLACES, NULL);
    struct store_truncated *cut = &e->base.cut;
    int failed = X4_OK;

    while (!failed && query_row(&q)) {
        const struct placed_content content = {query_get_int(&q, 0), (uint64_t)query_get_int(&q, 1),
                                               query_get(&q, 2)};

        if (contents_is_whole(content.blocks, content.len, size))
            continue;
        if (cut->count < STORE_TRUNCATED_NAMED)
            cut->object_ids[cut->count] = content.id;
        cut->count++;
        failed = mark_cut(&e->writer, &content, size);
    }
    return query_end_with(&q, failed);
}

static int restore_sums(struct engine_sqlite *e, int64_t object_id)
{
    struct query q = QUERY(&e->writer, SQL_GET_SUMS, AS_INT(-object_id));

    if (query_row(&q))
        contents_restore_sums(&e->contents, object_id, query_get(&q, 0));
    return query_end(&q);
}

static int open_partials(struct engine_sqlite *e, int64_t size)
{
    struct query q = query_begin(&e->writer, SQL_SCAN_PARTIALS, NULL);
    int failed = X4_OK;

    while (!failed && query_row(&q)) {
        const struct slice blocks = query_get(&q, 3);
        const struct placed_content content = {-query_get_int(&q, 2),
                                               blocks.len / CONTENTS_NUMBER * LIMIT_CHUNK, blocks};

        if (!contents_is_whole(blocks, content.len, size))
            failed = mark_cut(&e->writer, &content, size);
        if (!failed)
            failed = restore_sums(e, -content.id);
    }
    return query_end_with(&q, failed);
}

/* The transaction writes nothing if the file is whole. */
int sums_open(struct engine_sqlite *e)
{
    const int64_t size = contents_size(&e->contents);
    int rc = size < 0 ? files_error((int)size, e->contents.path, e->writer.text, ENGINE_TEXT)
                      : conn_exec(&e->writer, "BEGIN");

    if (!rc && size < (int64_t)e->contents.end * LIMIT_CHUNK)
        rc = find_truncated_objects(e, size);
    if (!rc)
        rc = open_partials(e, size);
    return conn_finish(&e->writer, rc);
}

/* ---- reading --------------------------------------------------------------------------------- */

int sums_of_partial(struct engine_sqlite *e, int64_t object_id, uint32_t seq, uint64_t *sum)
{
    struct query q = QUERY(&e->reader, SQL_GET_SUMS, AS_INT(-object_id));

    *sum = query_row(&q) ? checksum_at(query_get(&q, 0), seq) : CHECKSUM_UNKNOWN;
    return query_end(&q);
}

static int read_chunk(struct engine_sqlite *e, struct place place, void *to)
{
    const int rc = contents_read(&e->contents, place, 0, to, place.len);
    const struct slice chunk = slice_make(to, place.len);

    return rc || checksum_matches(e->checksummer, chunk, place.sum) ? rc : X4_EDAMAGED;
}

/* A reader that wants a part of a chunk mostly wants the rest next, so the checked chunk is kept.
 * If its block has been reused meanwhile, the sum differs. */
int sums_read(struct engine_sqlite *e, struct place place, size_t offset, void *to, size_t len)
{
    struct place *kept = &e->checked;

    if (place.sum == CHECKSUM_UNKNOWN)
        return contents_read(&e->contents, place, offset, to, len);
    if (len == place.len)
        return read_chunk(e, place, to);
    if (kept->len != place.len || kept->block != place.block || kept->sum != place.sum) {
        const int rc = read_chunk(e, place, e->chunk);

        *kept = rc ? (struct place){.len = 0} : place;
        if (rc)
            return rc;
    }
    memcpy(to, e->chunk + offset, len);
    return X4_OK;
}
