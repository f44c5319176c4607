/* SPDX-License-Identifier: Apache-2.0 */
/* The edge of the API in a simulated world: what the parts answer is a value here, not HTTP. It
 * takes the place of the functions of api/server/core/backend.h that the parts call. */
#pragma once

#include "api/server/core/backend.h"

/* Of one request; allocated by its maker with sim_reply_new(), gone when it is finished. */
struct admin_reply {
    /* error: enum x4_error; body: borrowed, NULL with an error; text: of an error. */
    void (*done)(void *ctx, int error, json_t *body, const char *text);
    void (*resume)(void *ctx);                                    /* may be NULL */
    void (*stream)(void *ctx, const struct admin_stream *stream); /* may be NULL */
    void *ctx;
    unsigned withheld; /* rights that who asks does not have */

    /* An answer in pieces or of octets is collected whole before its maker sees it. */
    struct admin_pieces pieces;
    struct admin_stream octets;
    struct buf collected;
};

struct admin_reply *sim_reply_new(const struct admin_reply *from);

/* The query of a route like /v1/mailboxes{dn}/{id}, without parameters. */
#define SIM_QUERY(name, number)                                                                    \
    (&(struct admin_query){.object = &(struct conf_object){.dn = (name)}, .id = (number)})
