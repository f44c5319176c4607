/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/proxy/api_routes.h"

#include "api/spec/path.h"
#include "api/spec/rights.h"
#include "conf/document.h"

/* x400d has the exact limits. */
#define BODY_MAX_NONE       1024
#define BODY_MAX_JSON       CONF_FILE_MAX
#define BODY_MAX_DOCUMENT   CONF_FILE_MAX
#define BODY_MAX_SUBMISSION UINT64_MAX

enum { ENDLESS_JSON = 0, ENDLESS_TEXT = 0, ENDLESS_OCTETS = 0, ENDLESS_EVENTS = 1 };

static const struct proxy_route routes[] = {
#define ROUTE(method, path, right, body, answer, ...)                                              \
    {#method, path, BODY_MAX_##body, API_##right, ENDLESS_##answer},
#define CALL ROUTE
#include "api/spec/routes.inc"
};

const struct proxy_route *proxy_route_find(const char *method, const char *path, bool *other_method)
{
    struct route_match match;

    *other_method = false;
    for (size_t i = 0; i < sizeof(routes) / sizeof(routes[0]); i++) {
        if (!api_path_fits(routes[i].path, path, &match))
            continue;
        if (strcmp(routes[i].method, method) == 0)
            return &routes[i];
        *other_method = true;
    }
    return NULL;
}
