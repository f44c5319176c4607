/* SPDX-License-Identifier: Apache-2.0 */
/* Decides who asks, and whether they may: by the user at the socket or the person at the console
 * (peer.c, to be read first), by the row of a side program, and by a recent password. */
#pragma once

#include "api/server/core/core.h"

/* Whether the process on the other end can only look, whatever it asks. */
bool admin_peer_is_viewer(const struct admin *admin, struct MHD_Connection *connection);
/* Finds out who asks. If they lack one of these rights, it returns request_deny(). */
bool request_admit(struct request *request, unsigned rights, const char *method, const char *path);

/* Logs the refusal, replies with it, and returns false. */
bool request_deny(struct request *request, const char *method, const char *path, const char *why);

/* Whether the program that asks (API_PROGRAM) needs this request. If not, why says so. */
bool admin_program_may(const struct request *request, char *why, size_t size);
/* Checks that whoever asks may submit this envelope; false after an event and an error reply. */
bool admin_admit_originator(struct request *request, const json_t *envelope);
/* False after the reply that the password must be given again. */
bool admin_confirm_request(struct request *request);
bool admin_confirm_change(struct request *request, const struct admin_change *change);
