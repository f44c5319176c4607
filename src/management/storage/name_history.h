/* SPDX-License-Identifier: Apache-2.0 */
/* Distinguishes a mailbox or connector from an earlier one with the same name. The archive and the
 * traffic statistics are keyed by DN, and a new object must not inherit the data of a removed one.
 * Each removal, and each revert that restores an object, therefore writes a note (a key-value
 * record in the store). The notes determine which object had a name at a given time. */
#pragma once

#include "management/common/common.h"

/* Records, in the change's transaction, that the object with this DN is removed or restored. */
void name_history_record(struct store_txn *txn, const struct admin_change *change, const char *dn,
                         bool is_removed);

/* Adds the history of each of these DNs to the JSON object histories, unless it is already there.
 * That takes one read of the store, and may run on any thread. */
int name_history_read(struct store *store, const char *const *dns, size_t count, json_t *histories);
/* Adds the former DNs of connectors to the JSON object dns, keyed by the lower-case DN. */
int name_history_add_connectors(struct store *store, json_t *dns);
/* Returns the revision that removed the object which had the name at time_ms, or 0 if that object
 * still has the name. */
int64_t name_history_removal(const json_t *history, int64_t time_ms);
/* The object that had a name at some time, followed through its renames. */
struct name_holder {
    const char *dn;  /* the object's last DN; points into the arguments of name_history_follow() */
    int64_t removal; /* the revision that removed the object; 0 if it still exists */
    bool is_unread;  /* The caller must read the history of dn, and repeat the call. */
};
struct name_holder name_history_follow(const struct directory *directory, const json_t *histories,
                                       const char *dn, int64_t time_ms);
/* Like name_history_follow(), for the object that had the name in a revision. The result does not
 * depend on any clock, so it can be used to decide about access. */
struct name_holder name_history_since(const struct directory *directory, const json_t *histories,
                                      const char *dn, int64_t revision);
/* Returns the last time that an object with this name was removed or restored, or 0. */
int64_t name_history_last_ms(const json_t *history);
