/* SPDX-License-Identifier: Apache-2.0 */
/* Tells those who serve a mailbox that it has changed, at this node or at another. Until then they
 * may answer from what they have read before.
 *
 * Begin to watch, and then read. A fetch that is under way when changed() is called may or may not
 * see the change, so read again after it. A call may come without a change, or for several. A
 * change by this node is told just before the completion of its transaction, also to the watcher
 * that has made it. One by another node comes some milliseconds after its commit. Whenever a
 * notification may have been lost, as after a node's death or a broken connection, all watchers are
 * told STORE_MAILBOX_ANY. */
#pragma once

#include "base/list.h"
#include "store/store.h"

/* Nodes exchange these bits, so none may change. */
enum store_mailbox_change {
    STORE_MAILBOX_DELIVERED = 1, /* it has a new delivery, perhaps with a low id after a move */
    STORE_MAILBOX_DELETED = 2,
    STORE_MAILBOX_NUMBERED = 4, /* store_number() */
    STORE_MAILBOX_STATUS = 8,   /* store_raise_status() */
    STORE_MAILBOX_MOVED = 16, /* deliveries have come or gone with their ids: read from the start */
    STORE_MAILBOX_SETTINGS = 32, /* what its user has registered; only by store_announce() */
    STORE_MAILBOX_ANY = 63,
    STORE_MAILBOX_BOUND = 64,      /* An agent has bound for deliveries, or answers a roll call. */
    STORE_MAILBOX_ROLL_CALL = 128, /* Neither of these two is told on suspicion. */
};

/* The caller fills in the first two members of a struct of zeros, and keeps it while it watches. */
struct store_watch {
    /* Called by store_dispatch(). It may commit, fetch, and begin or end any watch. */
    void (*changed)(void *ctx, unsigned changes);
    void *ctx;
    /* The store's own: */
    struct list link;
    int64_t mailbox_hash;
};

void store_watch_mailbox(struct store *store, struct store_watch *watch, struct slice mailbox);
/* Does nothing if the watch has not begun, or has ended. Closing the store ends all. */
void store_unwatch_mailbox(struct store_watch *watch);

/* Tells the watchers if the transaction succeeds. store_deliver(), store_move_deliveries() and the
 * operations of store/numbered.h do so themselves. store_delete_delivery() does not know the
 * mailbox, so whoever deletes from that of a user announces it. With an absent mailbox, the
 * watchers of all are told. */
void store_announce(struct store_txn *txn, struct slice mailbox, unsigned changes);
