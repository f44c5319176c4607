/* SPDX-License-Identifier: Apache-2.0 */
#include "api/server/forwarded.h"

#include "api/server/admin_internal.h"
#include "base/error.h"
#include "base/json_member.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>

enum { ANSWER_MAX = 32 * 1024 * 1024 };

struct inner {
    struct request request; /* first, to be cast; in admin->inner while it can go on */
    struct admin_pieces pieces;
    struct buf answer;
    admin_answer_fn *answered;
    void (*run)(void *ctx), (*done)(void *ctx); /* of admin_work_alone() */
    void *ctx;
};

/* ---- a request as a value -------------------------------------------------------------------- */

void admin_divert(struct admin *admin, admin_divert_fn *divert, void *ctx)
{
    admin->divert = divert;
    admin->divert_ctx = ctx;
}

/* False after an error reply. */
static bool describe_params(struct request *request, json_t *out)
{
    for (const struct api_param *param = request->route->params; param && param->name; param++) {
        const char *name = param->name, *text = request_param(request, name);

        if ((text || request_flag(request, name)) &&
            json_object_set_new(out, name, text ? json_string(text) : json_null())) {
            admin_reply_error(&request->reply, X4_ESYNTAX, "%s: not UTF-8", name);
            return false;
        }
    }
    return true;
}

json_t *admin_describe(struct admin_reply *reply)
{
    struct request *request = (struct request *)(void *)reply;
    json_t *body = request->route->body == API_BODY_JSON ? request_json(request) : json_null();
    json_t *out;

    if (!body)
        return NULL;
    out = json_pack("{s:s, s:s, s:s, s:I, s:{}, s:o, s:s, s:i}", "method", request->route->method,
                    "route", request->route->path, "dn", request->match.dn, "id",
                    (json_int_t)request->match.id, "params", "body", body, "user", reply->user,
                    "rights", (int)reply->rights);
    if (!out)
        admin_reply_error(reply, X4_ESYNTAX, "the path is not UTF-8");
    else if (describe_params(request, json_object_get(out, "params")))
        return out;
    json_decref(out);
    return NULL;
}

const struct api_route *admin_described_route(const json_t *request)
{
    return api_route_named(member_text(request, "method"), member_text(request, "route"));
}

bool admin_described_flag(const json_t *request, const char *name)
{
    const json_t *value = json_object_get(json_object_get(request, "params"), name);

    return value && request_says_yes(json_string_value(value));
}

/* ---- its answer ------------------------------------------------------------------------------ */

void admin_inner_resume(struct admin_reply *reply)
{
    struct request *request = (struct request *)(void *)reply;

    list_remove(&request->link);
    list_push_back(&reply->admin->inner, &request->link);
    (void)eventfd_write(reply->admin->wake, 1);
}

void admin_inner_finish(struct admin_reply *reply, unsigned status, const char *text,
                        const struct admin_pieces *pieces)
{
    struct inner *in = (struct inner *)(void *)reply;

    reply->status = status;
    reply->finished = true;
    if (pieces)
        in->pieces = *pieces;
    else if (text)
        buf_text(&in->answer, text);
    else
        in->answer.error = X4_ENOMEM;
    admin_inner_resume(reply);
}

/* False: it was the last one. */
static bool add_piece(struct inner *in)
{
    const size_t before = in->answer.len;

    if (in->request.reply.admin->stopping)
        in->answer.error = X4_EBUSY;
    if (in->answer.error || !in->pieces.more(in->pieces.ctx, &in->answer) || in->answer.error) {
        in->pieces.done(in->pieces.ctx);
        return false;
    }
    if (in->answer.len > before)
        admin_inner_resume(&in->request.reply);
    return true;
}

static void end(struct inner *in)
{
    if (in->answer.error) {
        const int error = in->answer.error;

        buf_free(&in->answer);
        buf_init(&in->answer, ANSWER_MAX);
        admin_reply_error(&in->request.reply, error, "the answer cannot be completed: %s",
                          x4_strerror(error));
    }
    if (in->answered)
        in->answered(in->ctx, in->request.reply.status, buf_view(&in->answer));
    else
        in->done(in->ctx);
    buf_free(&in->answer);
    json_decref(in->request.described);
    admin_request_free(&in->request);
}

void admin_inner_run(struct admin *admin)
{
    struct inner *in;

    if (list_empty(&admin->inner))
        return;
    in = LIST_ITEM(admin->inner.next, struct inner, request.link);
    list_remove(&in->request.link);
    if (!in->pieces.more || !add_piece(in))
        end(in);
}

/* ---- handling it ----------------------------------------------------------------------------- */

static struct inner *inner_new(struct admin *admin, void *ctx)
{
    struct inner *in = calloc(1, sizeof(*in));

    if (!in)
        return NULL;
    in->request.reply.admin = admin;
    in->ctx = ctx;
    list_init(&in->request.link);
    buf_init(&in->answer, ANSWER_MAX);
    return in;
}

bool admin_perform(struct admin *admin, json_t *described, admin_answer_fn *done, void *ctx)
{
    struct inner *in = inner_new(admin, ctx);
    const char *method = "", *path = "", *dn = "", *user = "";
    struct request *request;
    json_int_t id = 0;
    int rights = 0;

    if (!in)
        return false;
    request = &in->request;
    in->answered = done;
    request->described = json_incref(described);
    if (json_unpack(described, "{s:s, s:s, s:s, s:I, s:s, s:i}", "method", &method, "route", &path,
                    "dn", &dn, "id", &id, "user", &user, "rights", &rights) == 0)
        request->route = api_route_named(method, path);
    request->handler = request->route ? admin_handler_of(request->route) : NULL;
    snprintf(request->match.dn, sizeof(request->match.dn), "%s", dn);
    snprintf(request->reply.user, sizeof(request->reply.user), "%s", user);
    request->match.id = id;
    request->reply.rights = (unsigned)rights;
    if (!request->route)
        admin_reply_error(&request->reply, X4_EUNSUPP, "a node does not know this request");
    else if (request_admit(request, request->route->rights, method, path))
        request->handler(request);
    return true;
}

/* ---- work for the thread --------------------------------------------------------------------- */

void admin_work(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx)
{
    background_run(admin->background, run, done, ctx);
}

static void run_alone(void *ctx)
{
    const struct inner *in = ctx;

    in->run(in->ctx);
}

static void end_alone(void *ctx)
{
    struct inner *in = ctx;

    in->request.reply.admin->changing = NULL;
    end(in);
}

static void begin_alone(struct request *request)
{
    request->reply.admin->changing = request;
    background_run(request->reply.admin->background, run_alone, end_alone, request);
}

bool admin_work_alone(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx),
                      void *ctx)
{
    struct inner *in = inner_new(admin, ctx);

    if (!in)
        return false;
    in->run = run;
    in->done = done;
    in->request.handler = begin_alone;
    list_push_front(&admin->waiting, &in->request.link);
    (void)eventfd_write(admin->wake, 1);
    return true;
}
