/* SPDX-License-Identifier: Apache-2.0 */
/* Tells whether the peer behind a connector may send in a name. */
#pragma once

#include "mta/config/next_hop.h"
#include "mta/work/work.h"

/* Returns NULL if the work's message may come over this connector in that name. Otherwise it
 * returns whose the name is: our server, another connector, or this one if the name is merely
 * missing from its originators. Out of memory is the work's error. */
const struct conf_object *mta_name_owner(struct mta_work *work, const struct conf_object *connector,
                                         const struct or_name *name);
/* An Internet gateway cannot know that a name is borrowed, so its relay-from is applied here.
 * X4_EDENIED: the next hop is one, and not everybody may write to this recipient. X4_ENOMEM. */
int mta_check_nameless_relay(struct mta *mta, const struct mta_next_hop *hop,
                             const struct or_address *to);
