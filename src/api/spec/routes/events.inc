/* SPDX-License-Identifier: Apache-2.0 */
/* Tracking and events. Rows of api/spec/routes.inc. */

ROUTE(GET, "/v1/track", VIEW, NONE, JSON, admin_get_track,
      "Tracking records of a message; without mts-id a search for messages, newest first",
      {"mts-id", "string", "MTS-identifier in any usual spelling, or its local part"},
      {"originator", "string", "O/R address, or a part of it"},
      {"recipient", "string", "O/R address, or a part of it"},
      {"since-ms", "integer", "not before"}, {"until-ms", "integer", "before this time"},
      {"before", "integer", "continue before this record: next of the previous answer"},
      {"limit", "integer", "maximum number of messages, 1..1000; default 100"})
ROUTE(GET, "/v1/events", VIEW, NONE, JSON, admin_get_events, "Stored events, oldest first",
      {"after", "integer", "events after this number; default: the newest events"},
      {"limit", "integer", "maximum number to return, 1..10000; default 100"},
      {"severity", "string", "events of at least this severity: debug, info, warning or error"})
ROUTE(GET, "/v1/events/stream", VIEW, NONE, EVENTS, admin_follow_events,
      "Events as they happen",
      {"after", "integer", "start after this number, like Last-Event-ID; default: now"})

#define SEARCH_FILTER {"filter", "string", "terms that must all hold; see the route .../fields"}
#define SEARCH_CURSOR {"cursor", "integer", "next of the previous answer", 1, 0}
#define SEARCH_LIMIT {"limit", "integer", "maximum number to return; default 100", 1, 1000}
#define SEARCH_AFTER {"after", "integer", "only events since an earlier answer: its newest"}

CALL(GET, "/v1/track/search", VIEW, NONE, JSON, track_messages,
     "Messages by filter with the outcome for each recipient, newest first",
     SEARCH_FILTER, SEARCH_CURSOR, SEARCH_LIMIT,
     {"mts-id", "string", "only this MTS-identifier, in any usual spelling, or its local part"})
CALL(GET, "/v1/track/fields", VIEW, NONE, JSON, track_fields, "Fields of tracking filters", NO_PARAMS)
CALL(GET, "/v1/events/search", VIEW, NONE, JSON, event_search, "Events by filter, newest first",
     SEARCH_FILTER, SEARCH_CURSOR, SEARCH_LIMIT, SEARCH_AFTER)
CALL(GET, "/v1/events/groups", VIEW, NONE, JSON, event_groups,
     "Events by filter, counted by number and connector", SEARCH_FILTER, SEARCH_CURSOR, SEARCH_AFTER)
CALL(GET, "/v1/events/fields", VIEW, NONE, JSON, event_fields, "Fields of event filters", NO_PARAMS)
CALL(GET, "/v1/events/catalogue", VIEW, NONE, JSON, event_catalogue,
     "All event numbers, with what the operator should do", NO_PARAMS)
CALL(GET, "/v1/events/{id}", VIEW, NONE, JSON, event_show, "One event, by its seq", NO_PARAMS)
CALL(POST, "/v1/events/ack", OPERATE, JSON, JSON, events_ack,
     "Acknowledge events, each with the similar ones before it", NO_PARAMS)
CALL(POST, "/v1/events/take", OPERATE, JSON, JSON, events_take,
     "Say who looks after events, until they are acknowledged", NO_PARAMS)
