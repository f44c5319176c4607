/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the table that says, for each route of the API, which nodes of a cluster answer it and how
 * their answers are merged, and looks up the rule of a request. The table comes from the rows of
 * api/spec/routes.inc. A row that has neither HERE() nor AT() does not compile. */
#include "api/forwarding/rules.h"

#include "api/server/forwarded.h"

enum { READS_GET = true, READS_POST = false, READS_PUT = false };
enum { READS_PATCH = false, READS_DELETE = false };
enum { WHEN_STORE = true, WHEN_ALWAYS = false };

#define CLUSTER_HERE(when)             WHEN_##when, TO_THIS_NODE
#define CLUSTER_AT(nodes, merge, when) WHEN_##when, TO_##nodes, merge_##merge

static const struct forwarding_rule rules[API_ROUTE_COUNT] = {
#define ROUTE(method, path, right, body, answer, name, cluster, ...)                               \
    {READS_##method, CLUSTER_##cluster},
#define CALL ROUTE
#include "api/spec/routes.inc"
};

/* The dry run of a bulk command only selects items, so it behaves like a listing. */
static const struct forwarding_rule preview = {true, CLUSTER_AT(ALL_QUEUES, previews, STORE)};

const struct forwarding_rule *rule_of_route(const struct api_route *route)
{
    return &rules[route - api_routes];
}

const struct forwarding_rule *rule_of_request(const json_t *request)
{
    const struct api_route *route = admin_described_route(request);

    if (route == API_ROUTE(orders) && admin_described_flag(request, "dry-run"))
        return &preview;
    return route && rule_of_route(route)->audience != TO_THIS_NODE ? rule_of_route(route) : NULL;
}
