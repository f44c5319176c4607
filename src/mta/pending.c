/* SPDX-License-Identifier: Apache-2.0 */
/* Commits a work, and lets its items enter their queues when it is durable. */
#include "mta/claim.h"
#include "mta/cluster.h"

#include "base/error.h"
#include "store/bulk.h"
#include "store/database.h"

#include <stdlib.h>

static void place_item(struct mta *mta, struct mta_item *item)
{
    struct mta_queue *queue = item->queue;
    enum mta_place place = MTA_PLACE_READY;

    if (queue == mta->quarantine)
        place = MTA_PLACE_HELD;
    else if (item->next_ms)
        place = MTA_PLACE_WAITING;
    mta_item_add(mta, item, queue, place);
}

static void place_items(struct mta_pending *p)
{
    while (!list_empty(&p->items)) {
        struct mta_item *item = LIST_ITEM(p->items.next, struct mta_item, in_place);
        struct mta_queue *queue = item->queue;

        list_remove(&item->in_place);
        place_item(p->mta, item);
        mta_kick(queue);
    }
}

static bool is_known(const struct mta *mta, const uint8_t digest[MTA_DIGEST])
{
    return store_has_digest(mta->store, slice_make(digest, MTA_DIGEST));
}

/* Out of memory: they are deleted at the next start. */
void mta_drop_chunks(struct mta *mta, int64_t object_id)
{
    struct store_txn *txn = store_begin_bulk(mta->store);

    if (!txn)
        return;
    store_drop_chunks(txn, object_id);
    store_commit(&txn, NULL, NULL);
}

enum commit_outcome {
    COMMIT_STORED,
    COMMIT_DUPLICATE, /* another copy of the APDU was accepted at the same moment */
    COMMIT_CONFLICT,  /* another transaction has claimed a recipient: the peer must send again */
    COMMIT_FAILED,
};

static enum commit_outcome outcome_of(const struct mta_pending *p, int result)
{
    if (result != X4_EEXIST) /* which means that a claim existed, see claim.h */
        return result == X4_OK ? COMMIT_STORED : COMMIT_FAILED;
    if (p->mta->cluster) /* a digest that was only read may be lost when the database fails over */
        return COMMIT_CONFLICT;
    return !p->is_resend && is_known(p->mta, p->digest) ? COMMIT_DUPLICATE : COMMIT_CONFLICT;
}

void mta_tell_not_stored(struct mta *mta, int error)
{
    if (!store_tells_of(mta->store, error))
        LOG_EVENT(mta->log, mta_wall(mta),
                  error == X4_EFULL ? EVENT_STORE_FULL : EVENT_STORE_WRITE_FAILED,
                  EV_STR("store", mta->store_name), EV_STR("detail", x4_strerror(error)));
}

static void undo(struct mta_pending *p, int result)
{
    mta_loop_cache_remove(&p->mta->loop_cache, p->digest);
    if (result != X4_EBUSY && result != X4_EFENCED && p->result != X4_EINVAL &&
        p->result != X4_ESTATE) /* see resume.c */
        mta_tell_not_stored(p->mta, result);
    if (p->replaced && result == X4_ENOTFOUND && p->mta->cluster) /* see store_end_item() */
        mta_item_drop(p->mta, &p->replaced);
    if (p->replaced)
        mta_item_retry_later(p->mta, p->replaced);
    mta_free_items(&p->items);
}

void mta_add_counted(struct mta_counters *sum, const struct mta_counters *c)
{
    sum->received += c->received;
    sum->submitted += c->submitted;
    sum->delivered += c->delivered;
    sum->reports_made += c->reports_made;
    sum->non_delivered += c->non_delivered;
    sum->duplicates += c->duplicates;
    sum->quarantined += c->quarantined;
    sum->loops += c->loops;
    sum->dead_letters += c->dead_letters;
}

/* True: the pending work goes on with another transaction. */
static bool settle_with_others(struct mta_pending *p, int result)
{
    struct mta_in *again = p->again;

    mta_items_committed(p->mta, &p->items);
    if (!again)
        return false;
    p->again = NULL;
    if (result)
        mta_free_items(&p->items);
    return mta_in_retry(again, result);
}

