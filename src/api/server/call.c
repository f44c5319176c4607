/* SPDX-License-Identifier: Apache-2.0 */
/* Maps each route of the API to the function that answers it. It checks the parameters, the object
 * that the path names, and the body as the row in api/spec/routes.inc describes them, and passes
 * them on as a struct admin_query. */
#include "api/server/dispatch.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/quantity.h"
#include "base/words.h"
#include "conf/directory/edit/edit.h"

#include <assert.h>

static_assert((int)ROUTE_DN_MAX == (int)CONF_DN_MAX, "a path holds every name");

static void refer_to_console(struct request *request)
{
    admin_reply_error(&request->reply, X4_EUNSUPP,
                      "this route is served by x400-admin, at https://HOST:PORT/api%s",
                      request->route->path);
}

/* The function that handles each route. Exactly one member of each entry is used. */
static const struct route_handler {
    admin_handler *handler;
    change_fn *edit;
    size_t in_backend; /* offset of the admin_call_fn in struct admin_backend */
} route_handlers[API_ROUTE_COUNT] = {
#define ROUTE(method, path, right, body, answer, name, ...) {.handler = (name)},
#define EDIT(method, path, right, body, answer, name, ...)  {.edit = (name)},
#define MAIL(...)                                           {.handler = refer_to_console},
#define CALL(method, path, right, body, answer, name, ...)                                         \
    {.in_backend = offsetof(struct admin_backend, name)},
#include "api/spec/routes.inc"
};

static bool is_for_backend(const struct api_route *route)
{
    return !route_handlers[route - api_routes].handler && !route_handlers[route - api_routes].edit;
}

static void refuse_word(struct request *request, const struct api_param *param, const char *text)
{
    struct buf list;

    buf_init(&list, LIMIT_EVENT_TEXT);
    words_print(param->words, &list);
    admin_reply_error(&request->reply, X4_EINVAL, "%s: invalid value '%.64s': expected %s",
                      param->name, text, buf_cstr(&list) ? buf_cstr(&list) : param->words);
    buf_free(&list);
}

static bool is_missing(const struct api_param *param, const char *text)
{
    if (!text)
        return param->need == API_REQUIRED;
    return param->need != API_OPTIONAL && !*text;
}

static json_t *read_integer_param(struct request *request, const struct api_param *param,
                                  const char *text)
{
    const struct instant at = instant_read(text, admin_wall_ms(request->reply.admin), 0);
    const bool is_valid_time = param->is_time && at.is_valid && at.ms >= param->min;
    const bool is_ambiguous_deletion = at.may_mean_months && param->deletes;
    const int64_t max = param->max ? param->max : INT64_MAX;
    int64_t number = 0;

    if (is_valid_time && !is_ambiguous_deletion)
        return json_integer(at.ms);
    if (!request_int(request, param->name, &number, param->min, max))
        return NULL;
    return json_integer(number);
}

/* Returns NULL if the parameter is absent or invalid. An invalid one also gets an error reply. */
static json_t *read_param(struct request *request, const struct api_param *param)
{
    const char *name = param->name;
    const char *text = request_param(request, name);
    json_t *value;

    if (strcmp(param->type, "boolean") == 0) {
        if (!request_check_flag(request, name))
            return NULL;
        return json_boolean(request_flag(request, name));
    }
    if (is_missing(param, text)) {
        admin_reply_error(&request->reply, X4_EMISSING, "%s: this parameter is required", name);
        return NULL;
    }
    if (!text)
        return NULL;
    if (strcmp(param->type, "integer") == 0)
        return read_integer_param(request, param, text);
    if (param->words && words_index(param->words, text) < 0) {
        refuse_word(request, param, text);
        return NULL;
    }
    value = json_string(text);
    if (!value)
        admin_reply_error(&request->reply, X4_ESYNTAX, "%s: not valid UTF-8", name);
    return value;
}

/* False after an error reply. */
static bool take_params(struct request *request, json_t *params)
{
    const struct api_param *param = request->route->params;

    for (; param && param->name && !request->reply.finished; param++) {
        const bool is_ignored = param->unless && request_param(request, param->unless);
        json_t *value = is_ignored ? NULL : read_param(request, param);

        if (value && json_object_set_new(params, param->name, value))
            admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
    }
    return !request->reply.finished;
}

/* Finds the object of the path, if there is one and it is not known yet. False after 404. */
static bool take_object(struct request *request, struct admin_query *query)
{
    if (*request->match.dn && !query->object)
        query->object = request_find_object(request);
    return !request->reply.finished;
}

/* On failure, sends an error reply and returns false. */
static bool take_body(struct request *request, struct admin_query *query)
{
    query->body = request->route->body == API_BODY_JSON ? request_json(request) : NULL;
    if (query->body && !json_is_object(query->body))
        admin_reply_error(&request->reply, X4_EINVAL, "the body must be a JSON object");
    return !request->reply.finished;
}

/* Fills in the query, or sends an error reply and returns false. A route that requires a certain
 * class reports a missing object before an invalid parameter. */
static bool read_query(struct request *request, struct admin_query *query)
{
    if (request->route->class_name && !take_object(request, query))
        return false;
    if (!take_params(request, query->params))
        return false;
    if (is_for_backend(request->route) && !take_object(request, query))
        return false;
    return take_body(request, query);
}

void admin_call(struct request *request)
{
    const struct admin_params *params = &request->reply.admin->params;
    const struct route_handler *a = &route_handlers[request->route - api_routes];
    struct admin_query *query = &request->query;
    admin_call_fn *call = NULL;

    assert(!request->reply.finished);
    *query = (struct admin_query){.id = request->match.id, .params = json_object()};
    if (is_for_backend(request->route))
        memcpy(&call, (const char *)params->backend + a->in_backend, sizeof(call));
    if (!call && !a->handler && !a->edit) {
        admin_reply_error(&request->reply, X4_EUNSUPP, "%s", x4_strerror(X4_EUNSUPP));
    } else if (read_query(request, query)) {
        if (call)
            call(params->backend_ctx, query, &request->reply);
        else if (a->edit)
            admin_start_change(request, a->edit, query->body);
        else
            a->handler(request);
    }
    json_decref(query->params);
    json_decref(query->body);
}
