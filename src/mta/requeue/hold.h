/* SPDX-License-Identifier: Apache-2.0 */
/* A hold that explains itself, because it may outlast the job that has made it. */
#pragma once

#include "mta/mta.h"

/* As mta_hold(). The reason is stored with the item until its release; NULL: the usual one. */
int mta_hold_for(struct mta *mta, int64_t id, const char *reason, struct mta_done done);
