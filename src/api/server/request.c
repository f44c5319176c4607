/* SPDX-License-Identifier: Apache-2.0 */
/* A request from its first line to its answer. */
#include "api/server/dispatch.h"
#include "api/server/token_stamp.h"
#include "api/spec/target.h"
#include "base/error.h"
#include "os/clock/clock.h"

#include <assert.h>
#include <stdlib.h>

void admin_request_free(struct request *request)
{
    assert(request->reply.admin->changing != request);
    admin_upload_abandon(request);
    if (request->reply.response)
        MHD_destroy_response(request->reply.response);
    if (request->pieces.done)
        request->pieces.done(request->pieces.ctx);
    list_remove(&request->link);
    conf_errors_free(&request->errors);
    buf_free(&request->answer);
    buf_free(&request->body);
    buf_free(&request->upload.line);
    json_decref(request->upload.envelope);
    free(request);
}

void admin_completed(void *ctx, struct MHD_Connection *connection, void **con_cls,
                     enum MHD_RequestTerminationCode why)
{
    (void)ctx;
    (void)why;
    admin_client_asks(connection, false);
    if (*con_cls)
        admin_request_free(*con_cls);
    *con_cls = NULL;
}

static bool is_too_long(const struct request *request)
{
    const char *text = MHD_lookup_connection_value(request->reply.connection, MHD_HEADER_KIND,
                                                   MHD_HTTP_HEADER_CONTENT_LENGTH);

    return text && strtoull(text, NULL, 10) > request->body.max;
}

static void refuse_long(struct request *request)
{
    admin_reply_error(&request->reply, X4_ELIMIT, "the request body is longer than %zu bytes",
                      request->body.max);
}

static bool has_dry_run(const struct api_route *route)
{
    for (const struct api_param *param = route->params; param && param->name; param++) {
        if (strcmp(param->name, "dry-run") == 0)
            return true;
    }
    return false;
}

/* Whoever asks for a dry run must never get the real thing. False after an error reply. */
static bool check_dry_run(struct request *request)
{
    if (strcmp(request->route->method, "GET") == 0)
        return true;
    if (!request_flag(request, "dry-run") || has_dry_run(request->route))
        return request_check_flag(request, "dry-run");
    admin_reply_error(&request->reply, X4_EINVAL,
                      "dry-run: not supported for this request; nothing was changed");
    return false;
}

static bool is_writing(const struct request *request)
{
    const struct api_route *route = request->route;

    if (strcmp(route->method, "GET") == 0)
        return route->writes;
    return !route->only_reads && !request_flag(request, "dry-run");
}

/* The store would refuse the change too, but only after the MTA has acted on it, for example by
 * connecting to a peer. False after an error reply. */
static bool check_inquiry(struct request *request)
{
    if (!request->reply.admin->params.is_inquiry || !is_writing(request))
        return true;
    admin_reply_status(
        &request->reply, MHD_HTTP_CONFLICT, API_ERROR_INQUIRY,
        "x400d was started with --inquiry, and only reads its store; nothing was changed");
    return false;
}

/* Everything that can be decided by the first line and the headers. */
static void begin_request(struct request *request, const char *method, const char *path)
{
    struct admin_reply *reply = &request->reply;
    bool other_method;

    if (admin_client_target_is_too_long(reply->connection)) {
        admin_reply_error(reply, X4_ELIMIT, "the URL exceeds %d bytes or %d parameters",
                          ADMIN_TARGET_MAX, API_PARAMETERS_MAX);
        return;
    }
    request->route = api_route_find(method, path, &request->match, &other_method);
    if (request->route &&
        (request->route->body == API_BODY_DOCUMENT || request->route->body == API_BODY_SHEET))
        request->body.max = CONF_FILE_MAX;
    if (!request->route && other_method)
        admin_reply_status(reply, MHD_HTTP_METHOD_NOT_ALLOWED, "method",
                           "method not allowed for this path");
    else if (!request->route)
        admin_reply_error(reply, X4_ENOTFOUND, "unknown API path; see /v1/openapi.json");
    else if (request_admit(request, request->route->rights, method, path) &&
             check_dry_run(request) && check_inquiry(request) &&
             request->route->body != API_BODY_SUBMISSION && is_too_long(request))
        refuse_long(request);
}

