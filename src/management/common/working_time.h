/* SPDX-License-Identifier: Apache-2.0 */
/* Decides to which partners and mailboxes the site's working days apply. Air traffic services work
 * every day. These functions may run on any thread. */
#pragma once

#include "base/working_days.h"
#include "conf/directory/directory.h"

/* Returns the days on which the limits for collection and silence of a connector or mailbox run. */
struct working_days control_working_days(const struct directory *directory,
                                         const struct conf_object *server,
                                         const struct conf_object *object);
