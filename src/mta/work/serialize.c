/* SPDX-License-Identifier: Apache-2.0 */
/* Makes copies of one message, and reports on it, wait for each other when they arrive together.
 * Each is decided upon only after the commit of the one before, so that it sees what that one has
 * delivered or reported (serialize.h). */
#include "mta/work/serialize.h"

#include <assert.h>

void mta_serializer_init(struct mta_serializer *all)
{
    for (size_t i = 0; i < MTA_SERIALIZER_BUCKETS; i++)
        list_init(&all->bucket[i]);
}

/* If two different messages have the same key, one of them only waits needlessly. */
static uint64_t key_of(const struct mts_apdu *apdu)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);

    return mta_hash(env ? env->identifier.local : apdu->report.content.subject.local);
}

static size_t count_with(const struct mta_serializer *all, uint64_t key)
{
    size_t length = 0;

    LIST_FOR(struct mta_ticket, t, &all->bucket[key % MTA_SERIALIZER_BUCKETS], link)
        length += t->key == key;
    return length;
}

size_t mta_serializer_count(const struct mta_serializer *all, const struct mts_apdu *apdu)
{
    return count_with(all, key_of(apdu));
}

bool mta_serializer_enter(struct mta_serializer *all, struct mta_ticket *t,
                          const struct mts_apdu *apdu, struct mta_decision *decision)
{
    const uint64_t key = key_of(apdu);
    struct list *bucket = &all->bucket[key % MTA_SERIALIZER_BUCKETS];
    const size_t before = count_with(all, key);

    if (t->bucket || before == MTA_SERIALIZER_DEPTH)
        return false;
    *t = (struct mta_ticket){.bucket = bucket, .key = key, .waiting = before ? decision : NULL};
    list_push_back(bucket, &t->link);
    return before > 0;
}

static void take_out(struct mta_ticket *t)
{
    list_remove(&t->link);
    t->bucket = NULL;
}

struct mta_decision *mta_serializer_leave(struct mta_ticket *t)
{
    struct list *bucket = t->bucket;

    assert(!t->waiting);
    if (!bucket)
        return NULL;
    take_out(t);
    LIST_FOR(struct mta_ticket, next, bucket, link) {
        struct mta_decision *decision = next->waiting;

        if (next->key == t->key) {
            next->waiting = NULL;
            return decision;
        }
    }
    return NULL;
}

void mta_serializer_clear(struct mta_serializer *all)
{
    for (size_t i = 0; i < MTA_SERIALIZER_BUCKETS; i++) {
        while (!list_empty(&all->bucket[i])) {
            struct mta_ticket *t = LIST_ITEM(all->bucket[i].next, struct mta_ticket, link);

            take_out(t);
            if (t->waiting)
                t->waiting->ops->drop(t->waiting->ctx);
        }
    }
}
