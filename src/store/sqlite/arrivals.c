/* SPDX-License-Identifier: Apache-2.0 */
/* Scans arrivals with the other records of their messages (store/arrivals.h). The statement joins
 * the two, and this file combines the rows of each arrival. A subquery could do that too, but
 * SQLite would then open its index again for every arrival, which doubles the time of a search. */
#include "base/limits.h"
#include "store/record.h"
#include "store/sqlite/sqlite.h"

struct joined_arrival {
    struct store_arrival arrival;
    struct arena texts; /* of the arrival's record */
    struct buf others;
    size_t other_count;
};

/* The other record's columns begin at `first`, and are NULL if there is no such record. */
static void add_other(struct joined_arrival *j, const struct query *q, int first)
{
    const struct slice mts_id = query_get(q, first);

    if (!slice_present(mts_id))
        return;
    if (!slice_eq(mts_id, j->arrival.record.mts_id))
        buf_u8(&j->others, '?');
    buf_slice(&j->others, query_get(q, first + 1));
    buf_slice(&j->others, query_get(q, first + 2));
    buf_u8(&j->others, '\n');
    j->other_count++;
}

/* Combines the current row with the next rows of the same arrival, up to the limit. */
static int read_arrival(struct joined_arrival *j, struct query *q, bool *has_row)
{
    struct store_track record;
    int error;

    arena_reset(&j->texts);
    buf_reset(&j->others);
    j->other_count = 0;
    error = record_copy(&record_track, &j->texts, query_take(q, &record_track, &record),
                        &j->arrival.record);
    if (error)
        return error;
    const int first_of_other = q->column;

    add_other(j, q, first_of_other);
    while ((*has_row = query_row(q)) && query_get_int(q, 0) == j->arrival.record.number &&
           j->other_count < STORE_OTHERS_LIMIT)
        add_other(j, q, first_of_other);
    j->arrival.others = buf_view(&j->others);
    j->arrival.has_all_others = j->other_count < STORE_OTHERS_LIMIT && !j->others.error;
    return q->error;
}

/* Stops after an arrival that has reached the limit, so that its remaining rows are not read. */
static int scan_until_limit(struct conn *c, struct scan *s, int64_t before,
                            struct joined_arrival *j)
{
    struct query q = QUERY(c, SQL_SCAN_ARRIVALS_WITH_OTHERS, AS_INT(before));
    bool has_row = query_row(&q);
    int error = X4_OK;

    j->other_count = 0;
    while (has_row && !error && !s->has_ended && j->other_count < STORE_OTHERS_LIMIT) {
        error = read_arrival(j, &q, &has_row);
        if (!error)
            s->has_ended = !s->each.arrival(s->ctx, &j->arrival);
    }
    return query_end_with(&q, error);
}

int sqlite_scan_arrivals(struct conn *c, struct scan *s)
{
    struct joined_arrival j = {.other_count = 0};
    int error;

    if (!s->with_others)
        return query_scan(QUERY(c, SQL_SCAN_ARRIVALS, AS_INT(s->id)), s);
    arena_init(&j.texts, TXN_OCTETS_MAX);
    buf_init(&j.others, TXN_OCTETS_MAX);
    error = scan_until_limit(c, s, s->id, &j);
    while (!error && !s->has_ended && j.other_count == STORE_OTHERS_LIMIT)
        error = scan_until_limit(c, s, j.arrival.record.number, &j);
    buf_free(&j.others);
    arena_free(&j.texts);
    return error;
}
