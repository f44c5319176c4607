/* SPDX-License-Identifier: Apache-2.0 */
/* Asks x400d on behalf of the person of a request. */
#pragma once

#include "prog/x400-admin/call.h"
#include "prog/x400-admin/request.h"

/* Opens request->call, and closes an earlier one. False after a reply. */
bool relay_open(struct request *request, const struct call_params *params);
/* Replies with the answer of request->call, whatever it is; 503 if there is none. */
void relay_answer(struct request *request);
/* The same after a change of the directory: what it did to accounts holds before the reply. */
void relay_answer_change(struct request *request);

/* Handlers of /api/ and /peers/. */
void relay_begin(struct request *request);
void relay_take(struct request *request, struct slice piece);
void relay_end(struct request *request);
void relay_to_peer(struct request *request);
