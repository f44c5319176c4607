/* SPDX-License-Identifier: Apache-2.0 */
/* Answers. */
#include "api/server/admin_internal.h"
#include "base/error.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { MESSAGE_MAX = 1024, PIECE_MAX = 64 * 1024 * 1024 };

static const struct {
    int error;
    unsigned status;
    const char *name;
} errors[] = {
    {X4_ENOTFOUND, MHD_HTTP_NOT_FOUND, "not-found"},
    {X4_ESTATE, MHD_HTTP_CONFLICT, "wrong-state"},
    {X4_EEXIST, MHD_HTTP_CONFLICT, "exists"},
    {X4_EDUP, MHD_HTTP_CONFLICT, "exists"},
    {X4_EINVAL, MHD_HTTP_BAD_REQUEST, "invalid"},
    {X4_ESYNTAX, MHD_HTTP_BAD_REQUEST, "syntax"},
    {X4_EMISSING, MHD_HTTP_BAD_REQUEST, "missing"},
    {X4_EBOUNDS, MHD_HTTP_BAD_REQUEST, "out-of-bounds"},
    {X4_ECONFIG, MHD_HTTP_UNPROCESSABLE_CONTENT, "configuration"},
    {X4_EBUSY, MHD_HTTP_SERVICE_UNAVAILABLE, "busy"},
    {X4_EAGAIN, MHD_HTTP_SERVICE_UNAVAILABLE, "busy"},
    {X4_ELOST, MHD_HTTP_SERVICE_UNAVAILABLE, "busy"},
    {X4_EFENCED, MHD_HTTP_SERVICE_UNAVAILABLE, "busy"},
    {X4_ESTALE, MHD_HTTP_CONFLICT, "changed-meanwhile"},
    {X4_EFULL, MHD_HTTP_INSUFFICIENT_STORAGE, "full"},
    {X4_EREADONLY, MHD_HTTP_INSUFFICIENT_STORAGE, "read-only"},
    {X4_ETIMEOUT, MHD_HTTP_GATEWAY_TIMEOUT, "timeout"},
    {X4_ENET, MHD_HTTP_BAD_GATEWAY, "network"},
    {X4_ELIMIT, MHD_HTTP_CONTENT_TOO_LARGE, "too-large"},
    {X4_EDENIED, MHD_HTTP_FORBIDDEN, "denied"},
    {X4_EDAMAGED, MHD_HTTP_INTERNAL_SERVER_ERROR, "damaged"},
    {X4_EUNSUPP, MHD_HTTP_NOT_IMPLEMENTED, "unsupported"},
};

/* The one place where an answer is settled. A late one wakes its connection. */
void admin_reply_response(struct admin_reply *reply, unsigned status, struct MHD_Response *response,
                          const char *content_type)
{
    struct request *request = (struct request *)(void *)reply;

    assert(!reply->finished);
    if (response) {
        MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, content_type);
        MHD_add_response_header(response, MHD_HTTP_HEADER_CACHE_CONTROL, "no-store");
    }
    reply->response = response;
    reply->status = status;
    reply->finished = true;
    if (reply->suspended) {
        reply->suspended = false;
        admin_resume(reply->admin, reply->connection);
    }
    if (reply->admin->changing == request)
        admin_change_ended(request);
}

static struct MHD_Response *copy_of(struct slice text)
{
    return MHD_create_response_from_buffer(text.len, (void *)(uintptr_t)text.p,
                                           MHD_RESPMEM_MUST_COPY);
}

void admin_reply_text(struct admin_reply *reply, const char *content_type, struct slice text)
{
    admin_reply_response(reply, MHD_HTTP_OK, copy_of(text), content_type);
}

void admin_reply_printed(struct admin_reply *reply, unsigned status, struct slice json,
                         bool incomplete)
{
    struct MHD_Response *response = copy_of(json);

    if (response && incomplete)
        MHD_add_response_header(response, "X400-Incomplete", "yes");
    admin_reply_response(reply, status, response, "application/json");
}

