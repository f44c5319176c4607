/* SPDX-License-Identifier: Apache-2.0 */
/* The API as a table: the server answers by it, the OpenAPI document is made from it. */
#include "admin/admin_internal.h"
#include "base/ascii.h"

/* clang-format off */
#define ROUTE(method, path, right, body, answer, handler, doc, ...) \
    {#method, path, ADMIN_##right, BODY_##body, ANSWER_##answer, handler, doc, {__VA_ARGS__}}
#define NO_PARAMS {0}
#define DRY_RUN {"dry-run", "boolean", "only return what would change"}
#define PARAMETER(name, placeholder, words, doc, fits) {name, "string", doc},
#define SOME_ITEMS QUEUE_FILTERS(PARAMETER) {"all", "boolean", "all items, when no filter is given"}
/* clang-format on */

static const struct route routes[] = {
    ROUTE(GET, "/v1/status", VIEW, NONE, JSON, admin_get_status,
          "State of the MTA: version, uptime, listeners, counts", NO_PARAMS),
    ROUTE(GET, "/v1/openapi.json", VIEW, NONE, JSON, admin_get_openapi, "This description",
          NO_PARAMS),
    ROUTE(GET, "/v1/schema", VIEW, NONE, JSON, admin_get_schema,
          "Classes and attributes of the configuration", NO_PARAMS),
    ROUTE(GET, "/metrics", VIEW, NONE, TEXT, admin_get_metrics, "Counters for Prometheus",
          NO_PARAMS),

    ROUTE(GET, "/v1/objects", VIEW, NONE, JSON, admin_get_objects,
          "All objects of the configuration, or those of a class",
          {"class", "string", "only objects of this class"},
          {"effective", "boolean", "include inherited values and defaults"}),
    ROUTE(GET, "/v1/objects{dn}", VIEW, NONE, JSON, admin_get_object, "One object",
          {"effective", "boolean", "include inherited values and defaults"}),
    ROUTE(PUT, "/v1/objects{dn}", CONTROL, JSON, JSON, admin_put_object,
          "Create or replace an object", DRY_RUN),
    ROUTE(PATCH, "/v1/objects{dn}", CONTROL, JSON, JSON, admin_patch_object,
          "Change attributes of an object; null resets an attribute to its default", DRY_RUN),
    ROUTE(DELETE, "/v1/objects{dn}", CONTROL, NONE, JSON, admin_delete_object, "Remove an object",
          DRY_RUN),
    ROUTE(POST, "/v1/apply", CONTROL, DOCUMENT, JSON, admin_apply,
          "Apply a site file, all of it or nothing; returns the changes", DRY_RUN,
          {"replace", "boolean", "remove objects that the file does not name"},
          {"file", "string", "name of the file, for error messages"}),
    ROUTE(GET, "/v1/export", VIEW, NONE, TEXT, admin_export, "The configuration as a site file",
          {"format", "string", "yaml (default) or json"},
          {"secrets", "boolean", "include passwords in clear; needs the right to control"}),

    ROUTE(GET, "/v1/backup", CONTROL, NONE, OCTETS, admin_get_backup,
          "All of the store as a tar archive, with passwords and contents", NO_PARAMS),

    ROUTE(GET, "/v1/connectors", VIEW, NONE, JSON, admin_get_connectors,
          "Connectors with their state", NO_PARAMS),
    ROUTE(GET, "/v1/connectors{dn}", VIEW, NONE, JSON, admin_get_connector,
          "State of one connector", NO_PARAMS),
    ROUTE(POST, "/v1/connectors{dn}/open", CONTROL, NONE, JSON, admin_open_connector,
          "Open an association now", NO_PARAMS),
    ROUTE(POST, "/v1/connectors{dn}/close", CONTROL, NONE, JSON, admin_close_connector,
          "Release all associations", NO_PARAMS),
    ROUTE(POST, "/v1/connectors{dn}/enable", CONTROL, NONE, JSON, admin_enable_connector,
          "Set enabled: true", NO_PARAMS),
    ROUTE(POST, "/v1/connectors{dn}/disable", CONTROL, NONE, JSON, admin_disable_connector,
          "Set enabled: false", NO_PARAMS),
    ROUTE(GET, "/v1/associations", VIEW, NONE, JSON, admin_get_associations, "Open associations",
          NO_PARAMS),

    ROUTE(GET, "/v1/queue", VIEW, NONE, JSON, admin_get_queue,
          "Messages, probes and reports in the queue, in the order of their numbers",
          QUEUE_FILTERS(PARAMETER){"limit", "integer",
                                   "maximum number to return, 1..10000; default 100"},
          {"after", "integer", "only items with a higher number"}),
    ROUTE(GET, "/v1/queue/{id}", VIEW, NONE, JSON, admin_get_queue_item,
          "One item with its envelope", NO_PARAMS),
    ROUTE(POST, "/v1/queue/{id}/hold", CONTROL, NONE, JSON, admin_hold_item, "Hold an item",
          NO_PARAMS),
    ROUTE(POST, "/v1/queue/{id}/release", CONTROL, NONE, JSON, admin_release_item,
          "Release an item, or retry it at once",
          {"now", "boolean", "also before its deferred delivery time"}),
    ROUTE(POST, "/v1/queue/{id}/return", CONTROL, NONE, JSON, admin_return_item,
          "Return an item to its originator with a non-delivery report",
          {"reason", "integer", "X.411 non-delivery-reason-code, default 1 (unable-to-transfer)"},
          {"diagnostic", "integer", "X.411 non-delivery-diagnostic-code; default none"}),
    ROUTE(DELETE, "/v1/queue/{id}", CONTROL, NONE, JSON, admin_delete_item,
          "Delete an item without a report", NO_PARAMS),
    ROUTE(POST, "/v1/queue/hold", CONTROL, NONE, JSON, admin_hold_item,
          "Hold all matching items; returns how many were held and how many could not be",
          SOME_ITEMS),
    ROUTE(POST, "/v1/queue/release", CONTROL, NONE, JSON, admin_release_item,
          "Release all matching items, or retry them at once", SOME_ITEMS,
          {"now", "boolean", "also before their deferred delivery times"}),
    ROUTE(POST, "/v1/queue/return", CONTROL, NONE, JSON, admin_return_item,
          "Return all matching items to their originators with non-delivery reports", SOME_ITEMS,
          {"reason", "integer", "X.411 non-delivery-reason-code, default 1 (unable-to-transfer)"},
          {"diagnostic", "integer", "X.411 non-delivery-diagnostic-code; default none"}),
    ROUTE(DELETE, "/v1/queue", CONTROL, NONE, JSON, admin_delete_item,
          "Delete all matching items without reports", SOME_ITEMS),
    ROUTE(GET, "/v1/route", VIEW, NONE, JSON, admin_get_route,
          "Where a message to this address would go, with every candidate",
          {"address", "string", "O/R address"}),

    ROUTE(POST, "/v1/messages", CONTROL, SUBMISSION, JSON, NULL,
          "Submit a message; the answer comes when it is on stable storage", NO_PARAMS),
    ROUTE(POST, "/v1/probes", CONTROL, JSON, JSON, admin_post_probe, "Submit a probe", NO_PARAMS),
    ROUTE(POST, "/v1/ping", CONTROL, JSON, JSON, admin_post_ping,
          "Open a test association to a connector or host and return every step", NO_PARAMS),

    ROUTE(GET, "/v1/mailboxes", VIEW, NONE, JSON, admin_get_mailboxes,
          "Mailboxes with their number of entries", NO_PARAMS),
    ROUTE(GET, "/v1/mailboxes{dn}", CONTROL, NONE, JSON, admin_get_entries,
          "Entries of a mailbox, in the order of their numbers",
          {"after", "integer", "only entries with a higher number"},
          {"limit", "integer", "maximum number to return; default all"},
          {"last", "boolean", "the newest entry only"}),
    ROUTE(GET, "/v1/mailboxes{dn}/{id}", CONTROL, NONE, JSON, admin_get_entry,
          "One entry with its delivery envelope", NO_PARAMS),
    ROUTE(GET, "/v1/mailboxes{dn}/{id}/content", CONTROL, NONE, OCTETS, admin_get_content,
          "The content of an entry, octet for octet", NO_PARAMS),
    ROUTE(DELETE, "/v1/mailboxes{dn}/{id}", CONTROL, NONE, JSON, admin_delete_entry,
          "Delete an entry", NO_PARAMS),
    ROUTE(POST, "/v1/mailboxes{dn}/{id}/read", CONTROL, NONE, JSON, admin_mark_read,
          "Mark an entry as read", NO_PARAMS),
    ROUTE(POST, "/v1/mailboxes{dn}/{id}/unread", CONTROL, NONE, JSON, admin_mark_unread,
          "Mark an entry as unread", NO_PARAMS),

    ROUTE(GET, "/v1/track", VIEW, NONE, JSON, admin_get_track,
          "Tracking records of a message; without mts-id a search for messages, newest first",
          {"mts-id", "string", "MTS-identifier in any usual spelling, or its local part"},
          {"originator", "string", "O/R address, or a part of it"},
          {"recipient", "string", "O/R address, or a part of it"},
          {"since-ms", "integer", "not before"}, {"until-ms", "integer", "before this time"},
          {"before", "integer", "continue before this record: next of the previous answer"},
          {"limit", "integer", "maximum number of messages, 1..1000; default 100"}),
    ROUTE(
        GET, "/v1/events", VIEW, NONE, JSON, admin_get_events, "Stored events, oldest first",
        {"after", "integer", "events after this number; default: the newest events"},
        {"limit", "integer", "maximum number to return, 1..10000; default 100"},
        {"severity", "string", "events of at least this severity: debug, info, warning or error"}),
    ROUTE(GET, "/v1/events/stream", VIEW, NONE, EVENTS, admin_follow_events,
          "Events as they happen",
          {"after", "integer", "start after this number, like Last-Event-ID; default: now"}),
};

const struct route *admin_routes(size_t *count)
{
    *count = sizeof(routes) / sizeof(routes[0]);
    return routes;
}

/* Takes the steps with '=' off the path: the DN, with its leading '/'. */
static bool take_dn(const char **path, struct route_match *match)
{
    const char *p = *path;
    size_t len;

    while (*p == '/') {
        size_t step = strcspn(p + 1, "/");

        if (!memchr(p + 1, '=', step))
            break;
        p += step + 1;
    }
    len = (size_t)(p - *path);
    if (len == 0 || len > ROUTE_DN_MAX)
        return false;
    memcpy(match->dn, *path, len);
    match->dn[len] = '\0';
    *path = p;
    return true;
}

static bool take_id(const char **path, struct route_match *match)
{
    enum { DIGITS = 18 };
    const char *p = *path;

    match->id = 0;
    while (ascii_is_digit((uint8_t)*p) && p - *path < DIGITS)
        match->id = match->id * 10 + (*p++ - '0');
    if (p == *path || ascii_is_digit((uint8_t)*p))
        return false;
    *path = p;
    return true;
}

bool admin_path_fits(const char *pattern, const char *path, struct route_match *match)
{
    while (*pattern) {
        if (strncmp(pattern, "{dn}", 4) == 0) {
            if (!take_dn(&path, match))
                return false;
            pattern += 4;
        } else if (strncmp(pattern, "{id}", 4) == 0) {
            if (!take_id(&path, match))
                return false;
            pattern += 4;
        } else if (*pattern++ != *path++) {
            return false;
        }
    }
    return *path == '\0';
}

const struct route *admin_route_find(const char *method, const char *path,
                                     struct route_match *match, bool *other_method)
{
    *other_method = false;
    for (size_t i = 0; i < sizeof(routes) / sizeof(routes[0]); i++) {
        struct route_match found = {.id = 0};

        if (!admin_path_fits(routes[i].path, path, &found))
            continue;
        if (strcmp(routes[i].method, method) == 0) {
            *match = found;
            return &routes[i];
        }
        *other_method = true;
    }
    return NULL;
}
