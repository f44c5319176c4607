/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the API of every node of a cluster answer for the whole MTA.
 *
 * Some things are only in the memory of one node: the items of its queues, the state of its
 * connectors, its associations and jobs. A request about them is taken from the server before its
 * handler runs, and is sent unchanged to the nodes that know. Their answers are merged into one. So
 * management/ only ever answers for its own node. The row of each route in api/spec/routes.inc says
 * which nodes are asked and how their answers are merged.
 *
 * The room promises that every request is answered, with 503 if a node or the database is away for
 * too long; that a command is never carried out twice; and that a listing of the queue has no queue
 * twice and misses none. It exists only with a shared store, whose rows carry the requests, so
 * nodes need no connections to each other. During an upgrade, the other node may still run the
 * previous release.
 *
 * It runs on the event loop; only large answers are merged on the API's thread. Read rules.h first,
 * then forwarding.c. */
#pragma once

#include "management/common/common.h"

/* NULL: out of memory. */
struct forwarding *forwarding_new(struct mta *mta, struct control *control, struct admin *admin);
/* Ends the requests that wait, and takes no more. Call it before any other part is stopped. */
void forwarding_stop(struct forwarding *forwarding);
/* Call it after the API and the store are closed, because they may still call back. */
void forwarding_free(struct forwarding **forwarding);
