/* SPDX-License-Identifier: Apache-2.0 */
/* Answers. */
#include "api/server/core/core.h"
#include "base/error.h"
#include "conf/document/compact_json.h"

#include <assert.h>
#include <stdio.h>
#include <sys/eventfd.h>

enum { MESSAGE_MAX = 1024 };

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

void admin_wake(void *ctx)
{
    const struct admin *admin = ctx;

    (void)eventfd_write(admin->wake, 1);
}

int64_t admin_wall_ms(const struct admin *admin)
{
    return admin->params.wall ? admin->params.wall(admin->params.wall_ctx) : 0;
}

static void drop_directory(void *ctx)
{
    struct directory *directory = ctx;

    directory_unref(&directory);
}

/* The last reference to a large directory takes long to give up. */
void admin_change_ended(struct request *request)
{
    struct admin *admin = request->reply.admin;

    admin->changing = NULL;
    background_run(admin->background, drop_directory, NULL, request->before);
    background_run(admin->background, drop_directory, NULL, request->after);
    request->before = request->after = NULL;
}

void request_suspend(struct request *request)
{
    assert(request->reply.connection);
    request->reply.suspended = true;
    MHD_suspend_connection(request->reply.connection);
}

/* A local request goes to the end of the list that admin_local_run() works through. */
void admin_reply_resume(struct admin_reply *reply)
{
    struct request *request = (struct request *)(void *)reply;

    if (!reply->connection || ((request->upload.waiting || reply->finished) && reply->suspended)) {
        list_remove(&request->link);
        reply->suspended = false;
        if (reply->connection)
            MHD_resume_connection(reply->connection);
        else
            list_push_back(&reply->admin->local_requests, &request->link);
        admin_wake(reply->admin);
    }
    request->upload.waiting = false;
}

/* The one place where an answer is settled. A late one wakes its connection. */
void admin_reply_response(struct admin_reply *reply, unsigned status, struct MHD_Response *response,
                          const char *content_type)
{
    struct request *request = (struct request *)(void *)reply;

    assert(!reply->finished);
    if (response) {
        MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, content_type);
        MHD_add_response_header(response, MHD_HTTP_HEADER_CACHE_CONTROL, "no-store");
        if (reply->flag)
            MHD_add_response_header(response, reply->flag, "true");
    }
    reply->response = response;
    reply->status = status;
    reply->finished = true;
    admin_reply_resume(reply);
    if (reply->admin->changing == request)
        admin_change_ended(request);
}

void request_answer(struct request *request, unsigned status, const char *content_type)
{
    const struct buf *text = &request->answer;
    struct MHD_Response *response = NULL;

    if (request->reply.connection && !text->error)
        response = MHD_create_response_from_buffer(text->len, text->p, MHD_RESPMEM_PERSISTENT);
    admin_reply_response(&request->reply, status, response, content_type);
}

static void reply_json(struct admin_reply *reply, unsigned status, json_t *body)
{
    struct request *request = (struct request *)(void *)reply;

    buf_reset(&request->answer);
    compact_json_print(body, &request->answer);
    json_decref(body);
    request_answer(request, status, "application/json");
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
        text = json_string("(the error message is not valid UTF-8)");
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
                         x4_json_text_or(first, "text", "the configuration is invalid"), "where",
                         x4_json_text_or(first, "object", ""), "count", (int)list->count, "errors",
                         all));
}

/* ---- in pieces ------------------------------------------------------------------------------- */

static ssize_t read_pieces(void *ctx, uint64_t position, char *to, size_t max)
{
    struct request *request = ctx;
    struct admin_pieces *how = &request->pieces;
    struct buf *out = &request->answer;
    const bool stopping = request->reply.admin->stopping; /* parts that more() asks may be gone */
    size_t len;

    (void)position;
    if (out->len == 0 && how->more && !stopping && !how->more(how->ctx, out))
        how->more = NULL;
    if ((out->len == 0 && !out->error && !how->more) || (how->is_endless && stopping))
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (out->error || stopping)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    len = out->len < max ? out->len : max;
    if (len == 0) {
        request_suspend(request);
        return 0;
    }
    memcpy(to, out->p, len);
    buf_consume(out, len);
    return (ssize_t)len;
}

void admin_reply_pieces(struct admin_reply *reply, const struct admin_pieces *pieces)
{
    struct request *request = (struct request *)(void *)reply;
    struct MHD_Response *response = NULL;

    request->pieces = *pieces;
    if (request->answer.max > ADMIN_PIECE_MAX)
        request->answer.max = ADMIN_PIECE_MAX;
    if (reply->connection)
        response = MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, ADMIN_STREAM_BLOCK,
                                                     read_pieces, request, NULL);
    admin_reply_response(reply, MHD_HTTP_OK, response, pieces->content_type);
}

const char *admin_reply_user(const struct admin_reply *reply)
{
    return reply->user;
}

const char *admin_reply_mailbox(const struct admin_reply *reply)
{
    return reply->rights & API_TOKEN && *reply->mailbox ? reply->mailbox : NULL;
}

void admin_reply_set_flag(struct admin_reply *reply, const char *header)
{
    reply->flag = header;
}

unsigned admin_reply_rights(const struct admin_reply *reply)
{
    return reply->rights;
}
