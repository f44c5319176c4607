/* SPDX-License-Identifier: Apache-2.0 */
/* What the handlers of x400-admin work with, on top of libmicrohttpd. It finds the handler of a
 * browser's request, reads its headers, parameters and body, checks the person's rights, and makes
 * the replies: JSON, errors, files and streams. */
#include "prog/x400-admin/http/request.h"

#include "api/client/client.h"
#include "api/spec/body.h"
#include "base/error.h"
#include "prog/x400-admin/common/audit.h"
#include "text/utf8.h"
#include "ua/json_text.h"

#include <assert.h>
#include <microhttpd.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { MESSAGE_MAX = 1024, FIELD_MAX = 64 };

const struct handler *handler_find(const struct handler *table, const char *method,
                                   const char *target)
{
    for (const struct handler *h = table; h->path; h++) {
        const size_t len = strlen(h->path);

        if ((!h->method || strcmp(h->method, method) == 0) && strncmp(h->path, target, len) == 0 &&
            (h->path[len - 1] == '/' || strcspn(target, "?") == len))
            return h;
    }
    return NULL;
}

const char *request_header(const struct request *r, const char *name)
{
    return MHD_lookup_connection_value(r->connection, MHD_HEADER_KIND, name);
}

const char *request_parameter(const struct request *r, const char *name)
{
    return MHD_lookup_connection_value(r->connection, MHD_GET_ARGUMENT_KIND, name);
}

const char *request_cookie(const struct request *r, const char *name)
{
    return MHD_lookup_connection_value(r->connection, MHD_COOKIE_KIND, name);
}

int64_t request_length(const struct request *r)
{
    const char *length = request_header(r, "Content-Length");

    if (request_header(r, "Transfer-Encoding"))
        return -1;
    return length ? strtoll(length, NULL, 10) : 0;
}

json_t *request_json(struct request *r)
{
    json_t *json = api_body_parse(buf_view(&r->body), NULL);

    if (json_is_object(json))
        return json;
    json_decref(json);
    reply_error(r, MHD_HTTP_BAD_REQUEST, "syntax", "the body must be a JSON object");
    return NULL;
}

static bool reserve_slot(struct request *r, struct limiter *limiter)
{
    if (!r->slot)
        r->slot = limiter_acquire(limiter, r->person.account);
    return r->slot != NULL;
}

bool request_reserve_upload(struct request *r)
{
    return reserve_slot(r, r->token ? &r->console->application_uploads : &r->console->uploads);
}

bool request_reserve_download(struct request *r)
{
    return reserve_slot(r, r->token ? &r->console->application_downloads : &r->console->downloads);
}

