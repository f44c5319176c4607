/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies the client and checks its permissions. They depend on the socket's peer user or the
 * console user (read peer.c first), on the requests allowed for a companion service, and on whether
 * the password was re-entered recently. */
#pragma once

#include "api/server/core/core.h"

/* Returns true if the client process is limited to read-only access for all its requests. */
bool admin_peer_is_viewer(const struct admin *admin, struct MHD_Connection *connection);
/* Identifies the user. If the user lacks one of the rights, calls request_deny() and returns
 * false. */
bool request_admit(struct request *request, unsigned rights, const char *method, const char *path);

/* Logs the refusal, replies with it, and returns false. */
bool request_deny(struct request *request, const char *method, const char *path, const char *why);

/* Returns true if the calling companion service (API_PROGRAM) may make this request. Otherwise
 * writes the reason to "why". */
bool admin_program_may(const struct request *request, char *why, size_t size);
/* The same for a request that x400-admin makes on behalf of an application (API_TOKEN). */
bool admin_application_may(const struct request *request, char *why, size_t size);
/* Checks that the user may submit this envelope. If not, logs an event, sends an error reply and
 * returns false. */
bool admin_admit_originator(struct request *request, const json_t *envelope);
/* If the user must re-enter the password, or lacks a right for this particular change, these send
 * an error reply and return false. */
bool admin_confirm_request(struct request *request);
bool admin_confirm_change(struct request *request, const struct admin_change *change);
