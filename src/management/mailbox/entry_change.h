/* SPDX-License-Identifier: Apache-2.0 */
/* Marks or deletes an entry of a mailbox. */
#pragma once

#include "management/common/task.h"
#include "management/object/lookup.h"

/* Applies q->change to the entry that has just been read. After X4_OK, done() is called when the
 * change is durable. */
int entry_change_commit(const struct lookup *q, task_result_fn *done, void *ctx);
