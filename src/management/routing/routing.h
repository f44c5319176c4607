/* SPDX-License-Identifier: Apache-2.0 */
/* Routing queries: the route to an address (explain_route.c), the expansion of a distribution list
 * (expand_list.c), a gateway's mapping of an address (gateway_mapping.c), the resolution of a name
 * or an Internet address (meant_address.c), and the queued messages that a configuration change
 * would reroute.
 *
 * The queries neither send nor change anything. They use the code that routes real messages, so the
 * results always match the MTA's behaviour. They run on the event loop, in batches.
 *
 * Read explain_route.c first. */
#pragma once

#include "conf/directory/index/typed_address.h"
#include "management/common/task.h"

/* Resolves a request parameter to an O/R name, allocated in the task's arena. On failure, ends the
 * task with an error message that starts with prefix, and returns false. */
bool control_read_name(void *task, const char *prefix, struct conf_typed typed,
                       struct or_name *out);
/* Sets *out to the connector in the parameter "source", if there is one. Fails in the same way. */
bool control_read_source(void *task, const struct admin_query *query, const char **out);

/* Reads the parameter "at", which selects an edition of the AFTN tables and defaults to now. On
 * failure, sends an error reply and returns false. */
bool control_read_edition_time(struct control *c, const struct admin_query *query,
                               struct admin_reply *reply, int64_t *at_ms);
/* Starts the task that logs each edition as it takes effect. Returns NULL if out of memory. */
struct task *edition_watch_new(struct control *c);

/* Returns true if the configuration change modifies an attribute that can affect routing. */
bool reroute_preview_is_needed(const struct conf_diff *diff);
/* Starts a reroute preview for the prepared settings, which the caller must keep valid. Returns
 * NULL if out of memory. Free the result with task_free(). */
struct reroute_preview *reroute_preview_new(struct task *owner, struct mta_settings *settings);
/* Processes one batch, and wakes the owner when the next batch is due. *result is NULL until the
 * last batch, and is then a borrowed reference (API type ChangedRoutes). Returns X4_OK or
 * X4_ENOMEM. */
int reroute_preview_step(struct reroute_preview *preview, json_t **result);
/* After the last step: appends sentences about what happens to the mail that is queued for a
 * connector that the change removes. */
void reroute_preview_warn_of_removal(const struct reroute_preview *preview, const char *dn,
                                     json_t *warnings);

/* Returns a mail rule as the API type Rule, or NULL if out of memory. */
json_t *control_describe_rule(const struct conf_object *rule);
