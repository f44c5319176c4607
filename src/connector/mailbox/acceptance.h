/* SPDX-License-Identifier: Apache-2.0 */
/* Whether a mailbox accepts a message now, and if not, whether its deputy gets it. */
#pragma once

#include "mta/mta.h"

/* See screen in struct mta_local. */
int mailbox_check_acceptance(struct mta_lookups *lookups, const struct conf_object *mailbox,
                             const struct mts_envelope *envelope, struct mta_verdict *verdict);
