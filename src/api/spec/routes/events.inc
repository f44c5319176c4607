/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that track messages, and that list, search, follow and acknowledge events.
 * ../routes.inc explains the rows. */

CALL(GET, "/v1/track", VIEW, NONE, JSON, track, HERE(STORE),
     "Tracking records of a message; without mts-id a search for messages, newest first", LENIENT,
     PARAMS({"mts-id", "string",
             "MTS-identifier in any usual spelling, or its local part", .need = API_NOT_EMPTY},
            {"originator", "string", "O/R address, or a part of it"},
            {"recipient", "string", "O/R address, or a part of it"},
            {"since-ms", "integer", "not before", .unless = "mts-id", .is_time = true},
            {"until-ms", "integer", "before this time", .unless = "mts-id", .is_time = true},
            {"before", "integer",
             "continue before this record: next of the previous answer", .unless = "mts-id"},
            {"limit", "integer", "maximum number of messages, 1..1000; default 100", 1, 1000,
             .unless = "mts-id"}))
CALL(GET, "/v1/events", VIEW, NONE, JSON, events, HERE(STORE),
     "Stored events, oldest first", LENIENT,
     PARAMS({"after", "integer", "events after this number; default: the newest events"},
            {"limit", "integer", "maximum number to return, 1..10000; default 100", 1, 10000},
            {"severity", "string",
             "events of at least this severity: debug, info, warning or error"}))
ROUTE(GET, "/v1/events/stream", VIEW, NONE, EVENTS, admin_follow_events, HERE(ALWAYS),
      "Events as they happen",
      PARAMS({"after", "integer", "start after this number, like Last-Event-ID; default: now"}))

#define SEARCH_FILTER {"filter", "string", "terms that must all hold; see the route .../fields"}
#define SEARCH_CURSOR {"cursor", "integer", "next of the previous answer", 1, 0}
#define SEARCH_LIMIT {"limit", "integer", "maximum number to return; default 100", 1, 1000}
#define SEARCH_AFTER {"after", "integer", "only events since an earlier answer: its newest"}

CALL(GET, "/v1/track/search", VIEW, NONE, JSON, track_messages, HERE(STORE),
     "Messages by filter with the outcome for each recipient, newest first",
     PARAMS(SEARCH_FILTER, SEARCH_CURSOR, SEARCH_LIMIT,
            {"mts-id", "string",
             "only this MTS-identifier, in any usual spelling, or its local part"},
            {"subjects", "boolean",
             "also give subjects, if the user may read contents; that is event 20212"}))
CALL(GET, "/v1/track/fields", VIEW, NONE, JSON, track_fields, HERE(ALWAYS),
     "Fields of tracking filters")
CALL(GET, "/v1/events/search", VIEW, NONE, JSON, event_search, HERE(STORE),
     "Events by filter, newest first",
     PARAMS(SEARCH_FILTER, SEARCH_CURSOR, SEARCH_LIMIT, SEARCH_AFTER))
CALL(GET, "/v1/events/groups", VIEW, NONE, JSON, event_groups, HERE(STORE),
     "Events by filter, counted by number and connector",
     PARAMS(SEARCH_FILTER, SEARCH_CURSOR, SEARCH_AFTER))
CALL(GET, "/v1/events/fields", VIEW, NONE, JSON, event_fields, HERE(ALWAYS),
     "Fields of event filters")
CALL(GET, "/v1/events/catalogue", VIEW, NONE, JSON, event_catalogue, HERE(ALWAYS),
     "All event numbers, with what the operator should do")
CALL(GET, "/v1/events/{id}", VIEW, NONE, JSON, event_show, HERE(STORE),
     "One event, by its seq")
CALL(POST, "/v1/events/ack", OPERATE, JSON, JSON, events_ack, HERE(STORE),
     "Acknowledge events, each with the similar ones before it")
CALL(POST, "/v1/events/take", OPERATE, JSON, JSON, events_take, HERE(STORE),
     "Say who looks after events, until they are acknowledged")
