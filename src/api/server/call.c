/* SPDX-License-Identifier: Apache-2.0 */
/* Maps each route of the API to the function that answers it. For a CALL row of api/spec/routes.inc
 * that is a function of the backend (management/), which knows nothing of HTTP. So this file checks
 * the parameters, the object that the path names, and the body as the row describes them, and
 * passes them on as a struct admin_query. */
#include "api/server/admin_internal.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/quantity.h"
#include "base/words.h"

_Static_assert((int)ROUTE_DN_MAX == (int)CONF_DN_MAX, "a path holds every name");

static void refuse_word(struct request *request, const struct api_param *param, const char *text)
{
    struct buf list;

    buf_init(&list, LIMIT_EVENT_TEXT);
    words_print(param->words, &list);
    admin_reply_error(&request->reply, X4_EINVAL, "%s: '%.64s' is not allowed: must be %s",
                      param->name, text, buf_cstr(&list) ? buf_cstr(&list) : param->words);
    buf_free(&list);
}

/* Returns NULL if the parameter is absent or wrong. If it is wrong, the reply has been finished. */
static json_t *read_param(struct request *request, const struct api_param *param)
{
    const char *name = param->name, *text = request_param(request, name);
    const bool is_lenient = request->route->is_lenient;
    int64_t number = 0;
    json_t *value = NULL;

    if (strcmp(param->type, "boolean") == 0) {
        if (is_lenient || request_check_flag(request, name))
            value = json_boolean(request_flag(request, name));
    } else if (text ? param->need != API_OPTIONAL && !*text : param->need == API_REQUIRED) {
        admin_reply_error(&request->reply, X4_EMISSING, "%s: missing", name);
    } else if (text && strcmp(param->type, "integer") == 0) {
        const struct instant at = instant_read(text, admin_wall_ms(request->reply.admin), 0);

        if (param->is_time && at.is_valid && at.ms >= param->min)
            value = json_integer(at.ms);
        else if (request_int(request, name, &number, param->min,
                             param->max ? param->max : INT64_MAX))
            value = json_integer(number);
    } else if (text && param->words && words_index(param->words, text) < 0) {
        refuse_word(request, param, text);
    } else if (text && !(value = is_lenient ? json_string_nocheck(text) : json_string(text))) {
        admin_reply_error(&request->reply, X4_ESYNTAX, "%s: not UTF-8", name);
    }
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

/* A route that wants a certain class reports a missing object before a wrong parameter. */
static void call(struct request *request, admin_call_fn *answer)
{
    struct admin_query query = {.id = request->match.id, .params = json_object()};

    if (!answer || !query.params)
        admin_reply_error(&request->reply, answer ? X4_ENOMEM : X4_EUNSUPP, "%s",
                          x4_strerror(answer ? X4_ENOMEM : X4_EUNSUPP));
    else if ((!request->route->class_name || take_object(request, &query)) &&
             take_params(request, query.params) && take_object(request, &query) &&
             (request->route->body != API_BODY_JSON || (query.body = request_json_object(request))))
        answer(request->reply.admin->params.backend_ctx, &query, &request->reply);
    json_decref(query.params);
    json_decref(query.body);
}

#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...)                                         \
    static void call_##name(struct request *request)                                               \
    {                                                                                              \
        call(request, request->reply.admin->params.backend->name);                                 \
    }
#include "api/spec/routes.inc"

admin_handler *admin_handler_of(const struct api_route *route)
{
    static admin_handler *const handlers[API_ROUTE_COUNT] = {
#define ROUTE(method, path, right, body, answer, handler, ...) handler,
#define CALL(method, path, right, body, answer, name, ...)     call_##name,
#include "api/spec/routes.inc"
    };

    return handlers[route - api_routes];
}
