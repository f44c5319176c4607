/* SPDX-License-Identifier: Apache-2.0 */
/* Authenticates an application by the token in its Authorization header, and decides which mailbox
 * it may use. x400d has the last word on every request, so a revocation applies at once. */
#pragma once

#include "prog/x400-admin/http/request.h"

enum {
    SMALL_BODY_MAX = 128 * 1024, /* A longer body needs one of the slots for uploads. */
    RECHECK_MS = 1000,           /* A verification is repeated after this time. */
};

/* Returns the token that the request presents, or NULL. Other bearer tokens are ignored, because a
 * reverse proxy may add its own to the requests of signed-in users. */
const char *bearer_token(const struct request *request);

/* Saves the call that verifies a token, which is a fifth of the cost of a small message. If the
 * request sends one, and its token has just been verified on this connection, this has the effect
 * of bearer_authenticate(), sets request->is_token_presumed, and returns true.
 *
 * The submission must then present the token's "stamp", and x400d refuses it if the verification
 * may be outdated. Unless x400d has let the stamp pass, no reply may reach the client: the handler
 * must call bearer_authenticate(), and start again. */
bool bearer_presume(struct request *request);

/* The following functions send an error reply when they fail. */

/* Verifies the token, and sets request->token and request->person. Call it again after a wait,
 * because the token may have been revoked in the meantime. */
bool bearer_authenticate(struct request *request);
/* Finds one of the token's mailboxes by its name or DN, and sets request->person.mailbox. name may
 * be NULL if the token has only one. Returns the TokenMailbox, or NULL with an error about
 * `field`. */
const json_t *bearer_select_mailbox(struct request *request, const char *field, const char *name);
