/* SPDX-License-Identifier: Apache-2.0 */
/* Plans a file "contents" without gaps, and renumbers its blocks in the database (packing.h). */
#include "store/backup/packing.h"

#include "base/error.h"
#include "store/disk/contents.h"

#include <stdlib.h>

static int find_used_blocks(struct packing *packing, struct conn *database, int64_t file_size)
{
    struct query q = QUERY(database, SQL_SCAN_PLACES_BY_CONTENT, AS_INT(LIMIT_CHUNK));

    while (query_row(&q)) {
        const uint64_t len = (uint64_t)query_get_int(&q, 1);
        const struct slice numbers = query_get(&q, 2);

        if (!contents_is_whole(numbers, len, file_size)) {
            conn_refuse(database, X4_EDAMAGED, "content is missing: object", query_get_int(&q, 0));
            return query_end_with(&q, X4_EDAMAGED);
        }
        for (size_t i = 0; i < numbers.len / CONTENTS_NUMBER; i++) {
            const struct place place = contents_place(numbers, len, i);

            if (packing->blocks[place.block].len == 0) /* Objects may share a content. */
                packing->used++;
            packing->blocks[place.block] = (struct packed_block){place.len, place.block};
        }
    }
    return query_end(&q);
}

int packing_plan(struct packing *packing, struct conn *database, int64_t file_size)
{
    uint32_t gap = 0;
    int error;

    *packing = (struct packing){.total = (uint32_t)(file_size / LIMIT_CHUNK + 1)};
    packing->blocks = calloc(packing->total, sizeof(*packing->blocks));
    if (!packing->blocks)
        return conn_file_error(database, SQLITE_NOMEM);
    error = find_used_blocks(packing, database, file_size);
    if (error)
        return error;
    for (uint32_t block = packing->used; block < packing->total; block++) {
        if (packing->blocks[block].len == 0)
            continue;
        while (packing->blocks[gap].len > 0)
            gap++;
        packing->blocks[block].counterpart = gap;
        packing->blocks[gap++].counterpart = block;
    }
    return X4_OK;
}

/* The SQL function packed(), which translates a list of block numbers. */
static void translate(sqlite3_context *call, int count, sqlite3_value **arguments)
{
    const struct packing *packing = sqlite3_user_data(call);
    const void *octets = sqlite3_value_blob(arguments[0]);
    const struct slice numbers = slice_make(octets, (size_t)sqlite3_value_bytes(arguments[0]));
    struct buf packed;

    (void)count;
    buf_init(&packed, CONTENTS_BLOCKS_OCTETS);
    for (size_t at = 0; at < numbers.len; at += CONTENTS_NUMBER) {
        const uint64_t block = slice_big_endian(slice_sub(numbers, at, CONTENTS_NUMBER));

        if (block < packing->total)
            buf_be32(&packed, packing->blocks[block].counterpart);
        else
            buf_fail(&packed, X4_EDAMAGED);
    }
    if (packed.error)
        sqlite3_result_error(call, x4_strerror(packed.error), -1);
    else
        sqlite3_result_blob64(call, buf_view(&packed).p, packed.len, SQLITE_TRANSIENT);
    buf_free(&packed);
}

int packing_renumber(struct packing *packing, struct conn *database)
{
    static const char sql[] =
        "BEGIN IMMEDIATE;"
        "UPDATE places SET blocks = packed(blocks) WHERE blocks <> packed(blocks);"
        "UPDATE partials SET blocks = packed(blocks) WHERE blocks <> packed(blocks)";

    if (sqlite3_create_function(database->db, "packed", 1, SQLITE_UTF8, packing, translate, NULL,
                                NULL))
        return conn_error(database);
    return conn_finish(database, conn_exec(database, sql));
}

int64_t packing_size(const struct packing *packing)
{
    uint32_t last;

    if (packing->used == 0)
        return 0;
    last = packing->blocks[packing->used - 1].counterpart;
    return (int64_t)(packing->used - 1) * LIMIT_CHUNK + packing->blocks[last].len;
}
