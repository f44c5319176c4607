/* SPDX-License-Identifier: Apache-2.0 */
/* What api/forwarding needs of the server, so that one node can answer a request that another has
 * received: a request is described as a JSON value, which can travel, and such a description can be
 * performed without an HTTP connection. A hook lets the forwarding take a request over before its
 * handler runs, and finish the reply itself. */
#pragma once

#include "api/server/server.h"
#include "api/spec/spec.h"

/* ---- on the node that has the client --------------------------------------------------------- */

/* Sees each admitted request before its handler does. It returns true if it has taken the request
 * over, and will finish the reply itself. */
typedef bool admin_divert_fn(void *ctx, const struct api_route *route, struct admin_reply *reply);
void admin_divert(struct admin *admin, admin_divert_fn *divert, void *ctx);

/* Returns the request as {method, route, dn, id, params, body, user, rights}, or NULL after an
 * error reply. "route" is the path pattern of its row. "params" has the parameters unchecked, as
 * text, or as null for a flag without a value. Nodes of different releases exchange this form
 * during an upgrade, so it must stay compatible. */
json_t *admin_describe(struct admin_reply *reply);
/* NULL: this release has no such route. */
const struct api_route *admin_described_route(const json_t *request);
bool admin_described_flag(const json_t *request, const char *name);

/* Finishes a reply with JSON that is text already. If incomplete is set, because some node has not
 * contributed, the answer gets the header X400-Incomplete. */
void admin_reply_printed(struct admin_reply *reply, unsigned status, struct slice json,
                         bool incomplete);

/* ---- on the node that answers ---------------------------------------------------------------- */

/* Handles a described request with the rights that it states. done() is called later, from
 * admin_run() or admin_free(). False: out of memory. */
typedef void admin_answer_fn(void *ctx, unsigned status, struct slice json);
bool admin_perform(struct admin *admin, json_t *request, admin_answer_fn *done, void *ctx);
