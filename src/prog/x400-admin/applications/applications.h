/* SPDX-License-Identifier: Apache-2.0 */
/* The mail API below /api/v1/mail/, which applications use with a token, and the web console with a
 * session. Its routes are the MAIL rows in api/spec/routes/applications.inc. Messages are composed
 * and decoded by the module mail/. Read routes.c first. */
#pragma once

#include "prog/x400-admin/http/request.h"

/* The callbacks for the row in handlers.c. */
void mail_api_begin(struct request *request);
void mail_api_take(struct request *request, struct slice piece);
void mail_api_answer(struct request *request);
/* Replies with the OpenAPI document. */
void mail_api_describe(struct request *request);

/* The handler of a MAIL row. The parameters have been validated. If the route has the parameter
 * "mailbox", request->person.mailbox is set. If the route has an {id}, `entry` is the path of that
 * entry in the API of x400d. */
typedef void mail_handler(struct request *request, const char *entry);

#define ROUTE(...)
#define CALL(...)
#define MAIL(method, path, right, body, answer, handler, ...) mail_handler handler;
#include "api/spec/routes.inc"
