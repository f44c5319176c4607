/* SPDX-License-Identifier: Apache-2.0 */
/* Makes one answer out of those that several nodes have given to the same request. The row of a
 * route in api/spec/routes.inc names its function, as in AT(ALL_QUEUES, sums, ...). The functions
 * touch nothing but their arguments, so they may run on any thread. */
#pragma once

#include <jansson.h>

/* answers is {node name: body}, with at least one member; the bodies may be changed. Returns a new
 * reference, or NULL if memory is short. */
typedef json_t *merge_fn(json_t *answers, const json_t *request);

merge_fn merge_first;    /* for one node, or for nodes that all say the same */
merge_fn merge_sums;     /* adds up the numbers of the same name, at any depth */
merge_fn merge_lists;    /* joins arrays of objects, and gives each object a member "node" */
merge_fn merge_pages;    /* of the queue: makes one page of the same order and size */
merge_fn merge_previews; /* the dry run of a command about many items */
merge_fn merge_job, merge_jobs, merge_connector, merge_connectors, merge_attention;
