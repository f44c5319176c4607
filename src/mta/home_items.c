/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps in memory exactly the items of this node's queues. Others only add items, so reading never
 * changes one that is there. But a read may be ahead of our own completions, or behind our commits:
 * it skips the items that these add or delete. */
#include "mta/cluster.h"

#include "base/error.h"
#include "mta/content.h"
#include "mta/receipt.h"

#include <stdlib.h>

enum {
    IDS_AT_ONCE = 256,
    PAGE_MS = 100, /* sorting into a long list of waiting items must not cost the lease */
    AFTER_ERROR_MS = 5000,
};

static void read_soon(struct mta *mta)
{
    mta->io->ops->timer_set(mta->cluster->reader, 0);
}

static void read_from_start(struct mta *mta, struct mta_queue *q)
{
    q->tenure.reading = true;
    q->tenure.reads_again = false;
    q->tenure.read_to = (struct store_place){.id = 0};
    read_soon(mta);
}

/* A reading that is under way is finished first, or a long queue might never be read to its end. */
void mta_items_read_again(struct mta *mta)
{
    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;) {
        if (q->tenure.reading)
            q->tenure.reads_again = q->tenure.read_to.id != 0;
        else if (mta_is_home(q))
            read_from_start(mta, q);
    }
    mta_receipts_expect(mta->receipts);
}

void mta_items_heard(struct mta *mta, int64_t id)
{
    struct buf *heard = &mta->cluster->heard;

    buf_append(heard, &id, sizeof(id));
    if (heard->error) {
        buf_reset(heard);
        mta_items_read_again(mta);
    }
    read_soon(mta);
}

/* ---- coming and going ------------------------------------------------------------------------ */

void mta_queue_adopt(struct mta *mta, struct mta_queue *q)
{
    q->tenure.holding = MTA_LOADING;
    q->tenure.last_used = mta->cluster->answered_at;
    q->tenure.ceiling = SIZE_MAX / 2;
    mta_queue_note_limit(mta, q);
    read_from_start(mta, q);
    if (q != mta->cluster->upkeep)
        return;
    store_set_upkeep(mta->store, true);
    mta->next_expire_ms = 0;
    mta_receipts_expect(mta->receipts);
}

static void drop_all(struct mta *mta, struct list *items, int64_t *doubt_until_ms)
{
    while (!list_empty(items)) {
        struct mta_item *item = LIST_ITEM(items->prev, struct mta_item, in_place);

        if (item->in_doubt && item->arrival_ms > *doubt_until_ms)
            *doubt_until_ms = item->arrival_ms;
        mta_item_drop(mta, &item);
    }
}

int64_t mta_queue_let_go(struct mta *mta, struct mta_queue *q)
{
    struct mta_tenure *t = &q->tenure;
    int64_t doubt_until_ms = t->holding == MTA_LOADING ? t->doubt_until_ms : 0;

    t->length = mta_queue_length(q);
    t->activation = -1;
    t->holding = MTA_MOVING;
    for (int rank = 0; rank < MTA_RANKS; rank++)
        drop_all(mta, &q->ready[rank], &doubt_until_ms);
    drop_all(mta, &q->waiting, &doubt_until_ms);
    drop_all(mta, &q->held, &doubt_until_ms);
    t->leaving = t->reading = false;
    q->backlog = false;
    if (q == mta->cluster->upkeep)
        store_set_upkeep(mta->store, false);
    return doubt_until_ms;
}

/* ---- reading --------------------------------------------------------------------------------- */

struct reading {
    struct mta *mta;
    struct mta_queue *queue; /* NULL: any */
    unsigned rows;
    int64_t until; /* monotonic */
    bool more;
    int error;
};

/* By an earlier home. That may have had our own items, which are read after their completion. */
static bool may_have_been_sent(const struct mta *mta, const struct mta_item *item)
{
    return item->arrival_ms <= item->queue->tenure.doubt_until_ms &&
           (!mta_queue_is_loaded(item->queue) || store_epoch_of(item->id) == mta->cluster->epoch);
}

static int admit(struct mta *mta, struct mta_queue *q, const struct store_queued *row)
{
    struct mta_item *item;

    if (mta_find_item(mta, row->item.id) || mta_table_find(&mta->cluster->unsettled, row->item.id))
        return X4_OK;
    item = mta_item_load(mta, q, row);
    if (!item)
        return X4_ENOMEM;
    if (!may_have_been_sent(mta, item))
        item->in_doubt = false;
    if (item->place == MTA_PLACE_WAITING)
        mta_housekeeping_by(mta, item->next_ms);
    return X4_OK;
}

static bool read_in_order(void *ctx, const struct store_queued *row)
{
    struct reading *r = ctx;

    if (r->rows++ == 0)
        r->until = mta_now(r->mta) + PAGE_MS;
    r->error = admit(r->mta, r->queue, row);
    if (!r->error)
        r->queue->tenure.read_to = store_place_of(row);
    r->more = r->rows == r->mta->cluster->page || mta_now(r->mta) > r->until;
    return !r->error && !r->more;
}

static void end_reading(struct mta *mta, struct mta_queue *q)
{
    q->tenure.reading = false;
    if (q->tenure.reads_again)
        read_from_start(mta, q);
    if (q->tenure.holding != MTA_LOADING)
        return;
    q->tenure.holding = MTA_OURS;
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_QUEUE_ADOPTED, EV_STR("queue", q->dn),
              EV_INT("count", q->count));
    mta_tell_observer(mta);
}

