/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a browser use the API of x400d (/api/), read the API of another MTA through its console
 * (/peers/), and follow the MTA's state (/live).
 *
 * A request is passed on only if the table of the API's routes gives the person the right to it;
 * x400d then checks that again. Bodies are streamed in both directions, and no answer gets a type
 * that a browser would run or render. All of it runs on the thread of the browser's connection.
 * Read proxy.c first. */
#pragma once

#include "prog/x400-admin/http/request.h"
#include "prog/x400-admin/upstream/call.h"

/* Opens request->call in the name of the request's person, and closes an earlier one. Returns false
 * after it has replied with a refusal. */
bool proxy_open(struct request *request, struct api_request params);
/* Replies with the answer to request->call, whatever it is, or with 503 if there is none. */
void proxy_answer(struct request *request);
/* Passes on the next block of the answer to request->call. */
reply_more_fn proxy_pass_block;
/* Like proxy_answer(), for a request that changes the configuration. The accounts are fetched anew
 * first, so that a change of them is in force when the browser gets the reply. */
void proxy_answer_change(struct request *request);

/* The handlers of /api/ and /peers/. */
void proxy_begin(struct request *request);
void proxy_take(struct request *request, struct slice piece);
void proxy_end(struct request *request);
void proxy_to_peer(struct request *request);
/* The handler of /live. */
void proxy_live_stream(struct request *request);
