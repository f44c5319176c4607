/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a browser use the API of x400d (/api/), read the API of another MTA through its console
 * (/peers/), and follow the MTA's state (/live).
 *
 * A request is forwarded only if the user has the rights that the route table requires; x400d then
 * checks them again. Bodies are streamed in both directions, and no response gets a content type
 * that a browser would execute or render. Everything runs on the thread of the browser's
 * connection. Read proxy.c first. */
#pragma once

#include "prog/x400-admin/http/request.h"
#include "prog/x400-admin/upstream/call.h"

/* Finds the route of a target such as "/v1/queue?limit=5". Returns NULL after an error reply. */
const struct api_route *proxy_find_route(struct request *request, const char *target);
/* Opens request->call on behalf of the signed-in user, after closing any previous call. On failure,
 * sends an error reply and returns false. */
bool proxy_open(struct request *request, struct api_request params);
/* Forwards the response to request->call to the browser, or replies with 503 if there is none. */
void proxy_answer(struct request *request);
/* Forwards the next block of the response to request->call. */
reply_more_fn proxy_pass_block;
/* Like proxy_answer(), for a request that changes the configuration. The accounts are reloaded
 * first, so that an account change is in effect when the browser gets the reply. */
void proxy_answer_change(struct request *request);

/* The handlers of /api/ and /peers/. */
void proxy_begin(struct request *request);
void proxy_take(struct request *request, struct slice piece);
void proxy_end(struct request *request);
void proxy_to_peer(struct request *request);
/* The handler of /live. */
void proxy_live_stream(struct request *request);
