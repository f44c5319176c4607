/* SPDX-License-Identifier: Apache-2.0 */
/* Does a mailbox take a message now, and if not, does its deputy? */
#pragma once

#include "mta/mta.h"

/* See screen in struct mta_local. */
int mailbox_check_acceptance(struct mta_lookups *lookups, const struct conf_object *mailbox,
                             const struct mts_envelope *envelope, struct mta_verdict *verdict);
