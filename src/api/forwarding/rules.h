/* SPDX-License-Identifier: Apache-2.0 */
/* How each route behaves in a cluster: which nodes answer it, and how their answers are merged.
 * This is the column "cluster" of api/spec/routes.inc, as a table. */
#pragma once

#include "api/forwarding/merge.h"
#include "api/spec/spec.h"

/* The nodes that are asked. The home of a queue is the node that serves it. With TO_ALL_QUEUES a
 * handler answers only for the queues whose home is its own node (mta_is_home()). If a queue is
 * missed because it is moving, a request that changes nothing is repeated. */
enum audience {
    TO_THIS_NODE,       /* the request is not forwarded */
    TO_ITEM_HOME,       /* the home of the queue that has the item {id} */
    TO_CONNECTOR_HOME,  /* the home of the connector {dn}; this node if it has none */
    TO_SERIES_HOME,     /* the node that records the series of a connector, or of the whole MTA */
    TO_NAMED_NODE,      /* the one in the parameter "node" */
    TO_GATEWAY_NODE,    /* the one to which the AFTN gateway in the parameter "gateway" speaks */
    TO_ALL_QUEUES,      /* all nodes; together their answers must cover each queue exactly once */
    TO_ALL_NODES,       /* those that have nothing to do with the request answer 404 or 409 */
    TO_AVAILABLE_NODES, /* all that answer soon: for a view that is better incomplete than late */
};

struct forwarding_rule {
    bool is_repeatable; /* it changes nothing, so it may be sent again */
    bool needs_store;   /* without the database it would hang, or fail after its answer began */
    enum audience audience;
    merge_fn *merge;
};

const struct forwarding_rule *rule_of_route(const struct api_route *route);
/* Returns the rule of a request in the form of admin_describe(), or NULL if its route is unknown or
 * is never forwarded. */
const struct forwarding_rule *rule_of_request(const json_t *request);
