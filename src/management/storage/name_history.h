/* SPDX-License-Identifier: Apache-2.0 */
/* Tells a mailbox or connector from an earlier one of the same name. The archive and the traffic
 * statistics record under the DN, and a new object must not inherit what was recorded for a removed
 * one. So each removal leaves a note (a small value in the store), and so does the revert of the
 * configuration that brings the object back. The functions write these notes, and read them to find
 * out which object had a name at a given time. */
#pragma once

#include "management/common/common.h"

/* Adds to the transaction of a change the note that the object of this name is removed or brought
 * back. */
void name_history_record(struct store_txn *txn, const struct admin_change *change, const char *dn,
                         bool is_removed);

/* Adds the history of each of these DNs to the JSON object histories, unless it is already there.
 * That takes one read of the store, and may run on any thread. */
int name_history_read(struct store *store, const char *const *dns, size_t count, json_t *histories);
/* Adds the DNs that connectors have given up to an object, each under itself in small letters. */
int name_history_add_connectors(struct store *store, json_t *dns);
/* Returns the revision that removed the object which had the name at that time, or 0 if it still
 * has it. */
int64_t name_history_removal(const json_t *history, int64_t time_ms);
/* The object that had a name at some time, followed through its renames. */
struct name_holder {
    const char *dn;  /* its last DN, which lives as long as the arguments */
    int64_t removal; /* the revision that removed it; 0: it is still there */
    bool is_unread;  /* The history of dn has to be read, and the question asked again. */
};
struct name_holder name_history_follow(const struct directory *directory, const json_t *histories,
                                       const char *dn, int64_t time_ms);
/* When an object of this name was last removed or brought back; 0: never. */
int64_t name_history_last_ms(const json_t *history);
