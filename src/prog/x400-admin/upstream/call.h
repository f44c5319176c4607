/* SPDX-License-Identifier: Apache-2.0 */
/* One HTTP request to x400d or to a peer's x400-admin. The functions wait, and hold only a piece of
 * either body in memory. */
#pragma once

#include "base/buf.h"
#include "prog/x400-admin/common/person.h"

#include <jansson.h>
#include <sys/types.h>

struct console;
struct call;

enum { CALL_HEADERS = 8 };

struct call_params {
    const char *method;
    const char *target; /* "/v1/queue?limit=5", percent-encoded */
    struct call_header {
        const char *name, *value; /* without a value it is left out */
    } headers[CALL_HEADERS];
    int64_t length;                 /* of the body; -1: not known */
    const struct person *as;        /* NULL: x400-admin itself; without a name: our uid */
    const struct conf_object *peer; /* NULL: x400d */
    int patience_s;                 /* with silence; 0: two minutes */
};

/* NULL: too many calls are under way, or out of memory. */
struct call *call_open(struct console *console, const struct call_params *params);
/* A failure shows in call_status(). */
void call_write(struct call *call, struct slice piece);
/* Ends the body and waits for the head of the answer. 0: there is none; see call_error(). */
unsigned call_status(struct call *call);
const char *call_error(const struct call *call);
/* Of the answer, valid until the next function is called; NULL: absent. */
const char *call_header(struct call *call, const char *name);
/* The number of octets; 0: the end; -1: broken off. */
ssize_t call_read(struct call *call, void *to, size_t max);
/* The rest of the answer. NULL: broken off, too long or not JSON. */
json_t *call_read_json(struct call *call);
void call_close(struct call **call);

struct call_result {
    unsigned status; /* 0: no answer */
    char why[512];   /* unless it is 200 */
};
/* All of this for JSON; takes the reference of body, which may be NULL. NULL unless it is 200. */
json_t *call_json(struct console *console, const struct call_params *params, json_t *body,
                  struct call_result *result);
