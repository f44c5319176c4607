/* SPDX-License-Identifier: Apache-2.0 */
/* The set of all queues in memory. It makes, lists and frees them, finds a queue by the DN of its
 * connector and an item by its id, and tells a connector when its queue has items ready. Queues are
 * in a hash table, because every message needs several lookups. */

#include "conf/directory/index/aftn.h"
#include "conf/schema/dependent.h"
#include "mta/config/config.h"
#include "mta/core/state.h"
#include "mta/queue/sequence.h"

#include <stdlib.h>

enum { BUCKETS_MIN = 64 };

static struct list *bucket_of(const struct mta *mta, const char *dn)
{
    return &mta->queues->by_dn[mta_hash(slice_str(dn)) & (mta->queues->buckets - 1)];
}

/* Rebuilds the hash table. X4_ENOMEM: nothing has changed. */
static int set_buckets(struct mta *mta, size_t count)
{
    struct list *buckets = calloc(count, sizeof(*buckets));

    if (!buckets)
        return X4_ENOMEM;
    for (size_t i = 0; i < count; i++)
        list_init(&buckets[i]);
    free(mta->queues->by_dn);
    mta->queues->by_dn = buckets;
    mta->queues->buckets = count;
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        list_push_back(bucket_of(mta, q->dn), &q->by_dn);
    }
    return X4_OK;
}

int mta_queues_init(struct mta *mta)
{
    list_init(&mta->queues->all);
    mta_sequences_init(mta->queues);
    mta_ages_init(&mta->queues->ages, mta_wall(mta));
    return mta_table_init(&mta->queues->items) ? X4_ENOMEM : set_buckets(mta, BUCKETS_MIN);
}

void mta_queues_free(struct mta *mta)
{
    LIST_FOR_SAFE(struct mta_queue, q, &mta->queues->all, link) {
        for (int i = 0; i <= MTA_RANKS; i++)
            buf_free(&q->marks[i]);
        buf_free(&q->unsorted.slots);
        mta_failed_opens_free(&q->failed_opens);
        free(q->lanes);
        free(q->dn);
        free(q);
    }
    mta_sequences_free(mta->queues);
    mta_flows_free(mta);
    free(mta->queues->by_dn);
    mta_table_free(&mta->queues->items);
}

struct mta_queue *mta_find_queue(const struct mta *mta, const char *dn)
{
    struct list *bucket = bucket_of(mta, dn);

    LIST_FOR(struct mta_queue, q, bucket, by_dn) {
        if (conf_dn_equal(q->dn, dn))
            return q;
    }
    return NULL;
}

static void read_order(const struct mta *mta, struct mta_queue *q)
{
    const struct conf_object *connector =
        mta->settings ? directory_find(mta_directory(mta), q->dn) : NULL;

    q->keeps_order = connector && conf_keeps_order(connector);
    q->is_air_traffic = q->keeps_order && conf_aftn_is_air_traffic(connector->json);
}

void mta_queues_follow_order(struct mta *mta)
{
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        const bool kept_order = q->keeps_order;

        read_order(mta, q);
        if (q->keeps_order != kept_order)
            mta_queue_resequence(q);
    }
}

struct mta_queue *mta_queue_of(struct mta *mta, const char *dn)
{
    struct mta_queue *q = mta_find_queue(mta, dn);

    if (q)
        return q;
    q = malloc(sizeof(*q));
    if (!q)
        return NULL;
    mta_queue_init(q);
    q->all = mta->queues;
    if (mta->node.ops->assign_queue)
        mta->node.ops->assign_queue(mta, q);
    q->dn = strdup(dn);
    if (!q->dn) {
        free(q);
        return NULL;
    }
    read_order(mta, q);
    list_push_back(&mta->queues->all, &q->link);
    list_push_back(bucket_of(mta, dn), &q->by_dn);
    if (++mta->queues->count > mta->queues->buckets)
        (void)set_buckets(mta, mta->queues->buckets * 2); /* without memory it is only slower */
    return q;
}

struct mta_queue *mta_next_queue(const struct mta *mta, const struct mta_queue *after)
{
    struct list *next = after ? after->link.next : mta->queues->all.next;

    return next == &mta->queues->all ? NULL : LIST_ITEM(next, struct mta_queue, link);
}

size_t mta_quarantine_count(const struct mta *mta)
{
    return mta_queue_length(mta->quarantine);
}

void mta_serve(struct mta_queue *queue, const struct mta_queue_ops *ops, void *ctx)
{
    queue->ops = ops;
    queue->ctx = ctx;
}

void mta_kick(struct mta_queue *queue)
{
    if (queue->ops && queue->ready_count)
        queue->ops->kick(queue->ctx);
}

struct mta_item *mta_find_item(const struct mta *mta, int64_t id)
{
    return mta_table_find(&mta->queues->items, id);
}

size_t mta_item_count(const struct mta *mta)
{
    return mta->queues->items.count;
}
