/* SPDX-License-Identifier: Apache-2.0 */
#include "api/forwarding/rounds.h"

#include "api/server/forwarded.h"
#include "management/common/common.h"

#define ORDERS "/v1/queue/orders"
#define JOB    "/v1/jobs/{id}"

static const struct rule rules[] = {
    {"GET", "/v1/queue", TO_ALL_QUEUES, merge_pages, true},
    {"GET", "/v1/queue/{id}", TO_ITEM_HOME, merge_first, true},
    {"POST", "/v1/queue/{id}/hold", TO_ITEM_HOME, merge_first, false},
    {"POST", "/v1/queue/{id}/release", TO_ITEM_HOME, merge_first, false},
    {"POST", "/v1/queue/{id}/return", TO_ITEM_HOME, merge_first, false},
    {"DELETE", "/v1/queue/{id}", TO_ITEM_HOME, merge_first, false},
    {"POST", "/v1/queue/hold", TO_ALL_QUEUES, merge_sums, false},
    {"POST", "/v1/queue/release", TO_ALL_QUEUES, merge_sums, false},
    {"POST", "/v1/queue/return", TO_ALL_QUEUES, merge_sums, false},
    {"DELETE", "/v1/queue", TO_ALL_QUEUES, merge_sums, false},
    {"POST", ORDERS, TO_ALL, merge_job, false},
    {"GET", "/v1/jobs", TO_ALL_AWAKE, merge_jobs, true},
    {"GET", JOB, TO_ALL, merge_job, true},
    {"DELETE", JOB, TO_ALL, merge_job, false},
    {"GET", "/v1/connectors", TO_ALL_AWAKE, merge_connectors, true},
    {"GET", "/v1/connectors{dn}", TO_ALL_AWAKE, merge_connector, true},
    {"GET", "/v1/connectors{dn}/names", TO_CONNECTOR_HOME, merge_first, true},
    {"POST", "/v1/connectors{dn}/open", TO_CONNECTOR_HOME, merge_first, false},
    {"POST", "/v1/connectors{dn}/collect", TO_CONNECTOR_HOME, merge_first, false},
    {"POST", "/v1/connectors{dn}/pause", TO_CONNECTOR_HOME, merge_first, false},
    {"POST", "/v1/connectors{dn}/resume", TO_CONNECTOR_HOME, merge_first, false},
    {"POST", "/v1/connectors{dn}/close", TO_ALL, merge_first, false},
    {"POST", "/v1/ping", TO_CONNECTOR_HOME, merge_first, false}, /* it has the calling address */
    {"GET", "/v1/pings", TO_ALL_AWAKE, merge_lists, true},
    {"GET", "/v1/associations", TO_ALL_AWAKE, merge_lists, true},
    {"GET", "/v1/attention", TO_ALL_AWAKE, merge_matters, true},
    {"POST", "/v1/attention", TO_ALL, merge_first, false},
    {"GET", "/v1/series", TO_RECORDER, merge_first, true},
    {"GET", "/v1/node", TO_NAMED_NODE, merge_first, true},
    {"POST", "/v1/node/drain", TO_NAMED_NODE, merge_first, false},
    {"POST", "/v1/node/resume", TO_NAMED_NODE, merge_first, false},
};
static const struct rule preview = {"POST", ORDERS, TO_ALL_QUEUES, merge_previews, true};

const struct rule *cluster_rule(const char *method, const char *route)
{
    for (size_t i = 0; i < sizeof(rules) / sizeof(*rules); i++) {
        if (strcmp(rules[i].route, route) == 0 && strcmp(rules[i].method, method) == 0)
            return &rules[i];
    }
    return NULL;
}

static bool begins_with_any(const char *route, const char *const *beginnings)
{
    while (*beginnings && strncmp(route, *beginnings, strlen(*beginnings)) != 0)
        beginnings++;
    return *beginnings != NULL;
}

