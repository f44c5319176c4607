/* SPDX-License-Identifier: Apache-2.0 */
/* Moves the items of a renamed connector to the queue of its new name. They are not routed anew:
 * each keeps its number, its attempts, an operator's hold, and all that makes a repeated copy the
 * same as the first. Each item has a transaction of its own, so after a crash the rest are found in
 * the old queue, as are those that another node has put there before it knew of the rename. */
#include "mta/requeue/batch.h"
#include "mta/requeue/item_decision.h"
#include "mta/spool/send_clearance.h"
#include "mta/work/commit.h"

#include <stdlib.h>

enum { HELD_REST_MS = 60 * 1000 };

static int put_row(struct mta *mta, const struct mta_item *item, const struct mta_item *moved,
                   struct store_txn *txn)
{
    struct mta_recipients recipients;
    struct store_item row;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = mta_item_read(item, &arena, &recipients);
    if (!error) {
        recipients.history.form = mta_clearance_form(item);
        recipients.history.entered_ms = mta_wall(mta);
        row = *item->rows->row;
        row.queue = slice_str(moved->queue->dn);
        if (item->place != MTA_PLACE_HELD) /* A hold in memory must not reach the store. */
            row.state = mta_stored_state((enum mta_place)item->place);
        row.attempts = moved->attempts;
        row.next_ms = moved->next_ms;
        row.recipients = mta_recipients_write(&arena, &recipients);
        error = slice_present(row.recipients) ? X4_OK : X4_ENOMEM;
    }
    if (!error)
        store_set_item(txn, &row);
    arena_free(&arena);
    return error;
}

/* The item as it will be in the other queue, which it enters when that is durable. */
static struct mta_item *copy_for(const struct mta_item *item, struct mta_queue *to)
{
    struct mta_item *moved = malloc(sizeof(*moved));

    if (!moved)
        return NULL;
    *moved = *item;
    list_init(&moved->in_place);
    list_init(&moved->by_id);
    list_init(&moved->by_age);
    memset(moved->heap_slot, 0, sizeof(moved->heap_slot));
    moved->sequence = NULL;
    moved->queue = to;
    moved->content = NULL;
    moved->rows = NULL;
    moved->attempts = mta_item_attempts(item);
    moved->next_ms = 0;
    moved->no_route = 0;
    moved->uncleared = false;
    moved->taken_from = item->place;
    moved->place = MTA_PLACE_NONE;
    return moved;
}

/* A held item that could not be moved is back in its list at once, and must not be tried again
 * without a pause. */
static void committed(void *ctx, int result)
{
    struct mta_queue *from = ctx;

    from->has_unmovable |= result != X4_OK;
}

static int move_item(struct mta *mta, struct mta_item *item, struct mta_queue *to)
{
    struct mta_pending *p = calloc(1, sizeof(*p));
    struct store_txn *txn = store_begin(mta->store);
    struct mta_item *moved = copy_for(item, to);
    const int error = p && txn && moved ? put_row(mta, item, moved, txn) : X4_ENOMEM;

    mta_queue_move(item, MTA_PLACE_TAKEN);
    if (error) {
        store_abandon(&txn);
        free(moved);
        free(p);
        return error;
    }
    *p = (struct mta_pending){.mta = mta, .replaced = item, .done = committed, .ctx = item->queue};
    list_init(&p->link);
    list_init(&p->items);
    list_push_back(&p->items, &moved->in_place);
    if (mta->node.ops->announce_items)
        mta->node.ops->announce_items(mta, txn, &p->items);
    store_commit(&txn, mta_pending_committed, p);
    return X4_OK;
}

static struct mta_item *next_to_move(const struct mta *mta, struct mta_queue *q)
{
    struct mta_item *ready = mta_queue_first(q, MTA_RANK_NON_URGENT);

    if (q->has_unmovable)
        q->held_rest_until = mta_now(mta) + HELD_REST_MS;
    q->has_unmovable = false;
    if (ready || list_empty(&q->held) || mta_now(mta) < q->held_rest_until)
        return ready;
    return LIST_ITEM(q->held.next, struct mta_item, in_place);
}

size_t mta_queue_follow_rename(struct mta *mta, struct mta_queue *q, const char *dn, size_t most)
{
    struct mta_queue *to = mta_queue_of(mta, dn);
    struct mta_item *item;
    size_t n = 0;

    for (; to && n < most && !q->ownership.leaving && !mta_batch_is_full(mta) &&
           (item = next_to_move(mta, q)) != NULL && !mta_batch_must_wait(mta, item, false);
         n++) {
        const bool is_held = item->place == MTA_PLACE_HELD;
        const int error = move_item(mta, item, to);

        q->has_unmovable |= error && is_held;
        if (error && is_held)
            mta_queue_move(item, MTA_PLACE_HELD);
        else if (error)
            mta_damage_set_aside(mta, item, error);
    }
    return n;
}
