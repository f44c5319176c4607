/* SPDX-License-Identifier: Apache-2.0 */
/* Removes the old rows of a shelf, oldest first, a portion at a time. */
#pragma once

#include "management/common/common.h"

struct prune_request {
    const char *stored_name;
    int64_t before_ms;
    int64_t after; /* rows up to this one were looked at before */
    bool dry_run;
};
/* Some thousands at a time. Leaves an event, and answers with a Pruned. */
void control_prune(struct control *c, const struct prune_request *order, struct admin_reply *reply);
