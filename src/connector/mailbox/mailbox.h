/* SPDX-License-Identifier: Apache-2.0 */
/* Local recipients: mailboxes in the store. Delivery is part of the transaction that accepts the
 * object, so that "delivered" and "accepted" are one. */
#pragma once

#include "connector/common/kind.h"

extern const struct connector_kind mailbox_kind;

/* For struct mta_local: does the mailbox accept a message now, and if not, does a deputy get it? */
int mailbox_screen(void *ctx, const struct conf_object *mailbox, struct mta_senders senders,
                   struct mta_lookups *lookups, struct mta_verdict *verdict);
