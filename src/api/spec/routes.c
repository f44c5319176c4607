/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the table of routes from the rows of routes.inc, and finds the route of a request in it. */
#include "api/spec/spec.h"

#include "api/spec/columns.h"

#include <string.h>

/* The options of a row. */
#define PARAMS(...)     .params = ((const struct api_param[]){__VA_ARGS__, {0}})
#define OF_CLASS(name)  .class_name = (name)
#define CONFIRM(reason) .confirm = API_CONFIRM_##reason
#define ONLY_READS      .only_reads = true
#define WRITES          .writes = true

const struct api_route api_routes[API_ROUTE_COUNT] = {
#define ROUTE(method, path, right, body, answer, name, cluster, ...)                               \
    {#method, path, API_##right, API_BODY_##body, API_ANSWER_##answer, __VA_ARGS__},
#define CALL      ROUTE
#define MAIL(...) ROUTE(__VA_ARGS__, .is_for_applications = true)
#include "api/spec/routes.inc"
};

const struct api_route *api_route_find(const char *method, const char *path,
                                       struct route_match *match, bool *other_method)
{
    struct route_match found;

    *other_method = false;
    for (const struct api_route *r = api_routes; r < api_routes + API_ROUTE_COUNT; r++) {
        found.id = 0;
        found.dn[0] = '\0';
        if (!api_path_fits(r->path, path, &found))
            continue;
        if (strcmp(r->method, method) == 0) {
            *match = found;
            return r;
        }
        *other_method = true;
    }
    return NULL;
}

const struct api_route *api_route_named(const char *method, const char *pattern)
{
    for (const struct api_route *r = api_routes; r < api_routes + API_ROUTE_COUNT; r++) {
        if (strcmp(r->method, method) == 0 && strcmp(r->path, pattern) == 0)
            return r;
    }
    return NULL;
}
