/* SPDX-License-Identifier: Apache-2.0 */
/* Deletes the entries of a system mailbox that are older than a given time, oldest first. The
 * archive and the remains of removed mailboxes are emptied this way. */
#pragma once

#include "management/common/common.h"

struct prune_request {
    const char *stored_name;
    int64_t before_ms;
    int64_t after; /* rows up to this one were looked at before */
    bool dry_run;
};
/* Deletes some thousand entries, leaves an event, and answers with a Pruned of the API. */
void control_prune(struct control *c, const struct prune_request *order, struct admin_reply *reply);
