/* SPDX-License-Identifier: Apache-2.0 */
/* The server of the API in x400d: HTTP/1.1 and JSON on a Unix socket, with libmicrohttpd.
 *
 * It finds the route of a request (api/spec), finds out who asks, checks rights, parameters and
 * body, and lets the backend answer. The backend is a table of functions (backend.h) that
 * management/ fills in, so this room knows nothing of the MTA and is tested with a mock. By itself
 * it answers only what follows from the configuration in force, and works out what a change of the
 * configuration would come to.
 *
 * It promises that the backend sees only requests that their user may make, that changes of the
 * configuration run one after the other, and that a reply stays valid until it is finished, even if
 * the client has gone. It expects the backend to finish every reply exactly once.
 *
 * Everything runs on the daemon's event loop (admin.h), except for work that takes long and touches
 * nothing of the loop's, which the functions below give to the API's one thread.
 *
 * Read request.c first, which follows a request from its first line to its answer, then call.c.
 *
 * The rooms, from the bottom: core/ reads and answers a request, access/ admits it, and handlers/
 * has the routes that the backend does not answer. */
#pragma once

#include "api/server/admin.h"

/* Calls run() on the API's thread, and then done() on the loop. done may be NULL. */
void admin_work(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx);
/* Like admin_work(), but it waits until no request is changing the configuration, and makes such
 * requests wait in turn. If the API is closed first, only done() is called. False: out of
 * memory. */
bool admin_work_alone(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx),
                      void *ctx);
