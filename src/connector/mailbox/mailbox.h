/* SPDX-License-Identifier: Apache-2.0 */
/* Local recipients: mailboxes in the store. Delivery is part of the transaction that accepts the
 * object, so that "delivered" and "accepted" are one. */
#pragma once

#include "connector/common/kind.h"

extern const struct connector_kind mailbox_kind;
