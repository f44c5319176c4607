/* SPDX-License-Identifier: Apache-2.0 */
/* A request from its first line to its answer. */
#include "api/server/admin_internal.h"
#include "api/spec/body.h"
#include "api/spec/target.h"
#include "base/error.h"
#include "clock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

const char *request_param(const struct request *request, const char *name)
{
    if (!request->reply.connection)
        return json_string_value(
            json_object_get(json_object_get(request->described, "params"), name));
    return MHD_lookup_connection_value(request->reply.connection, MHD_GET_ARGUMENT_KIND, name);
}

/* "?dry-run", "?dry-run=1" and "?dry-run=true" say yes. */
bool request_says_yes(const char *value)
{
    return !value || !*value || strcmp(value, "1") == 0 || strcmp(value, "true") == 0;
}

bool request_flag(const struct request *request, const char *name)
{
    const char *value = NULL;
    size_t size = 0;

    if (!request->reply.connection)
        return admin_described_flag(request->described, name);
    if (MHD_lookup_connection_value_n(request->reply.connection, MHD_GET_ARGUMENT_KIND, name,
                                      strlen(name), &value, &size) == MHD_NO)
        return false;
    return (size == 0 || *value) && request_says_yes(value);
}

bool request_check_flag(struct request *request, const char *name)
{
    const char *text = request_param(request, name);

    if (!text || request_flag(request, name) || strcmp(text, "0") == 0 ||
        strcmp(text, "false") == 0)
        return true;
    admin_reply_error(&request->reply, X4_EINVAL, "%s: must be true, false, 1 or 0", name);
    return false;
}

bool request_int(struct request *request, const char *name, int64_t *value, int64_t min,
                 int64_t max)
{
    const char *text = request_param(request, name);
    char *end;
    long long number;

    if (!text)
        return true;
    number = strtoll(text, &end, 10);
    if (end == text || *end || number < min || number > max) {
        admin_reply_error(&request->reply, X4_EINVAL,
                          "%s: '%.64s' is not allowed: must be %" PRId64 "..%" PRId64, name, text,
                          min, max);
        return false;
    }
    *value = number;
    return true;
}

bool request_is_json(const struct request *request)
{
    const char *type = MHD_lookup_connection_value(request->reply.connection, MHD_HEADER_KIND,
                                                   MHD_HTTP_HEADER_CONTENT_TYPE);

    return type && strncmp(type, "application/json", strlen("application/json")) == 0;
}

void request_refuse_json(struct request *request, const json_error_t *error)
{
    admin_reply_error(&request->reply, X4_ESYNTAX, "the body is not JSON: line %d: %s", error->line,
                      error->text);
}

json_t *request_json(struct request *request)
{
    json_error_t error = {.line = 0};
    json_t *json = request->described ? json_incref(json_object_get(request->described, "body"))
                                      : api_body_parse(buf_view(&request->body), &error);

    if (!json)
        request_refuse_json(request, &error);
    return json;
}

json_t *request_json_object(struct request *request)
{
    json_t *json = request_json(request);

    if (!json || json_is_object(json))
        return json;
    json_decref(json);
    admin_reply_error(&request->reply, X4_EINVAL, "the body must be a JSON object");
    return NULL;
}

void admin_request_free(struct request *request)
{
    admin_upload_abandon(request);
    if (request->reply.response)
        MHD_destroy_response(request->reply.response);
    list_remove(&request->link);
    buf_free(&request->body);
    buf_free(&request->upload.line);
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
    admin_reply_error(&request->reply, X4_ELIMIT, "the body is longer than %zu octets",
                      request->body.max);
}

static bool may(struct admin_reply *reply, unsigned rights, char *why, size_t size)
{
    if (reply->connection)
        return admin_peer_may(reply, rights, why, size);
    snprintf(why, size, "%s may not do this", reply->user);
    return !(rights & ~reply->rights);
}

bool request_admit(struct request *request, unsigned rights, const char *method, const char *path)
{
    const struct admin *admin = request->reply.admin;
    const unsigned secrets = request_flag(request, "secrets") ? API_CONFIGURE : 0;
    char why[2 * ADMIN_USER_MAX];
    bool is_allowed = may(&request->reply, rights | secrets, why, sizeof(why));

    if (request->reply.rights & API_PROGRAM && !secrets)
        is_allowed = admin_program_may(request, why, sizeof(why));
    if (is_allowed)
        return true;
    LOG_EVENT(admin->params.log, admin_wall_ms(admin), EVENT_ADMIN_DENIED,
              EV_STR("user", request->reply.user), EV_STR("method", method), EV_STR("path", path));
    admin_reply_error(&request->reply, X4_EDENIED, "permission denied: %s", why);
    return false;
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
                      "dry-run: this request has none; nothing was done");
    return false;
}

/* Everything that can be decided by the first line and the headers. */
static void begin_request(struct request *request, const char *method, const char *path)
{
    struct admin_reply *reply = &request->reply;
    bool other_method;

    if (admin_client_target_is_too_long(reply->connection)) {
        admin_reply_error(reply, X4_ELIMIT, "the URL has more than %d octets or %d parameters",
                          ADMIN_TARGET_MAX, API_PARAMETERS_MAX);
        return;
    }
    request->route = api_route_find(method, path, &request->match, &other_method);
    if (request->route &&
        (request->route->body == API_BODY_DOCUMENT || request->route->body == API_BODY_SHEET))
        request->body.max = CONF_FILE_MAX;
    if (!request->route && other_method)
        admin_reply_status(reply, MHD_HTTP_METHOD_NOT_ALLOWED, "method",
                           "this path does not allow this method");
    else if (!request->route)
        admin_reply_error(reply, X4_ENOTFOUND, "there is no such path; see /v1/openapi.json");
    else if (request_admit(request, request->route->rights, method, path) &&
             check_dry_run(request) && request->route->body != API_BODY_SUBMISSION &&
             is_too_long(request))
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
    request->handler = admin_handler_of(request->route);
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

static void suspend(struct request *request)
{
    request->reply.suspended = true;
    MHD_suspend_connection(request->reply.connection);
}

/* The rest of an upload waits until the backend takes it. */
static void stall(struct request *request)
{
    struct admin *admin = request->reply.admin;

    if (list_empty(&admin->stalled))
        admin->next_retry_ms = clock_ms() + ADMIN_UPLOAD_RETRY_MS;
    list_push_back(&admin->stalled, &request->link);
    suspend(request);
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
        admin_client_asks(connection, true);
        begin_request(request, method, url);
        return request->reply.finished ? answer(request) : MHD_YES;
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
    suspend(request);
    return MHD_YES;
}

void admin_reply_resume(struct admin_reply *reply)
{
    struct request *request = (struct request *)(void *)reply;

    if (!reply->connection)
        admin_local_resume(reply);
    if ((request->upload.waiting || reply->finished) && reply->suspended) {
        list_remove(&request->link);
        reply->suspended = false;
        admin_resume(reply->admin, reply->connection);
    }
    request->upload.waiting = false;
}

void admin_retry_uploads(struct admin *admin, bool now)
{
    if (list_empty(&admin->stalled) || (!now && clock_ms() < admin->next_retry_ms))
        return;
    LIST_EACH_SAFE(it, &admin->stalled)
    admin_reply_resume(&LIST_ITEM(it, struct request, link)->reply);
}
