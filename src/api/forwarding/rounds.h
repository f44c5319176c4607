/* SPDX-License-Identifier: Apache-2.0 */
/* Bulk commands are sent to the nodes in two rounds, so that either all nodes begin their
 * part or none does. These functions derive the request of each round from the client's request.
 *
 *   command                    first round                       second round
 *   begin a job                select and count the items        run that selection
 *   hold, release... by filter check the filter, and that every  the command
 *                              queue has an owner
 *   stop a job                 the command                       read the job, with the parts
 *                                                                that had ended before
 *
 * All other requests take one round. Requests have the form of admin_describe(). */
#pragma once

#include <jansson.h>

bool rounds_needs_two(const json_t *request);
/* new_id is the ID that a new job gets on all nodes. Both functions return NULL if out of
 * memory. */
json_t *rounds_first_request(json_t *request, json_int_t new_id);
json_t *rounds_second_request(json_t *request, const json_t *first_answer);
/* Sets *found to the number of items that the first round has selected. Returns true if the client
 * has stated a different number. */
bool rounds_count_differs(const json_t *request, const json_t *first_answer, json_int_t *found);
