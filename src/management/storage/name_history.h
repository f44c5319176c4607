/* SPDX-License-Identifier: Apache-2.0 */
/* The archive and the series record under the DN of a mailbox or a connector, but a name is no
 * identity. So each removal leaves a note, and so does the revert that brings the object back. They
 * tell whether what was recorded at some time is of the object that has the name today. */
#pragma once

#include "management/common/common.h"

/* Adds to the transaction of a change what it means for this name. */
void name_history_record(struct store_txn *txn, const struct admin_change *change, const char *dn,
                         bool is_removed);

/* Adds the histories of these names to an object, by DN, unless it has them. It is one read, on any
 * thread. */
int name_history_read(struct store *store, const char *const *dns, size_t count, json_t *histories);
/* The revision that has removed the object that had the name at that time; 0: it still has it. */
int64_t name_history_removal(const json_t *history, int64_t time_ms);
/* When the name last changed hands; 0: never. */
int64_t name_history_last_ms(const json_t *history);
