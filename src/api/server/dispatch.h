/* SPDX-License-Identifier: Apache-2.0 */
/* Internal interface of the files that dispatch a request, from a connection or from another node,
 * to its handler. */
#pragma once

#include "api/server/handlers/handlers.h"

/* Validates an authorized request against its route, and calls the route's handler. */
admin_handler admin_call;
/* Advances one local request by one step, so that a long response does not block the event loop. */
void admin_local_run(struct admin *admin);
void admin_request_free(struct request *request);
/* Retries stalled uploads if the retry is due, or immediately if "now" is set. */
void admin_retry_uploads(struct admin *admin, bool now);
enum MHD_Result admin_handle(void *ctx, struct MHD_Connection *connection, const char *url,
                             const char *method, const char *version, const char *data,
                             size_t *data_size, void **con_cls);
void admin_completed(void *ctx, struct MHD_Connection *connection, void **con_cls,
                     enum MHD_RequestTerminationCode why);

/* ---- clients.c ------------------------------------------------------------------------------- */

void admin_client_changed(void *ctx, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode what);
/* Records that a request has started (asks is true) or has been answered. */
void admin_client_asks(struct MHD_Connection *connection, bool asks);
/* MHD's URI callback. It checks the request target against the limits, and
 * admin_client_target_is_too_long() returns the result. */
void *admin_client_names_target(void *ctx, const char *target, struct MHD_Connection *connection);
bool admin_client_target_is_too_long(struct MHD_Connection *connection);
/* If the client came when all connections were taken, sends an error reply and returns true. */
bool admin_client_refuse_surplus(struct admin_reply *reply);
/* Closes idle connections. */
void admin_clients_check(struct admin *admin);
/* Returns the clock_ms() time at which admin_clients_check() is due, or INT64_MAX if there are no
 * connections. */
int64_t admin_clients_next_ms(const struct admin *admin);
