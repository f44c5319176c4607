/* SPDX-License-Identifier: Apache-2.0 */
/* Tracking and events. Rows of api/routes.inc. */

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
