/* SPDX-License-Identifier: Apache-2.0 */
/* Opens API calls (api/client) for the web console: to x400d on behalf of the signed-in user, or to
 * another site's x400-admin with our certificate. The number of concurrent calls is limited. */
#pragma once

#include "api/client/client.h"
#include "prog/x400-admin/common/person.h"

struct console;
struct conf_object;

/* "as" is the user to act for. NULL means x400-admin itself, and an empty name means our Unix
 * account. The default inactivity timeout is 120 s for a user, and 5 s for x400-admin itself. Both
 * functions return NULL if too many calls are in progress, or if out of memory. */
struct api_call *call_open(struct console *console, const struct person *as,
                           struct api_request request);
struct api_call *call_peer(struct console *console, const struct person *as,
                           const struct conf_object *peer, struct api_request request);
/* Like api_json(), for a request that x400-admin sends to x400d on its own behalf. */
json_t *call_json(struct console *console, struct api_request request, struct api_result *result);
/* Has x400d verify a token that a client at this address has presented. Returns the Token, or
 * NULL. The caller must limit the number of concurrent checks. */
json_t *call_check_token(struct console *console, const char *token, const char *from,
                         struct api_result *result);
/* Applications make many short calls, so their connections to x400d are reused. Call this once a
 * second to close those that are not in use. */
void call_close_idle_connections(void);
