/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the API of every node that of the whole MTA. What only the memory of one node knows (items,
 * connectors, associations, jobs) is asked there: the request is passed on as it is, and the
 * answers of several nodes are merged. So management/ only ever answers for its own node. */
#pragma once

#include "management/control.h"

struct forwarding;

/* For a shared store. NULL: out of memory. */
struct forwarding *forwarding_new(struct mta *mta, struct control *control, struct admin *admin);
/* Before anything else is taken apart: ends the requests that wait, and takes no more. */
void forwarding_stop(struct forwarding *forwarding);
/* After the API and the store. */
void forwarding_free(struct forwarding **forwarding);
