/* SPDX-License-Identifier: Apache-2.0 */
/* A mailbox is counted when it is first asked about. From then on its deliveries are added in
 * memory. Deletions are not subtracted, since two transactions may delete the same entry: the
 * mailbox is counted again if it seems full after one. In a shared store it is counted each time,
 * as other nodes deliver too. There a transaction that has been handed over is left to the check
 * at the commit, for the count may include it already. */
#include "store/fill.h"

#include "base/error.h"
#include "base/limits.h"
#include "store/deliver.h"

#include <search.h>
#include <stdlib.h>

struct fill {
    struct slice mailbox;
    int64_t quota;   /* up to which it was counted */
    int64_t stored;  /* entries */
    int64_t pending; /* in transactions that have not ended */
    bool may_be_less;
    size_t refs; /* the store's, and those of changes */
    char name[];
};

struct fill_change {
    struct fill_change *next;
    struct fill *fill;
    bool is_put;
};

static int compare(const void *a, const void *b)
{
    const struct slice *x = a, *y = b;

    return x->len != y->len ? (x->len < y->len ? -1 : 1) : memcmp(x->p, y->p, x->len);
}

static void unref(void *item)
{
    struct fill *fill = item;

    if (--fill->refs == 0)
        free(fill);
}

static struct fill *find(struct store *store, struct slice mailbox)
{
    struct fill **found = tfind(&mailbox, store_fills(store), compare);

    return found ? *found : NULL;
}

static struct fill *add(struct store *store, struct slice mailbox)
{
    struct fill *fill = calloc(1, sizeof(*fill) + mailbox.len);

    if (!fill)
        return NULL;
    fill->mailbox = slice_make(memcpy(fill->name, mailbox.p, mailbox.len), mailbox.len);
    fill->refs = 1;
    if (tsearch(fill, store_fills(store), compare))
        return fill;
    free(fill);
    return NULL;
}

static int count(struct store *store, struct fill *fill, int64_t quota)
{
    struct store_tally tally = {.entries = 0};

    while (!tally.complete && tally.entries < quota) {
        const int error = store_tally_step(store, fill->mailbox, &tally);

        if (error)
            return error;
    }
    fill->quota = quota;
    fill->stored = tally.entries;
    fill->may_be_less = fill->pending > 0; /* those that are on the disk already count twice */
    return X4_OK;
}

int store_mailbox_is_full(struct store *store, struct slice mailbox, int64_t quota, bool *full)
{
    struct fill *fill = find(store, mailbox);
    int error = X4_OK;

    *full = false;
    if (!fill && !(fill = add(store, mailbox)))
        return X4_ENOMEM;
    if (fill->quota != quota || store_is_shared(store) ||
        (fill->may_be_less && fill->stored + fill->pending >= quota))
        error = count(store, fill, quota);
    *full = fill->stored + fill->pending >= quota;
    return error;
}

static void forget_count(const void *node, VISIT visit, int depth)
{
    (void)visit;
    (void)depth;
    (*(struct fill *const *)node)->quota = 0;
}

void store_recount_mailboxes(struct store *store)
{
    twalk(*store_fills(store), forget_count);
}

static void note(struct store_txn *txn, struct slice mailbox, bool is_put)
{
    struct fill *fill = find(txn->store, mailbox);
    struct fill_change *change = fill ? arena_alloc(&txn->arena, sizeof(*change)) : NULL;

    if (fill && !change)
        txn->result = X4_ENOMEM;
    if (!change)
        return;
    *change = (struct fill_change){txn->fill_changes, fill, is_put};
    txn->fill_changes = change;
    fill->pending += is_put;
    fill->refs++;
}

void fill_note_put(struct store_txn *txn, struct slice mailbox)
{
    note(txn, mailbox, true);
}

void fill_note_delete(struct store_txn *txn, int64_t delivery_id)
{
    struct store_delivery delivery;
    int error;

    if (!*store_fills(txn->store) || store_is_shared(txn->store))
        return;
    error = store_get_delivery(txn->store, delivery_id, &txn->arena, &delivery);
    if (!error)
        note(txn, delivery.mailbox, false);
    else if (error != X4_ENOTFOUND)
        txn->result = error;
}

void fill_settle(struct store_txn *txn, bool stored)
{
    for (const struct fill_change *c = txn->fill_changes; c; c = c->next) {
        c->fill->pending -= c->is_put;
        c->fill->stored += c->is_put && stored;
        c->fill->may_be_less |= !c->is_put;
        unref(c->fill);
    }
    txn->fill_changes = NULL;
}

void fill_close(struct store *store)
{
    tdestroy(*store_fills(store), unref);
}
