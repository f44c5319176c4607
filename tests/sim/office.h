/* SPDX-License-Identifier: Apache-2.0 */
/* Offices: nodes with an archive, and with clerks whom a chief asks for receipts. Clerk 0 confirms
 * by hand, 1 on reading, 2 on delivery; all send non-receipts. Memos stay within their node, so no
 * fault excuses a notification that is missing. */
#pragma once

#include "node.h"

enum { SIM_MEMOS = 64 };

struct sim_memo {
    const struct sim_entry *entry;
    bool accepted;
    bool due;     /* an answer of the API has promised a notification */
    unsigned may; /* IPM_REQUEST_*: for which there was an occasion */
};

struct sim_offices {
    struct sim_memo memo[SIM_MEMOS];
    unsigned count;
};

bool sim_is_office(const struct sim_plan *plan, int node);
void sim_office_put_mailboxes(const struct sim_plan *plan, int node, struct buf *out);
/* Adds to a finished plan, with chance of its own. */
void sim_office_generate(struct sim_plan *plan, int64_t span);
void sim_office_memo(struct sim_world *world, const struct sim_entry *entry);
void sim_office_handle(struct sim_world *world, const struct sim_entry *entry);
/* At the end. */
void sim_office_inspect(struct sim_world *world, struct sim_node *node);