static void reply_json(struct admin_reply *reply, unsigned status, json_t *body)
{
    char *text = body ? json_dumps(body, JSON_COMPACT) : NULL;
    struct MHD_Response *response = text && reply->connection
                                        ? MHD_create_response_from_buffer_with_free_callback(
                                              strlen(text), text, conf_json_text_free)
                                        : NULL;

    json_decref(body);
    if (reply->connection)
        admin_reply_response(reply, status, response, "application/json");
    else
        admin_local_finish(reply, status, text, NULL);
    if (!response)
        conf_json_text_free(text);
}

void admin_reply_json(struct admin_reply *reply, json_t *body)
{
    admin_reply_json_status(reply, MHD_HTTP_OK, body);
}

void admin_reply_json_status(struct admin_reply *reply, unsigned status, json_t *body)
{
    if (body)
        reply_json(reply, status, body);
    else
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
}

void admin_reply_status(struct admin_reply *reply, unsigned status, const char *error,
                        const char *message)
{
    json_t *text = json_string(message);

    if (!text)
        text = json_string("(the message is not readable text)");
    reply_json(reply, status,
               json_pack("{s:s, s:o, s:s}", "error", error, "message", text, "where", ""));
}

void admin_reply_error(struct admin_reply *reply, int error, const char *format, ...)
{
    char message[MESSAGE_MAX];
    va_list args;

    va_start(args, format);
    vsnprintf(message, sizeof(message), format, args);
    va_end(args);
    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        if (errors[i].error == error) {
            admin_reply_status(reply, errors[i].status, errors[i].name, message);
            return;
        }
    }
    admin_reply_status(reply, MHD_HTTP_INTERNAL_SERVER_ERROR, "internal", message);
}

void admin_reply_errors(struct admin_reply *reply, const struct conf_errors *list)
{
    json_t *all = conf_errors_json(list);
    const json_t *first = json_array_get(all, 0);

    reply_json(reply, MHD_HTTP_UNPROCESSABLE_CONTENT,
               json_pack("{s:s, s:s, s:s, s:i, s:o}", "error", "configuration", "message",
                         x4_json_text_or(first, "text", "the configuration is wrong"), "where",
                         x4_json_text_or(first, "object", ""), "count", (int)list->count, "errors",
                         all));
}

/* ---- in pieces ------------------------------------------------------------------------------- */

struct pieces {
    struct admin_pieces how;
    struct admin_reply *reply;
    struct buf out; /* made, but not read yet */
    bool ended;
};

static ssize_t read_pieces(void *ctx, uint64_t position, char *to, size_t max)
{
    struct pieces *p = ctx;
    size_t len;

    (void)position;
    if ((p->out.len == 0 && p->ended) || (p->how.is_endless && p->reply->admin->stopping))
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (p->reply->admin->stopping) /* parts that more() asks may be gone */
        return MHD_CONTENT_READER_END_WITH_ERROR;
    if (p->out.len == 0)
        p->ended = !p->how.more(p->how.ctx, &p->out);
    if (p->out.error)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    len = p->out.len < max ? p->out.len : max;
    if (len == 0 && p->ended)
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (len == 0) {
        p->reply->suspended = true;
        MHD_suspend_connection(p->reply->connection);
        return 0;
    }
    memcpy(to, p->out.p, len);
    buf_consume(&p->out, len);
    return (ssize_t)len;
}

static void end_pieces(void *ctx)
{
    struct pieces *p = ctx;

    p->how.done(p->how.ctx);
    buf_free(&p->out);
    free(p);
}

void admin_reply_pieces(struct admin_reply *reply, const struct admin_pieces *pieces)
{
    struct MHD_Response *response = NULL;
    struct pieces *p;

    if (!reply->connection) {
        admin_local_finish(reply, MHD_HTTP_OK, NULL, pieces);
        return;
    }
    p = calloc(1, sizeof(*p));
    if (p) {
        p->how = *pieces;
        p->reply = reply;
        buf_init(&p->out, PIECE_MAX);
        response = MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, ADMIN_STREAM_BLOCK,
                                                     read_pieces, p, end_pieces);
    }
    if (response) {
        admin_reply_response(reply, MHD_HTTP_OK, response, pieces->content_type);
        return;
    }
    free(p);
    pieces->done(pieces->ctx);
    admin_reply_error(reply, X4_ENOMEM, "out of memory");
}

const char *admin_reply_user(const struct admin_reply *reply)
{
    return reply->user;
}

unsigned admin_reply_rights(const struct admin_reply *reply)
{
    return reply->rights;
}
