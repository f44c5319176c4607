/* SPDX-License-Identifier: Apache-2.0 */
/* Authenticates an application by the token in its Authorization header, and decides which mailbox
 * it may use. x400d verifies the token for every request, so nothing is cached here. */
#pragma once

#include "prog/x400-admin/http/request.h"

/* Returns the token that the request presents, or NULL. Other bearer tokens are ignored, because a
 * reverse proxy may add its own to the requests of signed-in users. */
const char *bearer_token(const struct request *request);

/* The following functions send an error reply when they fail. */

/* Verifies the token, and sets request->token and request->person. Call it again after a wait,
 * because the token may have been revoked in the meantime. */
bool bearer_authenticate(struct request *request);
/* Finds one of the token's mailboxes by its name or DN, and sets request->person.mailbox. name may
 * be NULL if the token has only one. Returns the TokenMailbox, or NULL with an error about
 * `field`. */
const json_t *bearer_select_mailbox(struct request *request, const char *field, const char *name);
