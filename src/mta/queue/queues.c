/* SPDX-License-Identifier: Apache-2.0 */
/* Finds queues by the DN of their connector. A hash table, because every message needs several. */
#include "mta/internal.h"
#include "mta/work/work.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/hash.h"

#include <stdlib.h>

enum { BUCKETS_MIN = 64 };

uint64_t mta_hash(struct slice text)
{
    const uint64_t hash = hash_caseless(HASH_START, text);

    return hash ^ hash >> 32;
}

static struct list *bucket_of(const struct mta *mta, const char *dn)
{
    return &mta->queue_by_dn[mta_hash(slice_str(dn)) & (mta->queue_buckets - 1)];
}

/* Rebuilds the hash table. X4_ENOMEM: nothing has changed. */
static int set_buckets(struct mta *mta, size_t count)
{
    struct list *buckets = calloc(count, sizeof(*buckets));

    if (!buckets)
        return X4_ENOMEM;
    for (size_t i = 0; i < count; i++)
        list_init(&buckets[i]);
    free(mta->queue_by_dn);
    mta->queue_by_dn = buckets;
    mta->queue_buckets = count;
    LIST_EACH(it, &mta->queues)
    {
        struct mta_queue *q = LIST_ITEM(it, struct mta_queue, link);

        list_push_back(bucket_of(mta, q->dn), &q->by_dn);
    }
    return X4_OK;
}

int mta_queues_init(struct mta *mta)
{
    list_init(&mta->queues);
    return set_buckets(mta, BUCKETS_MIN);
}

static void queue_free(struct mta_queue *q)
{
    for (int rank = 0; rank < MTA_RANKS; rank++) {
        mta_free_items(&q->ready[rank]);
        buf_free(&q->marks[rank]);
    }
    mta_free_items(&q->waiting);
    mta_free_items(&q->held);
    mta_free_items(&q->taken);
    mta_failed_opens_free(&q->failed_opens);
    list_remove(&q->link);
    free(q->dn);
    free(q);
}

void mta_queues_free(struct mta *mta)
{
    while (!list_empty(&mta->queues))
        queue_free(LIST_ITEM(mta->queues.next, struct mta_queue, link));
    free(mta->queue_by_dn);
    mta->queue_by_dn = NULL;
}

struct mta_queue *mta_find_queue(const struct mta *mta, const char *dn)
{
    struct list *bucket = bucket_of(mta, dn);

    LIST_EACH(it, bucket)
    {
        struct mta_queue *q = LIST_ITEM(it, struct mta_queue, by_dn);

        if (conf_dn_equal(q->dn, dn))
            return q;
    }
    return NULL;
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
    mta->node.ops->assign_queue(mta, q);
    q->dn = strdup(dn);
    if (!q->dn) {
        free(q);
        return NULL;
    }
    list_push_back(&mta->queues, &q->link);
    list_push_back(bucket_of(mta, dn), &q->by_dn);
    if (++mta->queue_count > mta->queue_buckets)
        (void)set_buckets(mta, mta->queue_buckets * 2); /* without memory it is only slower */
    return q;
}

struct mta_queue *mta_next_queue(const struct mta *mta, const struct mta_queue *after)
{
    struct list *next = after ? after->link.next : mta->queues.next;

    return next == &mta->queues ? NULL : LIST_ITEM(next, struct mta_queue, link);
}

size_t mta_quarantine_count(const struct mta *mta)
{
    return mta_queue_length(mta->quarantine);
}
