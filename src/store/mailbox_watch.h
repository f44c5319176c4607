/* SPDX-License-Identifier: Apache-2.0 */
/* Notifies watchers when a mailbox changes on any node, so that they can cache its data.
 *
 * Start watching before reading. A fetch that is in progress when changed() is called may miss the
 * change, so read again afterwards. A call may be spurious, or may cover several changes. A local
 * change is reported just before the completion callback of its transaction, even to the watcher
 * that made it. A change on another node is reported some milliseconds after its commit. If a
 * notification may have been lost, as after a node failure or a broken connection, all watchers
 * receive STORE_MAILBOX_ANY. */
#pragma once

#include "base/list.h"
#include "store/store.h"

/* Nodes exchange these bits, so none may change. */
enum store_mailbox_change {
    STORE_MAILBOX_DELIVERED = 1, /* a new delivery, possibly with a low id after a move */
    STORE_MAILBOX_DELETED = 2,
    STORE_MAILBOX_NUMBERED = 4, /* store_number() */
    STORE_MAILBOX_STATUS = 8,   /* store_raise_status() */
    /* Deliveries were moved in or out and kept their ids; read again from the start. */
    STORE_MAILBOX_MOVED = 16,
    STORE_MAILBOX_SETTINGS = 32, /* the user's settings changed; sent only by store_announce() */
    STORE_MAILBOX_ANY = 63,
    STORE_MAILBOX_BOUND = 64, /* An agent has bound for deliveries, or answers a roll call. */
    /* Asks bound agents to announce themselves. This bit and BOUND are not reported merely because
     * a notification may have been lost. */
    STORE_MAILBOX_ROLL_CALL = 128,
};

/* The caller zeroes the struct, sets the first two members, and keeps it valid while watching. */
struct store_watch {
    /* Called by store_dispatch(). It may commit, fetch, and begin or end any watch. */
    void (*changed)(void *ctx, unsigned changes);
    void *ctx;
    /* Private to the store: */
    struct list link;
    int64_t mailbox_hash;
};

void store_watch_mailbox(struct store *store, struct store_watch *watch, struct slice mailbox);
/* Watches every mailbox. During changed(), watch->mailbox_hash is the hash_caseless() of the
 * mailbox's DN, or 0 if any mailbox may have changed. changed() must not begin or end a watch. */
void store_watch_all_mailboxes(struct store *store, struct store_watch *watch);
/* Does nothing if the watch is not active. Closing the store ends all watches. */
void store_unwatch_mailbox(struct store_watch *watch);

/* Notifies the mailbox's watchers if the transaction succeeds. store_deliver(),
 * store_move_deliveries() and the operations in store/numbered.h do this automatically.
 * store_delete_delivery() does not know the mailbox, so its caller must announce deletions from
 * user mailboxes. If mailbox is absent, all watchers are notified. */
void store_announce(struct store_txn *txn, struct slice mailbox, unsigned changes);
