/* SPDX-License-Identifier: Apache-2.0 */
/* Requests that the backend answers by itself: parameters and body become JSON. */
#include "api/server/admin_internal.h"
#include "base/error.h"

/* False after an error reply. */
static bool take_param(struct request *request, const struct route_param *param, json_t *params)
{
    const char *text = request_param(request, param->name);
    const bool is_flag = strcmp(param->type, "boolean") == 0;
    int64_t number = 0;
    json_t *value;

    if (is_flag && !request_check_flag(request, param->name))
        return false;
    if (is_flag)
        value = json_boolean(request_flag(request, param->name));
    else if (!text)
        return true;
    else if (strcmp(param->type, "integer") != 0)
        value = json_string(text);
    else if (request_int(request, param->name, &number, param->min,
                         param->max ? param->max : INT64_MAX))
        value = json_integer(number);
    else
        return false;
    if (json_object_set_new(params, param->name, value) == 0)
        return true;
    admin_reply_error(&request->reply, X4_ESYNTAX, "%s: not UTF-8", param->name);
    return false;
}

static bool take_object(struct request *request, struct admin_query *query)
{
    const struct admin_params *params = &request->reply.admin->params;

    if (!*request->match.dn)
        return true;
    query->object =
        directory_find(params->backend->directory(params->backend_ctx), request->match.dn);
    if (!query->object)
        admin_reply_error(&request->reply, X4_ENOTFOUND, "there is no object %s",
                          request->match.dn);
    return query->object != NULL;
}

static bool take_body(struct request *request, struct admin_query *query)
{
    if (request->route->body != BODY_JSON)
        return true;
    query->body = request_json(request);
    if (query->body && !json_is_object(query->body))
        admin_reply_error(&request->reply, X4_EINVAL, "the body must be a JSON object");
    return json_is_object(query->body);
}

void admin_call(struct request *request, admin_call_fn *answer)
{
    const struct route_param *params = request->route->params;
    struct admin_query query = {.id = request->match.id, .params = json_object()};
    bool good = answer && query.params;

    if (!good)
        admin_reply_error(&request->reply, answer ? X4_ENOMEM : X4_EUNSUPP, "%s",
                          x4_strerror(answer ? X4_ENOMEM : X4_EUNSUPP));
    for (size_t i = 0; good && i < ROUTE_PARAMS && params[i].name; i++)
        good = take_param(request, &params[i], query.params);
    if (good && take_object(request, &query) && take_body(request, &query))
        answer(request->reply.admin->params.backend_ctx, &query, &request->reply);
    json_decref(query.params);
    json_decref(query.body);
}
