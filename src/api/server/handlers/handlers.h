/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers for the ROUTE and EDIT rows of api/spec/routes.inc. A handler receives a request
 * that has been authorized and validated, and finishes its reply exactly once. Read etag.c
 * first. */
#pragma once

#include "api/server/access/access.h"

#define ROUTE(method, path, right, body, answer, handler, ...) admin_handler handler;
#define EDIT(...)
#define MAIL(...)
#define CALL(...)
#include "api/spec/routes.inc"

/* Builds a new configuration from the DN in the path and the request body. Runs outside the event
 * loop. */
typedef int change_fn(const struct directory *from, const char *dn, const json_t *json,
                      struct directory **out, struct conf_errors *errors);
change_fn admin_add_object, admin_delete_object, admin_rename_object, admin_set_password;
/* The caller keeps its reference to json. */
void admin_start_change(struct request *request, change_fn *fn, json_t *json);

/* Evaluates If-Match and If-None-Match against the object in the path, or against the whole
 * configuration if the path has none. On failure, replies with 412 and returns false. */
bool request_conditions_hold(struct request *request);
/* Consumes as much data of a submission as possible, and sets *size to the number of bytes left. */
void admin_upload_data(struct request *request, const char *data, size_t *size);
void admin_upload_abandon(struct request *request);
/* Resumes the event streams that have new data to send. */
void admin_follow_run(struct admin *admin, bool now);
/* The OpenAPI 3 description of the API, made from the route and schema tables. */
json_t *admin_openapi(const char *version);
