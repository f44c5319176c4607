/* SPDX-License-Identifier: Apache-2.0 */
/* Which nodes answer a request. Without a rule it is the node that was asked, from the store. */
#pragma once

#include "api/forwarding/merge.h"

#include <stdbool.h>

enum audience {
    TO_ITEM_HOME,
    TO_CONNECTOR_HOME, /* this node, if it has none */
    TO_RECORDER,       /* the home of the connector, or of the upkeep */
    TO_NAMED_NODE,
    TO_ALL_QUEUES, /* all nodes; their answers must cover the whole queue */
    TO_ALL,        /* those that have nothing to do with it answer 404 or 409 */
    TO_ALL_AWAKE,  /* a view that is better incomplete than late */
};

struct rule {
    const char *method, *route;
    enum audience audience;
    merge_fn *merge;
    bool harmless; /* it may be repeated */
};

const struct rule *cluster_rule(const char *method, const char *route); /* NULL: none */
const struct rule *cluster_rule_of(const json_t *request);
/* Without the store it would wait for as long as that is away, or fail when its answer has begun.
 */
bool cluster_needs_store(const char *method, const char *route);

/* Some requests take two rounds. These give the request of each; NULL: out of memory.
 * new_id: for a job. first: the answer of the first round. */
bool cluster_takes_two(const json_t *request);
json_t *cluster_first_request(json_t *request, json_int_t new_id);
json_t *cluster_second_request(json_t *request, const json_t *first);
/* Does an order state another count than the first round has found? */
bool cluster_count_differs(const json_t *request, const json_t *first, json_int_t *found);