bool cluster_needs_store(const char *method, const char *route)
{
    static const char *const reading[] = {
        "/v1/archive", "/v1/events/groups", "/v1/events/search", "/v1/events/{id}", "/v1/mailboxes",
        "/v1/queue",   "/v1/remains",       "/v1/revisions",     "/v1/series",      "/v1/track",
        NULL};
    static const char *const not_writing[] = {"/v1/audit", "/v1/node/",   "/v1/observations",
                                              "/v1/ping",  "/v1/resolve", NULL};

    if (strcmp(method, "GET") != 0)
        return !begins_with_any(route, not_writing);
    return strcmp(route, "/v1/events") == 0 ||
           (begins_with_any(route, reading) && !strstr(route, "/fields"));
}

static bool is_for(const json_t *request, const char *route)
{
    return strcmp(cluster_text(request, "route"), route) == 0;
}

const struct rule *cluster_rule_of(const json_t *request)
{
    if (is_for(request, ORDERS) && admin_described_flag(request, "dry-run"))
        return &preview;
    return cluster_rule(cluster_text(request, "method"), cluster_text(request, "route"));
}

/* ---- two rounds ------------------------------------------------------------------------------ */
/* No node begins its part of a job before the whole is selected and counted. Other orders about
 * many items wait, by a listing, until no queue is between two homes. A job that was stopped is
 * read again, with the parts that had ended before. */

bool cluster_takes_two(const json_t *request)
{
    const struct rule *rule = cluster_rule_of(request);

    return !rule->harmless && (rule->merge == merge_job || rule->audience == TO_ALL_QUEUES);
}

/* Takes the reference of changes. */
static json_t *changed(json_t *request, json_t *changes)
{
    if (json_object_update_missing(changes, request) == 0)
        return changes;
    json_decref(changes);
    return NULL;
}

static json_t *reading_job(json_t *request, json_int_t id)
{
    return changed(request, json_pack("{s:s, s:s, s:I}", "method", "GET", "route", JOB, "id", id));
}

json_t *cluster_first_request(json_t *request, json_int_t new_id)
{
    const json_t *selection = json_object_get(json_object_get(request, "body"), "selection");

    if (is_for(request, ORDERS) && selection && cluster_takes_two(request))
        return reading_job(request, control_read_id(selection));
    if (is_for(request, ORDERS))
        return changed(request, json_pack("{s:I, s:{s:n}}", "id", new_id, "params", "dry-run"));
    if (cluster_takes_two(request) && !is_for(request, JOB))
        return changed(request, json_pack("{s:s, s:s, s:{s:s, s:s}}", "method", "GET", "route",
                                          "/v1/queue", "params", "limit", "1", "state", "sending"));
    return json_copy(request);
}

static json_int_t count_of(const json_t *first)
{
    return cluster_number(first, json_object_get(first, "job") ? "of" : "matched");
}

bool cluster_count_differs(const json_t *request, const json_t *first, json_int_t *found)
{
    const json_t *count = json_object_get(json_object_get(request, "body"), "count");

    *found = count_of(first);
    return json_is_integer(count) && json_integer_value(count) != *found;
}

json_t *cluster_second_request(json_t *request, const json_t *first)
{
    static const char *const selecting[] = {"ids", "filter", "connector", "state"};
    json_t *selection = json_object_get(first, "selection"), *order;

    if (is_for(request, JOB))
        return reading_job(request, cluster_number(request, "id"));
    if (!is_for(request, ORDERS))
        return json_copy(request);
    order = json_copy(json_object_get(request, "body"));
    if (!json_object_get(order, "count")) /* by it each part knows when another is lost */
        json_object_set_new(order, "count", json_integer(count_of(first)));
    for (size_t i = 0; selection && i < sizeof(selecting) / sizeof(*selecting); i++)
        json_object_del(order, selecting[i]);
    if (selection)
        json_object_set(order, "selection", selection);
    return changed(request, json_pack("{s:o}", "body", order));
}
