/* SPDX-License-Identifier: Apache-2.0 */
/* Requests without a connection, so that one node of an MTA can answer what another was asked. */
#pragma once

#include "api/server/admin.h"

/* Sees each admitted request before its handler does. True: it will finish the reply itself. */
typedef bool admin_divert_fn(void *ctx, const char *method, const char *route,
                             struct admin_reply *reply);
void admin_divert(struct admin *admin, admin_divert_fn *divert, void *ctx);

/* The request as {method, route, dn, id, params: {name: text or null}, body, user, rights}, where
 * route is the path as api/spec/routes.inc has it. NULL after an error reply. */
json_t *admin_describe(struct admin_reply *reply);
bool admin_described_flag(const json_t *request, const char *name);
/* Finishes with JSON that is text already. incomplete: it lacks the part of a node. */
void admin_reply_printed(struct admin_reply *reply, unsigned status, struct slice json,
                         bool incomplete);

/* Handles such a request. admin_run() or admin_free() calls done. False: out of memory. */
typedef void admin_answer_fn(void *ctx, unsigned status, struct slice json);
bool admin_perform(struct admin *admin, json_t *request, admin_answer_fn *done, void *ctx);

/* Calls run() on the API's thread, then done() on the loop. */
void admin_work(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx);
/* The same while no request changes the directory; only done() if the API ends first. False: out of
 * memory. */
bool admin_work_alone(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx),
                      void *ctx);
