/* SPDX-License-Identifier: Apache-2.0 */
/* What "aftn setup" does about the ports and folders in a plan's node file, which must be valid. */
#pragma once

#include "prog/x400ctl/config/gateway_plan.h"

/* Both return the exit status. The first refuses what x400d or another gateway uses. */
int aftn_channel_check_free(const struct gateway_plan *p);
int aftn_channel_make_folders(const struct gateway_plan *p);
/* Prints what is left to do for a channel of files. */
void aftn_channel_advise(const struct gateway_plan *p);
