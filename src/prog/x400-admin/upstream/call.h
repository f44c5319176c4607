/* SPDX-License-Identifier: Apache-2.0 */
/* Opens calls of api/client for the Administrator: to x400d in the name of the person who is signed
 * in, or to the x400-admin of another site with our certificate. A call is refused if too many are
 * under way. One function makes a whole call with JSON in both directions. */
#pragma once

#include "api/client/client.h"
#include "prog/x400-admin/common/person.h"

struct console;
struct conf_object;

/* as is NULL for x400-admin itself, and has no name for our Unix user. Unless the request says
 * otherwise, the server may be silent for 120 s for a person, and else for 5 s. These return NULL
 * if too many calls are under way, or if there is no memory. */
struct api_call *call_open(struct console *console, const struct person *as,
                           struct api_request request);
struct api_call *call_peer(struct console *console, const struct person *as,
                           const struct conf_object *peer, struct api_request request);
/* Like api_json(), to x400d in the name of x400-admin itself. */
json_t *call_json(struct console *console, struct api_request request, struct api_result *result);
