/* SPDX-License-Identifier: Apache-2.0 */
/* Tells whether the peer behind a connector may send in a name. */
#pragma once

#include "mta/work/work.h"

/* Returns NULL if the work's message may come over this connector in that name. Otherwise it
 * returns whose the name is: our server, another connector, or this one if the name is merely
 * missing from its originators. Out of memory is the work's error. */
const struct conf_object *mta_name_owner(struct mta_work *work, const struct conf_object *connector,
                                         const struct or_name *name);
