/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration, which is a directory of objects: loading and changing it, its history (each
 * change is a "revision"), and the accounts of x400-admin.
 *
 * A change is prepared on the API's thread, committed together with its revision, and only then put
 * in force on the event loop. So a change that has been answered survives a crash, and one that
 * fails leaves nothing behind. There is one change at a time. With a shared store, reload.c puts in
 * force what other nodes have changed.
 *
 * Read change.c first. docs/internals/revisions.md describes the history. */
#pragma once

#include "management/common/common.h"

/* Puts all objects of a directory into a transaction. X4_OK, X4_ENOMEM: not all are there. */
int control_put_entries(struct store_txn *txn, const struct directory *directory);
/* Loads the directory from the store. X4_ENOTFOUND: the store has none yet; X4_ECONFIG: it is
 * invalid, and errors says why; X4_ESYNTAX: an entry is damaged; X4_EIO: it cannot be read. before
 * is the directory in force, or NULL. The new directory shares the unchanged objects with it,
 * because connectors point into them. */
int control_load_directory(struct store *store, const struct directory *before,
                           struct directory **out, struct conf_errors *errors);
/* Puts a directory in force in the MTA, the connectors and management/. After X4_ECONFIG nothing
 * has changed, and text says why. */
int control_configure(struct control *control, struct directory *directory, char *text,
                      size_t size);

/* Stores one object. X4_OK, X4_ENOMEM. */
int control_put_entry(struct store_txn *txn, const struct directory *directory,
                      const struct conf_object *object);
/* Tells the connectors and the other rooms that the MTA has a new directory. */
void control_follow_directory(struct control *c);
/* Frees large data on the API's thread, because that may take long. */
void control_free_aside(const struct control *c, void (*free_it)(void *what), void *what);
/* The MTA stops: refuses a change that is not being committed yet. */
void control_end_change(struct control *c);

/* Adds the records of former names to a JSON object. */
int control_read_names(struct store *store, json_t *records);
/* These add to the transaction of a change: the record of a name if that has changed, and what
 * follows an object to its new DN. The second comes after the object is added under that DN. */
void control_put_name(struct store_txn *txn, const struct admin_change *change, const char *dn);
void control_put_rename(struct store_txn *txn, const struct admin_change *change,
                        const struct conf_object *before, const char *to);
/* Returns a DN that the change gives to a connector while the queue of a renamed one is still
 * there, or NULL. */
const char *control_name_in_use(const struct control *c, const struct admin_change *change);

/* Deletes an account's notes, so that a later account of that name does not inherit them. */
void control_forget_account(struct store_txn *txn, const char *dn);
/* Logs an event for each account that a change adds, alters or removes, but at most 100 events. The
 * revision in the history lists all of them. */
void control_audit_accounts(const struct control *c, const struct conf_diff *diff,
                            const char *user);

/* For struct admin_backend, which says what they do. ctx is the struct control. */
int control_prepare(void *ctx, struct admin_change *change, char *text, size_t size);
void control_change(void *ctx, const struct admin_change *order, struct admin_reply *reply);
void control_difference(void *ctx, struct admin_difference *d, admin_difference_fn *done,
                        void *done_ctx);
