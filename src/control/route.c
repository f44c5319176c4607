/* SPDX-License-Identifier: Apache-2.0 */
/* Where a message to an address would go, and why. */
#include "control/internal.h"

#include "base/error.h"
#include "base/limits.h"

static json_t *explained_json(const struct mta_route_explained *e)
{
    json_t *list = json_array();

    for (size_t i = 0; i < e->count; i++) {
        const struct mta_candidate *c = &e->candidate[i];

        json_array_append_new(list, json_pack("{s:s, s:s, s:i, s:b, s:b, s:s}", "connector",
                                              c->connector, "space", c->space ? c->space : "",
                                              "cost", c->cost, "matched", c->usable, "usable",
                                              c->usable, "why", c->why ? c->why : ""));
    }
    return list;
}

void control_route(void *ctx, const char *address, struct admin_reply *reply)
{
    struct mta_route_explained e;
    struct or_address parsed;
    struct arena arena;
    struct buf why;
    json_t *body;

    arena_init(&arena, CONTROL_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    if (or_address_check(slice_str(address), &arena, &parsed, &why)) {
        admin_reply_error(reply, X4_ESYNTAX, "%.*s", SLICE_ARG(buf_view(&why)));
    } else if (mta_route_explain(control_mta(ctx), &parsed, &arena, &e)) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
    } else {
        body = json_pack("{s:s, s:o, s:o}", "address", address, "normal-form",
                         control_address(&parsed), "candidates", explained_json(&e));
        if (e.mailbox)
            json_object_set_new(body, "chosen", json_string(e.mailbox));
        else
            json_object_set_new(body, "chosen",
                                e.chosen >= 0 ? json_string(e.candidate[e.chosen].connector)
                                              : json_null());
        if (e.mailbox)
            json_object_set_new(body, "mailbox", json_string(e.mailbox));
        admin_reply_json(reply, body);
    }
    buf_free(&why);
    arena_free(&arena);
}
