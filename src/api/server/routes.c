/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the route of a request in the table of api/spec/routes.inc. */
#include "api/server/admin_internal.h"

_Static_assert((int)ROUTE_DN_MAX == (int)CONF_DN_MAX, "a path holds every name");

#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...)                                         \
    static void call_##name(struct request *request)                                               \
    {                                                                                              \
        admin_call(request, request->reply.admin->params.backend->name);                           \
    }
#include "api/spec/routes.inc"

static const struct route routes[] = {
#define ROUTE(method, path, right, body, answer, handler, doc, ...)                                \
    {#method, path, API_##right, BODY_##body, ANSWER_##answer, handler, doc, {__VA_ARGS__}},
#define CALL(method, path, right, body, answer, name, ...)                                         \
    ROUTE(method, path, right, body, answer, call_##name, __VA_ARGS__)
#include "api/spec/routes.inc"
};

const struct route *admin_routes(size_t *count)
{
    *count = sizeof(routes) / sizeof(routes[0]);
    return routes;
}

const struct route *admin_route_find(const char *method, const char *path,
                                     struct route_match *match, bool *other_method)
{
    *other_method = false;
    for (size_t i = 0; i < sizeof(routes) / sizeof(routes[0]); i++) {
        struct route_match found = {.id = 0};

        if (!api_path_fits(routes[i].path, path, &found))
            continue;
        if (strcmp(routes[i].method, method) == 0) {
            *match = found;
            return &routes[i];
        }
        *other_method = true;
    }
    return NULL;
}
