/* SPDX-License-Identifier: Apache-2.0 */
/* Connectors and routes. Rows of api/spec/routes.inc. */

ROUTE(GET, "/v1/connectors", VIEW, NONE, JSON, admin_get_connectors,
      "Connectors with their state", NO_PARAMS)
ROUTE(GET, "/v1/connectors{dn}", VIEW, NONE, JSON, admin_get_connector,
      "State of one connector", NO_PARAMS)
ROUTE(POST, "/v1/connectors{dn}/open", OPERATE, NONE, JSON, admin_open_connector,
      "Open an association now", NO_PARAMS)
ROUTE(POST, "/v1/connectors{dn}/close", OPERATE, NONE, JSON, admin_close_connector,
      "Release all associations", NO_PARAMS)
ROUTE(POST, "/v1/connectors{dn}/enable", OPERATE, NONE, JSON, admin_enable_connector,
      "Set enabled: true", DRY_RUN)
ROUTE(POST, "/v1/connectors{dn}/disable", OPERATE, NONE, JSON, admin_disable_connector,
      "Set enabled: false", DRY_RUN)
CALL(POST, "/v1/connectors{dn}/pause", OPERATE, JSON, JSON, pause,
     "Send nothing, or only what is urgent, for a time", NO_PARAMS)
CALL(POST, "/v1/connectors{dn}/resume", OPERATE, NONE, JSON, resume_connector, "End a pause",
     NO_PARAMS)
CALL(POST, "/v1/connectors{dn}/collect", OPERATE, NONE, JSON, collect,
     "Fetch the mail that waits at the peer now", NO_PARAMS)
ROUTE(GET, "/v1/associations", VIEW, NONE, JSON, admin_get_associations, "Open associations",
      NO_PARAMS)
ROUTE(GET, "/v1/route", VIEW, NONE, JSON, admin_get_route,
      "Where a message to this address would go, with every candidate",
      {"address", "string", "O/R address"},
      {"source", "string", "as if it came from the connector with this DN"},
      {"originator", "string", "as if this O/R address sent it, for delivery restrictions"},
      {"size", "integer", "as if its content had so many octets"})
CALL(GET, "/v1/lists", VIEW, NONE, JSON, lists, "The distribution lists", NO_PARAMS)
CALL(GET, "/v1/expansion", VIEW, NONE, JSON, expansion,
     "Whom a message to this address would reach through lists, and why",
     {"address", "string", "O/R address, or the DN of a list"},
     {"originator", "string", "as if from this O/R address, for delivery restrictions"},
     {"size", "integer", "as if its content had so many octets"},
     {"failing", "boolean", "only those that would fail"},
     {"limit", "integer", "maximum number to return; default all", 1})
CALL(GET, "/v1/gateway/map", VIEW, NONE, JSON, gateway_map,
     "What a gateway to Internet mail makes of an address, and by which rule",
     {"address", "string", "Internet address or O/R address"},
     {"gateway", "string", "its name or DN; default the only one"})
ROUTE(POST, "/v1/ping", OPERATE, JSON, JSON, admin_post_ping,
      "Open a test association to a connector, draft or host and return every step", NO_PARAMS)
CALL(GET, "/v1/pings", VIEW, NONE, JSON, pings,
     "Test associations that are under way, with their steps so far", NO_PARAMS)
CALL(GET, "/v1/connectors{dn}/names", VIEW, NONE, JSON, host_names,
     "The names in remote-hosts, with the addresses that are in use for them", NO_PARAMS)
CALL(POST, "/v1/resolve", CONFIGURE, NONE, JSON, resolve,
     "Look up a host name as a connector would", {"name", "string", "host name"})
