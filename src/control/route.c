/* SPDX-License-Identifier: Apache-2.0 */
/* Where a message to an address would go, and why. */
#include "control/internal.h"

#include "base/error.h"
#include "base/limits.h"
#include "mta/follow.h"

static json_t *explained_json(const struct mta_route_explained *e)
{
    json_t *list = json_array();

    for (size_t i = 0; i < e->count; i++) {
        const struct mta_candidate *c = &e->candidate[i];

        json_array_append_new(list,
                              json_pack("{s:s, s:s, s:i, s:b, s:b, s:s*, s:s, s:s*}", "connector",
                                        c->connector, "space", c->space ? c->space : "", "cost",
                                        c->cost, "matched", c->matched, "usable", c->usable,
                                        "attribute", *c->attribute ? c->attribute : NULL, "why",
                                        c->why ? c->why : "", "passed-over", c->passed_over));
    }
    return list;
}

/* NULL: none. */
static json_t *redirections_json(const struct mta_route_followed *f)
{
    json_t *list = f->count ? json_array() : NULL;

    for (size_t i = 0; i < f->count; i++)
        json_array_append_new(
            list, json_pack("{s:s, s:s, s:o}", "mailbox", f->redirection[i].mailbox, "why",
                            f->redirection[i].why, "to", control_address(&f->redirection[i].to)));
    return list;
}

static json_t *answer_json(const char *address, const struct or_address *parsed,
                           const struct mta_route_followed *f)
{
    static const char *const obstacles[] = {[MTA_OBSTACLE_RESTRICTED] = "restricted",
                                            [MTA_OBSTACLE_DISABLED] = "disabled",
                                            [MTA_OBSTACLE_FULL] = "full",
                                            [MTA_OBSTACLE_CIRCLE] = "circle",
                                            [MTA_OBSTACLE_EMPTY_LIST] = "empty-list"};
    const struct mta_route_explained *e = &f->route;
    const char *local = e->list ? e->list : e->mailbox;
    const char *chosen = e->chosen >= 0 ? e->candidate[e->chosen].connector : local;

    return json_pack("{s:s, s:o, s:o, s:s?, s:s*, s:s*, s:s*, s:o*, s:s*, s:o*, s:s*}", "address",
                     address, "normal-form", control_address(parsed), "candidates",
                     explained_json(e), "chosen", e->no_route ? NULL : chosen, "mailbox",
                     e->mailbox, "list", e->list, "no-route", e->no_route, "redirections",
                     redirections_json(f), "default-recipient", f->default_recipient, "unknown",
                     e->is_unknown ? json_true() : NULL, "obstacle", obstacles[f->obstacle]);
}

static bool is_connector(struct mta *mta, const char *dn)
{
    const struct conf_object *o = directory_find(mta_directory(mta), dn);

    return o && o->class_->id == CONF_CONNECTOR;
}

void control_route(void *ctx, const struct admin_route_query *query, struct admin_reply *reply)
{
    struct or_address parsed;
    struct mts_envelope sent_as = {.priority = MTS_NORMAL};
    const struct mta_route_question question = {&parsed, query->source, (uint64_t)query->size,
                                                query->originator ? &sent_as : NULL};
    struct mta_route_followed followed;
    struct arena arena;
    struct buf why;

    arena_init(&arena, CONTROL_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    if (or_address_check(slice_str(query->address), &arena, &parsed, &why))
        admin_reply_error(reply, X4_ESYNTAX, "%.*s", SLICE_ARG(buf_view(&why)));
    else if (query->originator &&
             or_name_check(slice_str(query->originator), &arena, &sent_as.originator, &why))
        admin_reply_error(reply, X4_ESYNTAX, "originator: %.*s", SLICE_ARG(buf_view(&why)));
    else if (query->source && !is_connector(control_mta(ctx), query->source))
        admin_reply_error(reply, X4_ENOTFOUND, "source: there is no connector %s", query->source);
    else if (mta_route_follow(control_mta(ctx), question, &arena, &followed))
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
    else
        admin_reply_json(reply, answer_json(query->address, &parsed, &followed));
    buf_free(&why);
    arena_free(&arena);
}
