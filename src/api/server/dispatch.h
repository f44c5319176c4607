/* SPDX-License-Identifier: Apache-2.0 */
/* Between the files that bring a request from its connection, or from another node, to its handler.
 */
#pragma once

#include "api/server/handlers/handlers.h"

/* Checks an admitted request against its row, and calls what answers it. */
admin_handler admin_call;
/* Moves one local request on by one step, so that a long answer does not hold up the loop. */
void admin_local_run(struct admin *admin);
void admin_request_free(struct request *request);
/* Lets stalled uploads try again, when it is time or now. */
void admin_retry_uploads(struct admin *admin, bool now);
enum MHD_Result admin_handle(void *ctx, struct MHD_Connection *connection, const char *url,
                             const char *method, const char *version, const char *data,
                             size_t *data_size, void **con_cls);
void admin_completed(void *ctx, struct MHD_Connection *connection, void **con_cls,
                     enum MHD_RequestTerminationCode why);

/* ---- clients.c ------------------------------------------------------------------------------- */

void admin_client_changed(void *ctx, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode what);
/* A request has begun, or has been answered. */
void admin_client_asks(struct MHD_Connection *connection, bool asks);
/* MHD's URI callback, and whether the target that it saw last is beyond the limits. */
void *admin_client_names_target(void *ctx, const char *target, struct MHD_Connection *connection);
bool admin_client_target_is_too_long(struct MHD_Connection *connection);
/* Ends connections on which nothing is asked. */
void admin_clients_check(struct admin *admin);
/* When that is next to be done, clock_ms(); INT64_MAX: no connections. */
int64_t admin_clients_next_ms(const struct admin *admin);
