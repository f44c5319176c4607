/* SPDX-License-Identifier: Apache-2.0 */
/* Loads and changes the configuration, which is a directory of objects. This module also manages
 * the configuration history (each change is a "revision") and the accounts of x400-admin.
 *
 * A change is prepared on the API thread, committed together with its revision, and only then
 * activated on the event loop. A confirmed change therefore survives a crash, and a failed change
 * has no effect. Only one change runs at a time. With a shared store, reload.c activates the
 * changes made by other nodes.
 *
 * Read change.c first. docs/internals/revisions.md describes the history. */
#pragma once

#include "management/common/common.h"

/* Adds all objects of a directory to a transaction. Returns X4_OK, or X4_ENOMEM if some objects
 * could not be added. */
int control_put_entries(struct store_txn *txn, const struct directory *directory);
/* Loads the directory from the store. Returns X4_ENOTFOUND if no directory is stored yet,
 * X4_ECONFIG if it is invalid (with details in errors), X4_ESYNTAX if an entry is damaged, or
 * X4_EIO on a read error. before is the active directory, or NULL. Unchanged objects are shared
 * with the new directory, because connectors hold pointers into them. */
int control_load_directory(struct store *store, const struct directory *before,
                           struct directory **out, struct conf_errors *errors);
/* Activates a directory in the MTA, the connectors and management/. On X4_ECONFIG, nothing is
 * changed and text contains the reason. */
int control_configure(struct control *control, struct directory *directory, char *text,
                      size_t size);

/* Stores one object. Returns X4_OK or X4_ENOMEM. */
int control_put_entry(struct store_txn *txn, const struct conf_object *object);
/* Notifies the connectors and the other modules that the MTA has a new configuration. */
void control_follow_directory(struct control *c);
/* Frees a large structure on the API thread, to avoid blocking the event loop. */
void control_free_aside(const struct control *c, void (*free_it)(void *what), void *what);
/* Called at shutdown. Rejects the pending change unless its commit has already started. */
void control_end_change(struct control *c);

/* Adds the records of former names to a JSON object. */
int control_read_names(struct store *store, json_t *records);
/* control_put_name() stores the former-name record of a DN if the change modifies it.
 * control_put_rename() moves an object's stored data to its new DN, and must be called after the
 * object has been added under that DN. */
void control_put_name(struct store_txn *txn, const struct admin_change *change, const char *dn);
void control_put_rename(struct store_txn *txn, const struct admin_change *change,
                        const struct conf_object *before, const char *to);
/* Checks whether the change reuses the old DN of a renamed connector that still has mail queued
 * under that DN. Returns the DN, or NULL. */
const char *control_name_in_use(const struct control *c, const struct admin_change *change);

/* Deletes an account's notes, so that a later account of that name does not inherit them. */
void control_forget_account(struct store_txn *txn, const char *dn);
/* Logs an event for each account that a change adds, alters or removes, but at most 100 events. The
 * revision in the history lists all of them. */
void control_audit_accounts(const struct control *c, const struct conf_diff *diff,
                            const char *user);

/* Callbacks that are documented in struct admin_backend. ctx is the struct control. */
int control_prepare(void *ctx, struct admin_change *change, char *text, size_t size);
void control_change(void *ctx, const struct admin_change *order, struct admin_reply *reply);
void control_difference(void *ctx, struct admin_difference *d, admin_difference_fn *done,
                        void *done_ctx);
json_t *control_due_rotation(void *ctx);
