/* SPDX-License-Identifier: Apache-2.0 */
/* The sweep that deletes old entries from the mailboxes which have a retention. */
#pragma once

#include "mta/retain/sweep.h"

extern const struct mta_sweep_ops mta_mailbox_expiry;
