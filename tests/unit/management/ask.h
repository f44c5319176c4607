/* SPDX-License-Identifier: Apache-2.0 */
/* Requests to control/, one at a time, without the API's server. */
#pragma once

#include "api/server/core/backend.h"
#include "fixture.h"

/* The reply for a request of somebody who has all rights but these. */
struct admin_reply *ask(unsigned withheld);
/* The answer, valid until the next ask(). NULL: it is an error, which ask_error() gives. */
json_t *ask_await(struct bench *b);
int ask_error(void);
/* Calls a handler with these parameters and ask(withheld). Takes the reference of params. */
void ask_with(admin_call_fn *handler, void *control, json_t *params, unsigned withheld);
