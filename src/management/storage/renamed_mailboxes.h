/* SPDX-License-Identifier: Apache-2.0 */
/* Brings late deliveries to a mailbox that has been renamed. The transaction of a rename moves all
 * entries that the mailbox has. But until the rename is in force on every node, mail can still be
 * delivered under the former name. So each node looks there when it has put a rename in force, and
 * when it starts, because it may have crashed in between. */
#pragma once

#include "management/common/common.h"

/* It is a task, which task_free() ends. NULL: out of memory. */
struct late_deliveries *late_deliveries_new(struct control *c);
/* Call this at the start, and when another directory is in force. */
void late_deliveries_follow(struct late_deliveries *late);
