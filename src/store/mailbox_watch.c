/* SPDX-License-Identifier: Apache-2.0 */
/* Delivers mailbox change notifications from a transaction to the watchers (mailbox_watch.h). A
 * mailbox is identified by the hash of its name, which fits into a notification to other nodes. A
 * hash collision only causes an unnecessary read. */
#include "store/mailbox_watch.h"

#include "base/hash.h"
#include "store/state.h"

enum {
    ALL_MAILBOXES = 0,
    /* A transaction that changes more mailboxes than this, such as a directory import, notifies all
     * watchers instead. Individual notifications would displace those about queues. */
    ANNOUNCEMENTS_MAX = 2048,
};

struct announcement {
    struct announcement *earlier;
    unsigned place; /* from 1 */
    int64_t mailbox_hash;
    unsigned changes;
};

static int64_t hash_of(struct slice mailbox)
{
    return slice_present(mailbox) ? (int64_t)hash_caseless(HASH_START, mailbox) : ALL_MAILBOXES;
}

static struct list *bucket_of(struct watches *all, int64_t mailbox_hash)
{
    return &all->buckets[(uint64_t)mailbox_hash % WATCH_BUCKETS];
}

/* ---- watching -------------------------------------------------------------------------------- */

void store_watch_mailbox(struct store *store, struct store_watch *watch, struct slice mailbox)
{
    store_unwatch_mailbox(watch);
    watch->mailbox_hash = hash_of(mailbox);
    list_push_back(bucket_of(&store->watches, watch->mailbox_hash), &watch->link);
}

void store_watch_all_mailboxes(struct store *store, struct store_watch *watch)
{
    store_unwatch_mailbox(watch);
    list_push_back(&store->watches.of_all_mailboxes, &watch->link);
}

void store_unwatch_mailbox(struct store_watch *watch)
{
    if (watch->link.next)
        list_remove(&watch->link);
}

/* The watches are set aside and come back one by one, because changed() may end any of them. */
static void tell_bucket(struct list *bucket, int64_t mailbox_hash, unsigned changes)
{
    struct list untold;

    list_init(&untold);
    list_move_all(&untold, bucket);
    while (!list_empty(&untold)) {
        struct store_watch *watch = LIST_ITEM(untold.next, struct store_watch, link);

        list_move_back(bucket, &watch->link);
        if (mailbox_hash == ALL_MAILBOXES || mailbox_hash == watch->mailbox_hash)
            watch->changed(watch->ctx, changes);
    }
}

static void tell(struct watches *all, int64_t mailbox_hash, unsigned changes)
{
    LIST_FOR(struct store_watch, watch, &all->of_all_mailboxes, link) {
        watch->mailbox_hash = mailbox_hash;
        watch->changed(watch->ctx, changes);
    }
    if (mailbox_hash != ALL_MAILBOXES) {
        tell_bucket(bucket_of(all, mailbox_hash), mailbox_hash, changes);
        return;
    }
    for (size_t i = 0; i < WATCH_BUCKETS; i++)
        tell_bucket(&all->buckets[i], ALL_MAILBOXES, changes);
}

/* ---- changes by this node -------------------------------------------------------------------- */

static bool covers(const struct announcement *made, const struct announcement *next)
{
    return (made->mailbox_hash == ALL_MAILBOXES || made->mailbox_hash == next->mailbox_hash) &&
           (made->changes & next->changes) == next->changes;
}

void store_announce(struct store_txn *txn, struct slice mailbox, unsigned changes)
{
    struct announcement *last = txn->announcements;
    struct announcement next = {last, last ? last->place + 1 : 1, hash_of(mailbox), changes};

    if (last && covers(last, &next))
        return;
    if (next.place > ANNOUNCEMENTS_MAX) {
        next.mailbox_hash = ALL_MAILBOXES;
        next.changes = STORE_MAILBOX_ANY;
    }
    txn->announcements = arena_alloc(&txn->arena, sizeof(next));
    if (!txn->announcements) {
        store_fail(txn, X4_ENOMEM);
        return;
    }
    *txn->announcements = next;
    store_notify(txn, STORE_NOTIFY_MAILBOX, next.changes, next.mailbox_hash);
}

void watches_tell_committed(struct store *store, const struct store_txn *txn)
{
    for (const struct announcement *a = txn->announcements; a; a = a->earlier)
        tell(&store->watches, a->mailbox_hash, a->changes);
}

/* ---- changes by other nodes ------------------------------------------------------------------ */

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    for (const struct store_notification *n = notification; n < notification + count; n++) {
        if (n->kind == STORE_NOTIFY_MAILBOX)
            tell(ctx, n->about, (unsigned)n->id);
        else if (n->kind == STORE_NOTIFY_MISSED)
            tell(ctx, ALL_MAILBOXES, STORE_MAILBOX_ANY);
    }
}

/* A node may die between a commit and its notifications. Either fewer nodes are alive afterwards,
 * or one has joined since the last poll, and then the highest epoch has grown. */
static void polled(void *ctx, const struct store_poll *poll)
{
    struct watches *all = ctx;
    bool may_have_missed;
    int64_t highest_epoch = 0;
    size_t living = 0;

    if (!poll)
        return;
    for (size_t i = 0; i < poll->node_count; i++) {
        highest_epoch = poll->nodes[i].epoch;
        living += !poll->nodes[i].dead;
    }
    may_have_missed = living < all->living || highest_epoch > all->highest_epoch;
    all->living = living;
    all->highest_epoch = highest_epoch;
    if (may_have_missed)
        tell(all, ALL_MAILBOXES, STORE_MAILBOX_ANY);
}

/* ---- with the store -------------------------------------------------------------------------- */

void watches_open(struct store *store)
{
    struct watches *all = &store->watches;

    for (size_t i = 0; i < WATCH_BUCKETS; i++)
        list_init(&all->buckets[i]);
    list_init(&all->of_all_mailboxes);
    all->listener = (struct store_listener){.polled = polled, .notified = notified, .ctx = all};
    store_listen(store, &all->listener);
}

void watches_close(struct store *store)
{
    while (!list_empty(&store->watches.of_all_mailboxes))
        list_remove(store->watches.of_all_mailboxes.next);
    for (size_t i = 0; i < WATCH_BUCKETS; i++) {
        while (!list_empty(&store->watches.buckets[i]))
            list_remove(store->watches.buckets[i].next);
    }
}
