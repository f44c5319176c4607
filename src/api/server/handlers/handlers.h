/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the ROUTE and EDIT rows of api/spec/routes.inc. A handler gets a request that has been
 * admitted and checked against its row, and finishes its reply exactly once. Read etag.c first. */
#pragma once

#include "api/server/access/access.h"

#define ROUTE(method, path, right, body, answer, handler, ...) admin_handler handler;
#define EDIT(...)
#define CALL(...)
#include "api/spec/routes.inc"

/* Makes the next configuration from the DN of the path and the body, beside the event loop. */
typedef int change_fn(const struct directory *from, const char *dn, const json_t *json,
                      struct directory **out, struct conf_errors *errors);
change_fn admin_add_object, admin_delete_object, admin_rename_object, admin_set_password;
/* json is borrowed. */
void admin_start_change(struct request *request, change_fn *fn, json_t *json);

/* If-Match and If-None-Match, about the object of the path or else the directory. False after 412.
 */
bool request_conditions_hold(struct request *request);
/* Octets of a submission; takes what it can and says how much is left in *size. */
void admin_upload_data(struct request *request, const char *data, size_t *size);
void admin_upload_abandon(struct request *request);
/* Wakes followers for which there is something. */
void admin_follow_run(struct admin *admin, bool now);
/* The OpenAPI 3 description of the API, made from the route and schema tables. */
json_t *admin_openapi(const char *version);
/* {schemas, routes} as JSON, which tools/api-schemas makes of api/spec/types. */
extern const char admin_schemas[];
