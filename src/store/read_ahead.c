/* SPDX-License-Identifier: Apache-2.0 */
/* Scans the items on a second thread, so that a start builds its queues while rows are being read.
 * That thread fills one portion while the caller takes the other, and they swap at a barrier. */
#include "store/read_ahead.h"

#include "store/state.h"

enum { PORTION_OCTETS = 1024 * 1024, CACHE_LINE = 64 };

struct read_ahead {
    struct store *store;
    char before[CACHE_LINE]; /* The caller writes to the stack on both sides. */
    pthread_barrier_t swap;
    int result;
    /* In a portion, each struct store_queued is followed by the octets of its item. The first one
     * that is not full is the last. */
    struct buf portions[2], *filling;
    char after[CACHE_LINE];
};

static bool keep_row(void *ctx, const struct store_queued *row)
{
    struct read_ahead *r = ctx;

    buf_append(r->filling, row, sizeof(*row));
    buf_slice(r->filling, row->item.queue);
    buf_slice(r->filling, row->item.recipients);
    if (r->filling->error || r->filling->len < PORTION_OCTETS)
        return !r->filling->error;
    pthread_barrier_wait(&r->swap);
    r->filling = &r->portions[r->filling == r->portions];
    buf_reset(r->filling);
    return true;
}

static void *read_rows(void *ctx)
{
    struct read_ahead *r = ctx;
    const int error = store_scan_items(r->store, keep_row, r);

    r->result = error ? error : r->filling->error;
    if (r->result)
        buf_reset(r->filling);
    pthread_barrier_wait(&r->swap);
    return NULL;
}

static bool give_rows(struct slice portion, store_queued_fn *each, void *ctx)
{
    struct store_queued row;

    for (size_t at = 0; at < portion.len;) {
        memcpy(&row, portion.p + at, sizeof(row));
        row.item.queue.p = portion.p + at + sizeof(row);
        row.item.recipients.p = row.item.queue.p + row.item.queue.len;
        row.item.reason = SLICE_NONE;
        at += sizeof(row) + row.item.queue.len + row.item.recipients.len;
        if (!each(ctx, &row))
            return false;
    }
    return true;
}

int store_scan_items_ahead(struct store *store, store_queued_fn *each, void *ctx)
{
    struct read_ahead r = {store, .filling = r.portions};
    bool wants_more = true, has_more = true;
    pthread_t thread;

    buf_init(&r.portions[0], SIZE_MAX / 2);
    buf_init(&r.portions[1], SIZE_MAX / 2);
    pthread_barrier_init(&r.swap, NULL, 2);
    if (store->fetcher.threaded && pthread_create(&thread, NULL, read_rows, &r) == 0) {
        for (size_t turn = 0; has_more; turn ^= 1) {
            pthread_barrier_wait(&r.swap);
            wants_more = wants_more && give_rows(buf_view(&r.portions[turn]), each, ctx);
            has_more = r.portions[turn].len >= PORTION_OCTETS;
        }
        pthread_join(thread, NULL);
    } else {
        r.result = store_scan_items(store, each, ctx);
    }
    pthread_barrier_destroy(&r.swap);
    buf_free(&r.portions[0]);
    buf_free(&r.portions[1]);
    return r.result;
}
