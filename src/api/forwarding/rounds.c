/* SPDX-License-Identifier: Apache-2.0 */
/* In a cluster, a command about many queued items goes to the nodes in two rounds, so that either
 * all nodes begin their part or none does. This file decides which commands those are, derives the
 * request of each round from the client's, and checks the number of items that the client expects.
 * rounds.h says what each round is for. */
#include "api/forwarding/rounds.h"

#include "api/forwarding/rules.h"
#include "api/server/forwarded.h"
#include "base/json.h"
#include "management/common/common.h"

bool rounds_needs_two(const json_t *request)
{
    const struct forwarding_rule *rule = rule_of_request(request);

    return !rule->is_repeatable && (rule->merge == merge_job || rule->audience == TO_ALL_QUEUES);
}

/* Returns the request with some members replaced. Takes the reference of changes. */
static json_t *changed(json_t *request, json_t *changes)
{
    if (json_object_update_missing(changes, request) == 0)
        return changes;
    json_decref(changes);
    return NULL;
}

static json_t *reading_job(json_t *request, json_int_t id)
{
    return changed(request, json_pack("{s:s, s:s, s:I}", "method", "GET", "route",
                                      API_ROUTE(job)->path, "id", id));
}

/* Each node must be available, and none may refuse the filter because of its own items. */
static json_t *checking_filter(json_t *request)
{
    const json_t *given = json_object_get(request, "params");
    json_t *params = json_pack("{s:s, s:s, s:n, s:O*, s:O*}", "limit", "1", "state", "sending",
                               "check-only", "filter", json_object_get(given, "filter"),
                               "connector", json_object_get(given, "connector"));

    return changed(request, json_pack("{s:s, s:s, s:o}", "method", "GET", "route",
                                      API_ROUTE(queue)->path, "params", params));
}

json_t *rounds_first_request(json_t *request, json_int_t new_id)
{
    const struct api_route *route = admin_described_route(request);
    const json_t *selection = json_object_get(json_object_get(request, "body"), "selection");

    if (route == API_ROUTE(orders) && selection && rounds_needs_two(request))
        return reading_job(request, control_read_id(selection));
    if (route == API_ROUTE(orders))
        return changed(request, json_pack("{s:I, s:{s:n}}", "id", new_id, "params", "dry-run"));
    if (rounds_needs_two(request) && route != API_ROUTE(stop_job))
        return checking_filter(request);
    return json_copy(request);
}

/* The first answer is a job if the client has named a selection, and else a preview. */
static json_int_t count_of(const json_t *first_answer)
{
    return x4_json_int(first_answer, json_object_get(first_answer, "job") ? "of" : "matched");
}

bool rounds_count_differs(const json_t *request, const json_t *first_answer, json_int_t *found)
{
    const json_t *count = json_object_get(json_object_get(request, "body"), "count");

    *found = count_of(first_answer);
    return json_is_integer(count) && json_integer_value(count) != *found;
}

json_t *rounds_second_request(json_t *request, const json_t *first_answer)
{
    static const char *const selecting[] = {"ids", "filter", "connector", "state"};
    const struct api_route *route = admin_described_route(request);
    json_t *selection = json_object_get(first_answer, "selection"), *body;

    if (route == API_ROUTE(stop_job))
        return reading_job(request, x4_json_int(request, "id"));
    if (route != API_ROUTE(orders))
        return json_copy(request);
    body = json_copy(json_object_get(request, "body"));
    /* Each node remembers the total, so that the part of a node that dies can be reported lost. */
    if (!json_object_get(body, "count"))
        json_object_set_new(body, "count", json_integer(count_of(first_answer)));
    for (size_t i = 0; selection && i < sizeof(selecting) / sizeof(*selecting); i++)
        json_object_del(body, selecting[i]);
    if (selection)
        json_object_set(body, "selection", selection);
    return changed(request, json_pack("{s:o}", "body", body));
}