static struct request *request_new(struct admin *admin, struct MHD_Connection *connection)
{
    struct request *request = calloc(1, sizeof(*request));

    if (!request)
        return NULL;
    request->reply.admin = admin;
    request->reply.connection = connection;
    list_init(&request->link);
    buf_init(&request->answer, ADMIN_ANSWER_MAX);
    buf_init(&request->body, ADMIN_BODY_MAX);
    buf_init(&request->upload.line, ADMIN_ENVELOPE_MAX);
    return request;
}

/* Nothing new is begun, and no half content is taken for a whole one. */
static void refuse_stopping(struct request *request)
{
    if (request->reply.finished)
        return;
    admin_upload_abandon(request);
    admin_reply_error(&request->reply, X4_EBUSY, "the MTA is stopping");
}

/* After an error the rest of the body is read and dropped: HTTP allows no answer before its end. */
static void take_data(struct request *request, const char *data, size_t *size)
{
    if (request->reply.admin->stopping)
        refuse_stopping(request);
    if (request->reply.finished) {
        *size = 0;
    } else if (request->route->body == API_BODY_SUBMISSION && !request_is_json(request)) {
        admin_upload_data(request, data, size);
    } else {
        buf_append(&request->body, data, *size);
        *size = 0;
        if (request->body.error)
            refuse_long(request);
    }
}

static void dispatch(struct request *request)
{
    const struct admin *admin = request->reply.admin;

    request->dispatched = true;
    if (admin->stopping)
        refuse_stopping(request);
    if (request->reply.finished || !admin_confirm_request(request))
        return;
    request->handler = admin_call;
    if (!admin->divert || !admin->divert(admin->divert_ctx, request->route, &request->reply))
        request->handler(request);
}

static enum MHD_Result answer(struct request *request)
{
    struct MHD_Response *response = request->reply.response;
    enum MHD_Result result;

    if (!response)
        return MHD_NO;
    result = MHD_queue_response(request->reply.connection, request->reply.status, response);
    MHD_destroy_response(response);
    request->reply.response = NULL;
    return result;
}

/* The rest of an upload waits until the backend takes it. */
static void stall(struct request *request)
{
    struct admin *admin = request->reply.admin;

    if (list_empty(&admin->stalled))
        admin->next_retry_ms = clock_ms() + ADMIN_UPLOAD_RETRY_MS;
    list_push_back(&admin->stalled, &request->link);
    request_suspend(request);
}

enum MHD_Result admin_handle(void *ctx, struct MHD_Connection *connection, const char *url,
                             const char *method, const char *version, const char *data,
                             size_t *data_size, void **con_cls)
{
    struct request *request = *con_cls;

    (void)version;
    if (!request) {
        request = request_new(ctx, connection);
        if (!request)
            return MHD_NO;
        *con_cls = request;
        /* This refusal waits for the end of the body, so that the client is certain to read it. */
        if (admin_client_refuse_surplus(&request->reply))
            return MHD_YES;
        admin_client_asks(connection, true);
        begin_request(request, method, url);
        if (request->reply.finished)
            return answer(request);
        admin_check_token_stamp(&request->reply); /* Its refusal also waits for the body. */
        return MHD_YES;
    }
    if (*data_size > 0) {
        take_data(request, data, data_size);
        if (request->upload.waiting)
            stall(request);
        return MHD_YES;
    }
    if (!request->dispatched)
        dispatch(request);
    if (request->reply.finished)
        return answer(request);
    request_suspend(request);
    return MHD_YES;
}

void admin_retry_uploads(struct admin *admin, bool now)
{
    if (list_empty(&admin->stalled) || (!now && clock_ms() < admin->next_retry_ms))
        return;
    LIST_EACH_SAFE(it, &admin->stalled)
    admin_reply_resume(&LIST_ITEM(it, struct request, link)->reply);
}
