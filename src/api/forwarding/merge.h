/* SPDX-License-Identifier: Apache-2.0 */
/* Merges the responses of several nodes to the same request. Each route's row in
 * api/spec/routes.inc names its merge function, as in AT(ALL_QUEUES, sums, ...). The functions
 * access only their arguments, so they may run on any thread. */
#pragma once

#include <jansson.h>

/* answers is {node name: body}, with at least one member; the bodies may be changed. Returns a new
 * reference, or NULL if out of memory. */
typedef json_t *merge_fn(json_t *answers, const json_t *request);

merge_fn merge_first;    /* returns the first response; for one node, or nodes that agree */
merge_fn merge_sums;     /* adds up the numbers of the same name, at any depth */
merge_fn merge_lists;    /* joins arrays of objects, and gives each object a member "node" */
merge_fn merge_pages;    /* combines pages of a queue listing, keeping the order and page size */
merge_fn merge_previews; /* combines the dry runs of a bulk command */
merge_fn merge_rules;    /* adds up the matches of each mail rule */
merge_fn merge_job, merge_jobs, merge_connector, merge_connectors, merge_attention;
