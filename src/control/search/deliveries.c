/* SPDX-License-Identifier: Apache-2.0 */
#include "control/search/deliveries.h"

#include "base/error.h"

enum { HEAD_OCTETS_PER_WORK = 1024 }; /* which are only copied and checked */

int deliveries_scan(struct search *s, struct store *reader,
                    bool (*take)(void *s, const struct store_delivery *delivery))
{
    const struct delivery_search *d = (struct delivery_search *)s;

    if (d->oldest_first)
        return store_scan_deliveries_after(reader, slice_str(d->mailbox), s->cursor, take, s);
    return store_scan_deliveries_before(reader, slice_str(d->mailbox),
                                        s->cursor ? s->cursor : INT64_MAX, take, s);
}

struct loading {
    struct delivery_search *d;
    void **rows;
};

static bool offer_row(void *ctx, const struct store_row *stored)
{
    const struct loading *l = ctx;
    struct search *s = &l->d->search;

    if (stored->error == X4_ENOTFOUND) /* deleted since the scan */
        return search_skip(s);
    search_charge(s, stored->object.envelope.len);
    s->work += stored->head.len / HEAD_OCTETS_PER_WORK;
    return l->d->offer(s, l->rows[stored->index], stored);
}

int deliveries_load(struct search *s, struct store *reader, void **rows, size_t count)
{
    struct loading l = {(struct delivery_search *)s, rows};
    int64_t ids[SEARCH_LOADED_AT_ONCE];

    for (size_t i = 0; i < count; i++)
        ids[i] = ((const struct store_delivery *)rows[i])->id;
    return store_get_rows(
        reader, &(struct store_rows_wanted){STORE_OF_DELIVERIES, ids, count, l.d->needs_heads},
        offer_row, &l);
}
