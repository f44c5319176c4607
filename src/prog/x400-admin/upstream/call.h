/* SPDX-License-Identifier: Apache-2.0 */
/* Opens calls of api/client for the Administrator: to x400d in the name of the person who is signed
 * in, or to the x400-admin of another site with our certificate. A call is refused if too many are
 * under way. One function makes a whole call with JSON in both directions. */
#pragma once

#include "api/client/client.h"
#include "prog/x400-admin/common/person.h"

struct console;

enum { CALL_HEADERS = API_HEADERS - 1 };

struct call_params {
    const char *method;
    const char *target; /* "/v1/queue?limit=5", percent-encoded */
    const char *dn;     /* is percent-encoded and appended to the target; may be NULL */
    struct api_header headers[CALL_HEADERS];
    int64_t length;                 /* of the body; -1: not known */
    const struct person *as;        /* NULL: x400-admin itself; no name: our Unix user */
    const struct conf_object *peer; /* NULL: x400d */
    int patience_s;                 /* timeout of silence; 0: 120 s for a person, else 5 s */
};

/* Returns NULL if too many calls are under way, or if there is no memory. */
struct api_call *call_open(struct console *console, const struct call_params *params);

struct call_result {
    unsigned status; /* 0: no answer */
    char why[512];   /* what went wrong, unless the status is 200 */
};
/* Makes a whole call with JSON in both directions. Takes the reference of body, which may be NULL.
 * Returns the answer if its status is 200, and else NULL. */
json_t *call_json(struct console *console, struct call_params params, json_t *body,
                  struct call_result *result);
