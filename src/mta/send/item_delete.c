/* SPDX-License-Identifier: Apache-2.0 */
/* Deletes queue items that were sent. Nobody waits for the deletion: after a crash the item is sent
 * again, and the peer drops the duplicate. So it is written with the next flush instead of causing
 * one (store_set_lazy()). If it fails it is tried again, because the item would otherwise be sent
 * once more after a later restart, when the peer no longer remembers it. The
 * transfer's tracking record is part of each attempt, or the recipients would seem queued forever.
 */

#include "base/units.h"
#include "mta/core/clock.h"
#include "mta/retain/track.h"
#include "mta/send/send.h"
#include "mta/work/work.h"
#include "store/database.h"

#include <stdlib.h>

struct gone {
    struct list link; /* in mta->send->unfinished_deletes */
    struct mta *mta;
    int64_t item_id, object_id;
    struct mta_item *tombstone;
    struct mta_transfer_record record;
};

static void record_write(struct mta *mta, struct store_txn *txn,
                         const struct mta_transfer_record *r)
{
    const struct mta_tracked tracked = {r->mts_id, "transfer-out", r->recipients};

    mta_track_recipients(mta, txn, &tracked, json_incref(r->detail));
}

static void record_free(struct mta_transfer_record *r)
{
    free(r->mts_id);
    json_decref(r->recipients);
    json_decref(r->detail);
}

static void gone_free(struct gone *g)
{
    if (g->mta->node.ops->tombstone_free)
        g->mta->node.ops->tombstone_free(g->mta, g->tombstone);
    record_free(&g->record);
    free(g);
}

static void committed(void *ctx, int result)
{
    struct gone *g = ctx;
    struct mta *mta = g->mta;

    if (result == X4_OK || result == X4_EFENCED) {
        gone_free(g);
        return;
    }
    if (list_empty(&mta->send->unfinished_deletes)) {
        mta_log_write_failure(mta, result);
        /* The queue cannot move to another node until the deletion is done. So it is retried soon,
         * unless each further failure would be logged. */
        mta->send->retry_deletes_at = mta_retry_time(
            mta, store_reports_as_condition(mta->store, result) ? SECOND_MS : MTA_REPAIR_MS);
        mta_housekeeping_by(mta, mta->send->retry_deletes_at);
    }
    list_push_back(&mta->send->unfinished_deletes, &g->link);
}

void mta_delete_sent(struct mta *mta, const struct mta_item *item,
                     struct mta_transfer_record record, struct store_txn **txn)
{
    struct gone *g = calloc(1, sizeof(*g));

    if (item->in_doubt) /* The peer may have received it twice, with two outcomes. */
        json_object_set_new(record.detail, "in-doubt", json_true());
    record_write(mta, *txn, &record);
    store_delete_item(*txn, item->id, item->object_id);
    if (!g) { /* out of memory: this deletion is not tried again */
        record_free(&record);
        store_commit(txn, NULL, NULL);
        return;
    }
    *g = (struct gone){
        .mta = mta, .item_id = item->id, .object_id = item->object_id, .record = record};
    list_init(&g->link);
    if (mta->node.ops->tombstone_new)
        g->tombstone = mta->node.ops->tombstone_new(mta, item);
    store_set_lazy(*txn);
    store_commit(txn, committed, g);
}

void mta_retry_deletes(struct mta *mta)
{
    if (mta_wall(mta) < mta->send->retry_deletes_at)
        return;
    LIST_FOR_SAFE(struct gone, g, &mta->send->unfinished_deletes, link) {
        struct store_txn *txn = store_begin(mta->store);

        if (!txn)
            continue;
        list_remove(&g->link);
        record_write(mta, txn, &g->record);
        store_delete_item(txn, g->item_id, g->object_id);
        store_set_lazy(txn);
        store_commit(&txn, committed, g);
    }
}

void mta_free_deletes(struct mta *mta)
{
    LIST_FOR_SAFE(struct gone, g, &mta->send->unfinished_deletes, link)
        gone_free(g);
}
