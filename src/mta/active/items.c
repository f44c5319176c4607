/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps exactly the items of this node's queues in memory, while queues come from and go to other
 * nodes, and while our own commits add and delete items. A new item for another node's queue is
 * announced to that node instead. A sent item leaves a tombstone until its deletion is durable, so
 * that it is not read back from the store. item_fetch.c does the reading. */
#include "mta/active/cluster.h"

#include "mta/receipt/receipt.h"

#include <assert.h>
#include <stdlib.h>

/* ---- queues that come and go ----------------------------------------------------------------- */

static void set_upkeep(struct mta *mta, bool is_ours)
{
    mta->node.lacks_upkeep = !is_ours;
    store_set_upkeep(mta->store, is_ours);
}

void mta_queue_adopt(struct mta *mta, struct mta_queue *q)
{
    assert(q->ownership.holding == MTA_AWAY);
    q->ownership.holding = MTA_LOADING;
    q->ownership.last_used = mta->cluster->answered_at;
    q->ownership.ceiling = SIZE_MAX / 2; /* an audit under way has not counted this queue */
    mta_queue_note_limit(mta, q);
    mta_items_note_move(mta);
    mta_items_read_queue(mta, q);
    if (q != mta->cluster->upkeep)
        return;
    set_upkeep(mta, true);
    mta->clean_up_at = 0;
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

int64_t mta_queue_unload(struct mta *mta, struct mta_queue *q)
{
    struct mta_ownership *t = &q->ownership;
    int64_t doubt_until_ms = t->holding == MTA_LOADING ? t->doubt_until_ms : 0;

    assert(mta_is_home(q));
    mta_items_note_move(mta);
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
        set_upkeep(mta, false);
    return doubt_until_ms;
}

/* ---- our own commits ------------------------------------------------------------------------- */

void mta_items_announce(struct mta *mta, struct store_txn *txn, struct list *items)
{
    LIST_FOR(struct mta_item, item, items, in_place) {
        mta_table_add(&mta->cluster->unsettled, item);
        item->is_announced = !mta_is_home(item->queue);
        if (item->is_announced)
            store_notify(txn, STORE_NOTIFY_ITEM, item->id, mta_queue_tag(item->queue));
    }
}

/* If an announced item's queue has come here during the commit, its last home may have sent or
 * changed the item. So it is read from the store like any other. */
void mta_items_committed(struct mta *mta, struct list *items)
{
    LIST_FOR_SAFE(struct mta_item, item, items, in_place) {
        mta_table_remove(&mta->cluster->unsettled, item);
        if (mta_is_home(item->queue) && !item->is_announced)
            continue;
        if (mta_is_home(item->queue))
            mta_items_fetch_by_id(mta, item->queue, item->id);
        item->queue->ownership.needs_row = true;
        list_remove(&item->in_place);
        mta_item_free(item);
    }
}

/* If there is no memory for the tombstone, the item may be read and sent again, as after a
 * crash. */
struct mta_item *mta_tombstone_new(struct mta *mta, const struct mta_item *item)
{
    struct mta_item *tombstone = calloc(1, sizeof(*tombstone));

    if (!tombstone)
        return NULL;
    tombstone->id = item->id;
    tombstone->queue = item->queue;
    tombstone->queue->ownership.undeleted++;
    mta_table_add(&mta->cluster->unsettled, tombstone);
    return tombstone;
}

void mta_tombstone_free(struct mta *mta, struct mta_item *tombstone)
{
    if (!tombstone)
        return;
    assert(tombstone->queue->ownership.undeleted > 0);
    tombstone->queue->ownership.undeleted--;
    mta_items_note_departure(mta, tombstone->id);
    mta_table_remove(&mta->cluster->unsettled, tombstone);
    free(tombstone);
}
