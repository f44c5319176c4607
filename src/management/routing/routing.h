/* SPDX-License-Identifier: Apache-2.0 */
/* Questions about routing: where a message to an address would go (explain_route.c), whom a
 * distribution list would reach (expand_list.c), what a gateway makes of an address
 * (gateway_mapping.c), whom a name or an Internet address means (meant_address.c), and which queued
 * messages a change of the configuration would reroute.
 *
 * Nothing here sends or changes anything. The answers come from the code that routes real messages,
 * so they cannot differ from what the MTA does. All of it runs on the event loop, in portions.
 *
 * Read explain_route.c first. */
#pragma once

#include "conf/directory/index/typed_address.h"
#include "management/common/task.h"

/* Finds the O/R name that a parameter means, in the task's arena. Returns false if it has ended the
 * task with an error, whose text begins with prefix. */
bool control_read_name(void *task, const char *prefix, struct conf_typed typed,
                       struct or_name *out);

/* Whether this change of the configuration touches an attribute that can alter a route. */
bool reroute_preview_is_needed(const struct conf_diff *diff);
/* Begins a preview of these prepared settings, which it borrows. It is a task, which task_free()
 * ends. NULL: out of memory. */
struct reroute_preview *reroute_preview_new(struct task *owner, struct mta_settings *settings);
/* Does one portion of the work, and wakes the owner when the next is due. *result is NULL until the
 * last portion, and is then a borrowed value of the API's type ChangedRoutes. Returns X4_OK or
 * X4_ENOMEM. */
int reroute_preview_step(struct reroute_preview *preview, json_t **result);