bool request_is_abandoned(const struct request *r)
{
    const int fd =
        MHD_get_connection_info(r->connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;

    return r->console->stopping || poll(&(struct pollfd){fd, POLLRDHUP}, 1, 0) > 0;
}

void request_log_denial(struct request *r)
{
    if (r->is_token_presumed) /* The request will be repeated. */
        return;
    AUDIT(r->console, EVENT_ADMIN_DENIED, EV_STR("user", r->person.name),
          EV_STR("method", r->method), EV_STR("path", r->path), EV_STR("from", r->from));
}

/* A token has none of the rights of an account. It is admitted only by a handler that is marked for
 * tokens, and is then limited to its mailboxes by bearer_select_mailbox(). */
static bool token_may(struct request *r)
{
    if (r->handler->accepts_tokens)
        return true;
    request_log_denial(r);
    reply_error(r, MHD_HTTP_FORBIDDEN, "denied",
                "permission denied: a token is valid only for the paths below /api/v1/mail/");
    return false;
}

bool request_may(struct request *r, unsigned rights)
{
    const unsigned lacking = rights & ~r->person.rights;

    if (r->token)
        return token_may(r);
    if (lacking && !r->person.rights && r->handler->accepts_tokens) {
        reply_error(r, MHD_HTTP_UNAUTHORIZED, "signed-out",
                    "you are not signed in; an application must send its token in the header "
                    "'Authorization: Bearer x400_...'");
        reply_header(r, "WWW-Authenticate", "Bearer");
    } else if (lacking && !r->person.rights) {
        reply_error(r, MHD_HTTP_UNAUTHORIZED, "signed-out", "you are not signed in");
    } else if (lacking) {
        request_log_denial(r);
        reply_error(r, MHD_HTTP_FORBIDDEN, "denied",
                    "permission denied for %s: this action requires %s", r->person.name,
                    api_right_holder(lacking));
    }
    return !lacking;
}

/* Keeps the first reply to a request. If there was no memory for the response, the connection is
 * closed. */
static void settle(struct request *r, unsigned status, const char *type,
                   struct MHD_Response *response)
{
    if (r->status) {
        MHD_destroy_response(response);
        return;
    }
    r->status = status;
    r->response = response;
    /* Windows PowerShell 5.1 decodes a response as ISO 8859-1 unless it has a charset. */
    if (slice_eq(slice_str(type), SLICE_LIT("application/json")))
        type = "application/json; charset=utf-8";
    reply_header(r, "Content-Type", type);
}

void reply_header(struct request *r, const char *name, const char *value)
{
    if (r->response && value)
        MHD_add_response_header(r->response, name, value);
}

void reply_octets(struct request *r, unsigned status, const char *type, struct slice octets)
{
    settle(r, status, type,
           MHD_create_response_from_buffer(octets.len, (void *)(uintptr_t)octets.p,
                                           MHD_RESPMEM_MUST_COPY));
}

void reply_json(struct request *r, unsigned status, json_t *body)
{
    char *text = json_dumps(body, JSON_COMPACT);

    json_decref(body);
    reply_octets(r, text ? status : MHD_HTTP_INTERNAL_SERVER_ERROR, "application/json",
                 slice_str(text ? text : "{\"error\":\"internal\",\"message\":\"out of memory\"}"));
    free(text);
}

void reply_error(struct request *r, unsigned status, const char *error, const char *format, ...)
{
    char message[MESSAGE_MAX];
    va_list args;

    va_start(args, format);
    vsnprintf(message, sizeof(message), format, args);
    va_end(args);
    reply_json(r, status,
               json_pack("{s:s, s:s}", "error", error, "message",
                         utf8_valid(slice_str(message)) ? message : error));
}

void reply_field_error(struct request *r, unsigned status, const char *field, const char *format,
                       ...)
{
    const char *error = "invalid";
    char message[MESSAGE_MAX];

    if (status == MHD_HTTP_FORBIDDEN)
        error = "denied";
    else if (status == MHD_HTTP_NOT_FOUND)
        error = "not-found";
    else if (status == MHD_HTTP_CONTENT_TOO_LARGE)
        error = "too-large";
    FORMAT_ARGUMENTS(message, sizeof(message), format);
    reply_json(r, status,
               json_pack("{s:s, s:o, s:o}", "error", error, "message", ua_text(slice_str(message)),
                         "where", ua_text(slice_sub(slice_str(field), 0, FIELD_MAX))));
}

void reply_discard(struct request *r)
{
    if (r->response)
        MHD_destroy_response(r->response);
    r->response = NULL;
    r->more = NULL;
    r->needs_chunks = false;
    r->status = 0;
}

void reply_busy(struct request *r, const char *what)
{
    reply_error(r, MHD_HTTP_TOO_MANY_REQUESTS, "busy", "too many concurrent %s; try again", what);
    reply_header(r, "Retry-After", "1");
}

void reply_file(struct request *r, const char *type, int fd, uint64_t size)
{
    struct MHD_Response *response = MHD_create_response_from_fd64(size, fd);

    if (!response)
        close(fd);
    settle(r, MHD_HTTP_OK, type, response);
}

static ssize_t read_stream(void *ctx, uint64_t position, char *to, size_t max)
{
    struct request *r = ctx;
    size_t len;

    (void)position;
    while (!r->unsent.len && !r->unsent.error && r->more) {
        /* Release the memory, because the buffer may be large and the next part may not arrive for
         * hours. */
        buf_free(&r->unsent);
        buf_init(&r->unsent, UNSENT_MAX);
        if (!r->more(r))
            r->more = NULL;
    }
    if (r->unsent.error)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    len = r->unsent.len < max ? r->unsent.len : max;
    if (!len)
        return MHD_CONTENT_READER_END_OF_STREAM;
    memcpy(to, r->unsent.p, len);
    buf_consume(&r->unsent, len);
    return (ssize_t)len;
}

void reply_unsent(struct request *r, const char *type)
{
    settle(r, MHD_HTTP_OK, type,
           MHD_create_response_from_buffer(r->unsent.len, r->unsent.p, MHD_RESPMEM_PERSISTENT));
}

void reply_stream(struct request *r, unsigned status, const char *type, int64_t length,
                  reply_more_fn *more)
{
    const uint64_t size = length < 0 ? MHD_SIZE_UNKNOWN : (uint64_t)length;

    assert(!r->more);
    r->more = more;
    /* Truncated JSON is invalid, and a stream of events has no end. */
    r->needs_chunks = length < 0 && strcmp(type, "application/json") != 0 &&
                      strcmp(type, "text/event-stream") != 0;
    settle(r, status, type,
           MHD_create_response_from_callback(size, STREAM_BLOCK, read_stream, r, NULL));
}

/* The store may be on the same disk, so a file must leave as much free space as it takes. The free
 * space is read each time, because other exports and arriving mail use it up too. */
static bool may_grow_to(int fd, uint64_t size)
{
    struct statvfs disk;

    return fstatvfs(fd, &disk) == 0 && size <= (uint64_t)disk.f_bavail * disk.f_frsize;
}

/* Returns the size of the file, or X4_EFULL, or X4_ENET if the stream has broken off. */
static int64_t spool(struct request *r, int fd)
{
    char block[STREAM_BLOCK];
    uint64_t size = 0;
    ssize_t len;

    if (fd < 0)
        return X4_EFULL;
    while ((len = read_stream(r, size, block, sizeof(block))) > 0 && !request_is_abandoned(r)) {
        size += (uint64_t)len;
        if (!may_grow_to(fd, size) || write(fd, block, (size_t)len) != len)
            return X4_EFULL;
    }
    return len == MHD_CONTENT_READER_END_OF_STREAM ? (int64_t)size : X4_ENET;
}

static enum MHD_Result copy_header(void *request, enum MHD_ValueKind kind, const char *name,
                                   const char *value)
{
    (void)kind;
    reply_header(request, name, value);
    return MHD_YES;
}

void reply_from_spool(struct request *r)
{
    const int fd = console_open_nameless_file(r->console);
    const int64_t size = spool(r, fd);
    struct MHD_Response *streamed = r->response;

    api_call_close(&r->call);
    if (size >= 0 && streamed) {
        r->response = MHD_create_response_from_fd64((uint64_t)size, fd);
        MHD_get_response_headers(streamed, copy_header, r);
        MHD_destroy_response(streamed);
        if (r->response)
            return;
    }
    if (fd >= 0)
        close(fd);
    reply_discard(r);
    if (size == X4_EFULL)
        reply_error(r, MHD_HTTP_INSUFFICIENT_STORAGE, "full",
                    "over HTTP/1.0, this download needs more space than %s has; use HTTP/1.1 "
                    "(in nginx, set proxy_http_version 1.1)",
                    r->console->state);
    else
        reply_error(r, MHD_HTTP_BAD_GATEWAY, "network", "x400d aborted the download; try again");
}
