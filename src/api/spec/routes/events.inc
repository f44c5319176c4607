/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that track messages, and that list, search, follow and acknowledge events.
 * ../routes.inc explains the rows. */

#define TRACK_SUBJECTS                                                                             \
    {"subjects", "boolean",                                                                        \
     "include subjects if the user may read message contents; logged as event 20212"}
CALL(GET, "/v1/track", VIEW, NONE, JSON, track, HERE(STORE),
     "Get the tracking records of a message, or without mts-id search messages, newest first",
     PARAMS({"mts-id", "string",
             "MTS identifier in any common notation, or its local part", .need = API_NOT_EMPTY},
            {"originator", "string", "O/R address, or a part of it"},
            {"recipient", "string", "O/R address, or a part of it"},
            {"since-ms", "integer", "at or after this time", .unless = "mts-id", .is_time = true},
            {"until-ms", "integer", "before this time", .unless = "mts-id", .is_time = true},
            {"before", "integer",
             "the 'next' value from the previous response", .unless = "mts-id"},
            {"limit", "integer", "maximum number of messages, 1..1000; default 100", 1, 1000,
             .unless = "mts-id"},
            TRACK_SUBJECTS))
CALL(GET, "/v1/events", VIEW, NONE, JSON, events, HERE(STORE),
     "List stored events, oldest first",
     PARAMS({"after", "integer", "events after this number; default: the newest events"},
            {"limit", "integer", "maximum number to return, 1..10000; default 100", 1, 10000},
            {"severity", "string",
             "events of at least this severity: debug, info, warning or error"}))
ROUTE(GET, "/v1/events/stream", VIEW, NONE, EVENTS, admin_follow_events, HERE(ALWAYS),
      "Stream events in real time",
      PARAMS({"after", "integer", "start after this number, like Last-Event-ID; default: now"}))

#define SEARCH_FILTER {"filter", "string", "terms that must all match; see .../fields"}
#define SEARCH_CURSOR {"cursor", "integer", "the 'next' value from the previous page", 1, 0}
#define SEARCH_LIMIT {"limit", "integer", "maximum number to return; default 100", 1, 1000}
#define SEARCH_AFTER {"after", "integer", "only events after a previous response's 'newest'"}

CALL(GET, "/v1/track/search", VIEW, NONE, JSON, track_messages, HERE(STORE),
     "Search messages, newest first, with the delivery status of each recipient",
     PARAMS(SEARCH_FILTER, SEARCH_CURSOR, SEARCH_LIMIT,
            {"mts-id", "string",
             "only this MTS identifier, in any common notation, or its local part"},
            TRACK_SUBJECTS,
            {"all-recipients", "boolean", "list every recipient, instead of 1000 per message"}))
CALL(GET, "/v1/track/fields", VIEW, NONE, JSON, track_fields, HERE(ALWAYS),
     "List the filter fields for message tracking")
CALL(GET, "/v1/events/search", VIEW, NONE, JSON, event_search, HERE(STORE),
     "Search events, newest first",
     PARAMS(SEARCH_FILTER, SEARCH_CURSOR, SEARCH_LIMIT, SEARCH_AFTER))
CALL(GET, "/v1/events/groups", VIEW, NONE, JSON, event_groups, HERE(STORE),
     "Count matching events by event number and connector",
     PARAMS(SEARCH_FILTER, SEARCH_CURSOR, SEARCH_AFTER))
CALL(GET, "/v1/events/fields", VIEW, NONE, JSON, event_fields, HERE(ALWAYS),
     "List the filter fields for events")
CALL(GET, "/v1/events/catalogue", VIEW, NONE, JSON, event_catalogue, HERE(ALWAYS),
     "List all event numbers with the recommended operator action")
CALL(GET, "/v1/events/{id}", VIEW, NONE, JSON, event_show, HERE(STORE),
     "Get an event by its sequence number (seq)")
CALL(POST, "/v1/events/ack", OPERATE, JSON, JSON, events_ack, HERE(STORE),
     "Acknowledge events, including earlier similar events")
CALL(POST, "/v1/events/take", OPERATE, JSON, JSON, events_take, HERE(STORE),
     "Assign events to an operator until they are acknowledged")
