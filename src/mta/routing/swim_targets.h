/* SPDX-License-Identifier: Apache-2.0 */
/* Predicts the target to which a SWIM gateway will send a recipient's copy. x400d and the gateway
 * use the same address tables and the same attribute "targets". */
#pragma once

#include "mta/queue/lanes.h"
#include "mta/work/work.h"

/* Sets *target to the AMQP address, or to NULL if there is none. Returns X4_OK or X4_ENOMEM. */
int mta_swim_target(const struct mta *mta, const struct conf_object *gateway,
                    const struct or_address *address, const char **target);
/* Gives each target of the gateway a lane. */
void mta_lanes_set_gateway(struct mta_lanes *lanes, const struct conf_object *gateway);
/* Returns an array with the lane of each of these recipients. If memory is short, it sets
 * work->error and returns NULL. */
const uint8_t *mta_lanes_of_recipients(struct mta_work *work, const struct mta_lanes *lanes,
                                       const uint32_t *recipients, size_t count);