/* What earlier homes have counted is read before the first item. */
static int scan_page(struct mta *mta, const struct store_page *page, struct reading *r)
{
    const struct mta_queue *q = r->queue;
    const bool is_first = q->tenure.holding == MTA_LOADING && !q->tenure.read_to.id;
    const int error = is_first && *q->dn == '/' ? mta_failed_opens_load(mta, q) : X4_OK;

    return error ? error : store_scan_queue(mta->store, page, read_in_order, r);
}

static void read_page(struct mta *mta, struct mta_queue *q)
{
    const struct store_page page = {slice_str(q->dn), q->tenure.read_to, mta->cluster->page};
    struct reading r = {.mta = mta, .queue = q};
    const int result = scan_page(mta, &page, &r);
    const int error = result && result != X4_ENOTFOUND ? mta_read_result(mta, result) : r.error;

    if (mta->stalled)
        return;
    if (error && !q->tenure.read_at)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_QUEUE_UNREADABLE, EV_STR("queue", q->dn),
                  EV_STR("detail", x4_strerror(error)));
    q->tenure.read_at = error ? mta_now(mta) + AFTER_ERROR_MS : 0;
    if (!error && !r.more)
        end_reading(mta, q);
    mta_kick(q);
}

static bool read_heard_one(void *ctx, const struct store_queued *row)
{
    struct reading *r = ctx;
    char *dn = slice_strdup(row->item.queue);
    struct mta_queue *q = dn ? mta_find_queue(r->mta, dn) : NULL;

    if (!dn)
        r->error = X4_ENOMEM;
    if (q && mta_is_home(q) && strcmp(q->dn, dn) == 0) {
        r->error = admit(r->mta, q, row);
        mta_kick(q);
    }
    free(dn);
    return !r->error;
}

static void read_heard(struct mta *mta)
{
    struct buf *heard = &mta->cluster->heard;
    struct reading r = {.mta = mta};
    int64_t ids[IDS_AT_ONCE];
    const size_t len = heard->len < sizeof(ids) ? heard->len : sizeof(ids);
    int error;

    memcpy(ids, heard->p, len);
    error = store_scan_ids(mta->store, ids, len / sizeof(ids[0]), read_heard_one, &r);
    error = error && error != X4_ENOTFOUND ? mta_read_result(mta, error) : r.error;
    if (mta->stalled)
        return;
    if (error) /* which finds out whose it is */
        mta_items_read_again(mta);
    heard->len -= len;
    memmove(heard->p, heard->p + len, heard->len);
}

/* Fewest items in memory first, so that a long queue does not hold up the others. */
static bool is_read_before(const struct mta_queue *a, const struct mta_queue *b)
{
    return a->tenure.read_at != b->tenure.read_at ? a->tenure.read_at < b->tenure.read_at
                                                  : a->count < b->count;
}

static struct mta_queue *next_to_read(const struct mta *mta)
{
    struct mta_queue *next = NULL;

    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;) {
        if (q->tenure.reading && (!next || is_read_before(q, next)))
            next = q;
    }
    return next;
}

/* The end of a stall calls it again. */
void mta_items_read(void *ctx)
{
    struct mta *mta = ctx;
    struct mta_cluster *c = mta->cluster;
    struct mta_queue *q = next_to_read(mta);
    const int64_t wait = q && q->tenure.read_at ? q->tenure.read_at - mta_now(mta) : 0;

    if (mta->stalled || mta->hurried || c->fenced)
        return;
    if (q)
        mta->io->ops->timer_set(c->reader, wait > 0 ? wait : 0);
    if (q && wait <= 0)
        read_page(mta, q);
    if (c->heard.len && !mta->stalled)
        read_heard(mta);
    if (c->heard.len)
        read_soon(mta);
}

/* ---- our own commits ------------------------------------------------------------------------- */

void mta_items_committing(struct mta *mta, struct store_txn *txn, struct list *items)
{
    LIST_EACH(it, items)
    {
        struct mta_item *item = LIST_ITEM(it, struct mta_item, in_place);

        mta_table_add(&mta->cluster->unsettled, item);
        item->told = !mta_is_home(item->queue);
        if (item->told)
            store_tell(txn, STORE_NEWS_ITEM, item->id, mta_queue_tag(item->queue));
    }
}

/* If the queue has come here meanwhile, its last home may have sent or changed the item. */
void mta_items_committed(struct mta *mta, struct list *items)
{
    LIST_EACH_SAFE(it, items)
    {
        struct mta_item *item = LIST_ITEM(it, struct mta_item, in_place);

        mta_table_remove(&mta->cluster->unsettled, item);
        if (mta_is_home(item->queue) && !item->told)
            continue;
        if (mta_is_home(item->queue))
            mta_items_heard(mta, item->id);
        item->queue->tenure.needs_row = true;
        list_remove(it);
        mta_item_free(item);
    }
}

/* Without memory the item may be read and sent again, as after a crash. */
struct mta_item *mta_ghost_new(struct mta *mta, const struct mta_item *item)
{
    struct mta_item *ghost = mta->cluster ? calloc(1, sizeof(*ghost)) : NULL;

    if (!ghost)
        return NULL;
    ghost->id = item->id;
    ghost->queue = item->queue;
    ghost->queue->tenure.undeleted++;
    mta_table_add(&mta->cluster->unsettled, ghost);
    return ghost;
}

void mta_ghost_free(struct mta *mta, struct mta_item **ghost)
{
    if (!*ghost)
        return;
    (*ghost)->queue->tenure.undeleted--;
    mta_table_remove(&mta->cluster->unsettled, *ghost);
    free(*ghost);
    *ghost = NULL;
}
