/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that show, steer and test connectors and their associations, and those that
 * tell where mail for an address would go: by routing, through distribution lists, or across a
 * gateway. ../routes.inc explains the rows. */

CALL(GET, "/v1/connectors", VIEW, NONE, JSON, connectors, AT(AVAILABLE_NODES, connectors, ALWAYS),
     "Connectors with their state")
CALL(GET, "/v1/connectors{dn}", VIEW, NONE, JSON, connector, AT(AVAILABLE_NODES, connector, ALWAYS),
     "State of one connector", OF_CLASS("connector"))
CALL(POST, "/v1/connectors{dn}/open", OPERATE, NONE, JSON, open_connector,
     AT(CONNECTOR_HOME, first, STORE), "Open an association now", OF_CLASS("connector"))
CALL(POST, "/v1/connectors{dn}/close", OPERATE, NONE, JSON, close_connector,
     AT(ALL_NODES, first, STORE), "Release all associations", OF_CLASS("connector"))
ROUTE(POST, "/v1/connectors{dn}/enable", OPERATE, NONE, JSON, admin_enable_connector, HERE(STORE),
      "Set enabled: true", OF_CLASS("connector"), PARAMS(DRY_RUN))
ROUTE(POST, "/v1/connectors{dn}/disable", OPERATE, NONE, JSON, admin_disable_connector, HERE(STORE),
      "Set enabled: false", OF_CLASS("connector"), PARAMS(DRY_RUN))
CALL(POST, "/v1/connectors{dn}/pause", OPERATE, JSON, JSON, pause, AT(CONNECTOR_HOME, first, STORE),
     "Send nothing, or only what is urgent, for a time")
CALL(POST, "/v1/connectors{dn}/resume", OPERATE, NONE, JSON, resume_connector,
     AT(CONNECTOR_HOME, first, STORE), "End a pause")
CALL(POST, "/v1/connectors{dn}/collect", OPERATE, NONE, JSON, collect,
     AT(CONNECTOR_HOME, first, STORE), "Fetch the mail that waits at the peer now")
CALL(GET, "/v1/associations", VIEW, NONE, JSON, associations, AT(AVAILABLE_NODES, lists, ALWAYS),
     "Open associations")
CALL(GET, "/v1/route", VIEW, NONE, JSON, route, HERE(ALWAYS),
     "Where a message to this address would go, with every candidate", LENIENT,
     PARAMS({"address", "string", "anything that /v1/address takes", .need = API_REQUIRED},
            {"source", "string", "as if it came from the connector with this DN"},
            {"originator", "string", "as if this address sent it, for delivery restrictions"},
            {"size", "integer", "as if its content had so many octets"}))
CALL(GET, "/v1/address", VIEW, NONE, JSON, meant_address, HERE(ALWAYS),
     "The O/R address that a recipient's name or an Internet address stands for",
     PARAMS({"text", "string", "name, or Internet, AFTN or O/R address", .need = API_REQUIRED},
            {"sender", "boolean", "as the originator of a message, not as a recipient"}))
CALL(GET, "/v1/lists", VIEW, NONE, JSON, lists, HERE(ALWAYS),
     "The distribution lists")
CALL(GET, "/v1/expansion", VIEW, NONE, JSON, expansion, HERE(ALWAYS),
     "Whom a message to this address would reach through lists, and why",
     PARAMS({"address", "string", "anything that /v1/address takes"},
            {"originator", "string", "as if from this address, for delivery restrictions"},
            {"size", "integer", "as if its content had so many octets"},
            {"failing", "boolean", "only those that would fail"},
            {"limit", "integer", "maximum number to return; default all", 1}))
CALL(GET, "/v1/gateways", VIEW, NONE, JSON, gateways, HERE(ALWAYS),
     "The gateways, and whether they run")
CALL(GET, "/v1/gateway/map", VIEW, NONE, JSON, gateway_map, HERE(ALWAYS),
     "What a gateway to Internet mail makes of an address, and by which rule",
     PARAMS({"address", "string", "Internet address or O/R address"},
            {"gateway", "string", "its name or DN; default the only one"}))
CALL(GET, "/v1/aftn/map", VIEW, NONE, JSON, aftn_map, HERE(ALWAYS),
     "What the AFTN tables make of an address, and by which rows",
     PARAMS({"address", "string", "eight letters, or anything that /v1/address takes",
             .need = API_REQUIRED},
            {"at", "string", "by the tables of this time, such as 2030-01-17; default now"}))
CALL(GET, "/v1/aftn/tables", VIEW, NONE, JSON, aftn_tables, HERE(ALWAYS),
     "The editions of the AFTN tables, and their domains with their routes")
CALL(GET, "/v1/aftn/editions", VIEW, NONE, JSON, aftn_editions, HERE(ALWAYS),
     "For x400aftn: the editions of the AFTN tables, each with the version of its rows")
CALL(GET, "/v1/aftn/rows", VIEW, NONE, JSON, aftn_rows, HERE(ALWAYS),
     "For x400aftn: a page of the rows of an edition",
     PARAMS({"version", "string", "from /v1/aftn/editions", .need = API_REQUIRED},
            {"offset", "integer", "the member next of the page before"}))
/* The test is made where the connector has its home, because that node has the calling address. */
ROUTE(POST, "/v1/ping", OPERATE, JSON, JSON, admin_post_ping, AT(CONNECTOR_HOME, first, ALWAYS),
      "Open a test association to a connector, draft or host and return every step")
CALL(GET, "/v1/pings", VIEW, NONE, JSON, pings, AT(AVAILABLE_NODES, lists, ALWAYS),
     "Test associations that are under way, with their steps so far")
CALL(GET, "/v1/connectors{dn}/names", VIEW, NONE, JSON, host_names,
     AT(CONNECTOR_HOME, first, ALWAYS),
     "The names in remote-hosts, with the addresses that are in use for them")
CALL(POST, "/v1/resolve", CONFIGURE, NONE, JSON, resolve, HERE(ALWAYS),
     "Look up a host name as a connector would", PARAMS({"name", "string", "host name"}))
