/* SPDX-License-Identifier: Apache-2.0 */
/* The reads of SQLite that are needed only to copy a store into another (store/copy/copy.h). */
#include "store/copy/copy.h"
#include "store/sqlite/sqlite.h"

static int scan_digests(struct engine *engine, store_digest_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_DIGESTS);

    while (query_row(&q) && each(ctx, query_get(&q, 0), query_get_int(&q, 1)))
        ;
    return query_end(&q);
}

static int scan_notes(struct engine *engine, store_note_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_ALL_NOTES);

    for (bool go_on = true; go_on && query_row(&q);) {
        const struct store_note note = {query_get(&q, 0), query_get(&q, 1), query_get_int(&q, 2),
                                        query_get(&q, 3)};

        go_on = each(ctx, &note);
    }
    return query_end(&q);
}

/* Opening has chosen an epoch above all others. */
static int highest_epoch(struct engine *engine, int64_t *out)
{
    *out = engine->epoch;
    return X4_OK;
}

const struct engine_copy_ops sqlite_copy_ops = {scan_digests, scan_notes, highest_epoch};