void mta_pending_committed(void *ctx, int result)
{
    struct mta_pending *p = ctx;
    struct mta_in *next;

    if (p->result)
        result = p->result;
    if (result == X4_EMISSING && p->kept && p->mta->cluster)
        result = X4_EBUSY; /* the peer has resumed it at another node */
    list_remove(&p->link);
    if (p->mta->cluster && settle_with_others(p, result))
        return;
    if (result && p->received)
        mta_drop_chunks(p->mta, p->received);
    if (p->kept)
        mta_kept_ended(p->mta, p->kept, result);
    switch (outcome_of(p, result)) {
    case COMMIT_STORED:
        if (p->replaced)
            mta_item_drop(p->mta, &p->replaced);
        place_items(p);
        break;
    case COMMIT_DUPLICATE:
        p->mta->counters.duplicates++;
        mta_free_items(&p->items);
        result = X4_OK;
        break;
    case COMMIT_CONFLICT:
        result = X4_EBUSY;
        undo(p, result);
        break;
    case COMMIT_FAILED: undo(p, result); break;
    }
    if (p->done)
        p->done(p->ctx, result);
    next = mta_line_leave(&p->ticket);
    free(p);
    if (next)
        mta_in_finish(next);
}

void mta_pending_fail(struct mta_pending *p, int error)
{
    struct store_txn *txn = store_begin(p->mta->store);

    p->result = error;
    if (txn) { /* an empty transaction calls back in turn, also when the store is closed */
        store_commit(&txn, mta_pending_committed, p);
        return;
    }
    list_push_back(&p->mta->failed, &p->link);
    mta_housekeeping_by(p->mta, mta_wall(p->mta));
}

void mta_item_retry_later(struct mta *mta, struct mta_item *item)
{
    const int64_t later = mta_wall(mta) + MTA_REPAIR_MS;

    if (mta->stalled) { /* nothing is taken until the store answers */
        mta_queue_move(item, (enum mta_place)item->taken_from);
        return;
    }
    if (item->expires_ms < later)
        item->expires_ms = later; /* in memory only */
    if (item->taken_from == MTA_PLACE_HELD) {
        mta_queue_move(item, MTA_PLACE_HELD);
        return;
    }
    item->next_ms = later;
    mta_queue_move(item, MTA_PLACE_WAITING);
    mta_housekeeping_by(mta, later);
}

void mta_work_commit_as(struct mta_work **work, struct mta_pending *p)
{
    struct mta_work *w = *work;

    mta_work_keep_rows(w);
    p->mta = w->mta;
    p->replaced = w->replaced;
    p->is_resend = w->is_resend;
    memcpy(p->digest, w->digest, sizeof(p->digest));
    list_init(&p->items);
    while (!list_empty(&w->items)) {
        struct list *first = w->items.next;

        list_remove(first);
        list_push_back(&p->items, first);
    }
    list_init(&p->link);
    if (w->mta->cluster)
        mta_items_committing(w->mta, w->txn, &p->items);
    store_commit(&w->txn, mta_pending_committed, p);
    mta_work_free(work);
}

int mta_work_replace(struct mta_work **work, struct mta_done done)
{
    struct mta_work *w = *work;
    struct mta_item *item = w->replaced;
    struct mta_pending *p = w->error ? NULL : calloc(1, sizeof(*p));

    if (item->place != MTA_PLACE_TAKEN)
        mta_queue_move(item, MTA_PLACE_TAKEN);
    if (!p) {
        const int error = w->error ? mta_read_result(w->mta, w->error) : X4_ENOMEM;

        if (error == X4_EDAMAGED)
            mta_damage_hold(w->mta, item);
        else
            mta_item_retry_later(w->mta, item);
        mta_work_free(work);
        return error;
    }
    store_end_item(w->txn, item->id, item->object_id);
    p->done = done.fn;
    p->ctx = done.ctx;
    list_init(&p->link);
    mta_work_commit_as(work, p);
    return X4_OK;
}

void mta_in_forget(struct mta_pending *pending)
{
    pending->done = NULL;
}
