/* SPDX-License-Identifier: Apache-2.0 */
/* Asks x400d on behalf of the person of a request. */
#pragma once

#include "prog/x400-admin/http/request.h"
#include "prog/x400-admin/upstream/call.h"

/* Opens request->call, and closes an earlier one. False after a reply. */
bool proxy_open(struct request *request, const struct call_params *params);
/* Replies with the answer of request->call, whatever it is; 503 if there is none. */
void proxy_answer(struct request *request);
/* The same after a change of the directory: what it did to accounts holds before the reply. */
void proxy_answer_change(struct request *request);

/* Handlers of /api/ and /peers/. */
void proxy_begin(struct request *request);
void proxy_take(struct request *request, struct slice piece);
void proxy_end(struct request *request);
void proxy_to_peer(struct request *request);
/* The handler of /live. */
void proxy_live_stream(struct request *request);
