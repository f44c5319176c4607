/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that show, steer and test connectors and their associations, and those that
 * tell where mail for an address would go: by routing, through distribution lists, or across a
 * gateway. ../routes.inc explains the rows. */

CALL(GET, "/v1/connectors", VIEW, NONE, JSON, connectors, AT(AVAILABLE_NODES, connectors, ALWAYS),
     "List connectors and their states")
CALL(GET, "/v1/connectors{dn}", VIEW, NONE, JSON, connector, AT(AVAILABLE_NODES, connector, ALWAYS),
     "Get the state of a connector", OF_CLASS("connector"))
CALL(POST, "/v1/connectors{dn}/open", OPERATE, NONE, JSON, open_connector,
     AT(CONNECTOR_HOME, first, STORE), "Open an association now", OF_CLASS("connector"))
CALL(POST, "/v1/connectors{dn}/close", OPERATE, NONE, JSON, close_connector,
     AT(ALL_NODES, first, STORE), "Release all associations", OF_CLASS("connector"))
ROUTE(POST, "/v1/connectors{dn}/enable", OPERATE, NONE, JSON, admin_enable_connector, HERE(STORE),
      "Enable a connector", OF_CLASS("connector"), PARAMS(DRY_RUN))
ROUTE(POST, "/v1/connectors{dn}/disable", OPERATE, NONE, JSON, admin_disable_connector, HERE(STORE),
      "Disable a connector", OF_CLASS("connector"), PARAMS(DRY_RUN))
CALL(POST, "/v1/connectors{dn}/pause", OPERATE, JSON, JSON, pause, AT(CONNECTOR_HOME, first, STORE),
     "Temporarily pause outbound mail, optionally except for urgent messages")
CALL(POST, "/v1/connectors{dn}/resume", OPERATE, NONE, JSON, resume_connector,
     AT(CONNECTOR_HOME, first, STORE), "Resume a paused connector, or else cancel its planned maintenance",
     PARAMS({"only-maintenance", "boolean", "end or cancel only the maintenance window"}))
CALL(POST, "/v1/connectors{dn}/collect", OPERATE, NONE, JSON, collect,
     AT(CONNECTOR_HOME, first, STORE), "Collect queued mail from the remote MTA now")
CALL(GET, "/v1/associations", VIEW, NONE, JSON, associations, AT(AVAILABLE_NODES, lists, ALWAYS),
     "List open associations")
CALL(GET, "/v1/route", VIEW, NONE, JSON, route, HERE(ALWAYS),
     "Show the route for an address, including all candidate routes",
     PARAMS({"address", "string", "any format that /v1/address accepts", .need = API_REQUIRED},
            {"source", "string", "DN of the inbound connector to simulate"},
            {"originator", "string", "sender address to check against delivery restrictions"},
            {"size", "integer", "content size to simulate, in bytes"},
            {"ats-priority", "string", "simulate an ATS message without a security label",
             .words = "SS|DD|FF|GG|KK"},
            {"forecast", "boolean", "also follow the mail to list members, and follow its copies"},
            {"at", "string", "use the AFTN tables valid at this time, e.g. 2030-01-17"}))
CALL(GET, "/v1/rules", VIEW, NONE, JSON, rules, AT(AVAILABLE_NODES, rules, ALWAYS),
     "List the mail rules in the order in which they are tested, with their numbers of matches")
CALL(GET, "/v1/address", VIEW, NONE, JSON, meant_address, HERE(ALWAYS),
     "Resolve a recipient name or an Internet address to an O/R address",
     PARAMS({"text", "string", "name, or Internet, AFTN or O/R address", .need = API_REQUIRED},
            {"sender", "boolean", "resolve the address as an originator instead of a recipient"}))
CALL(GET, "/v1/lists", VIEW, NONE, JSON, lists, HERE(ALWAYS),
     "List distribution lists")
CALL(GET, "/v1/expansion", VIEW, NONE, JSON, expansion, HERE(ALWAYS),
     "Expand an address through distribution lists and explain each resulting recipient",
     PARAMS({"address", "string", "any format that /v1/address accepts"},
            {"originator", "string", "sender address to check against delivery restrictions"},
            {"size", "integer", "content size to simulate, in bytes"},
            {"source", "string", "DN of the inbound connector to simulate"},
            {"failing", "boolean", "only recipients for which delivery would fail"},
            {"limit", "integer", "maximum number to return; default all", 1}))
CALL(GET, "/v1/gateways", VIEW, NONE, JSON, gateways, HERE(ALWAYS),
     "List gateways and whether they are running")
CALL(GET, "/v1/gateway/map", VIEW, NONE, JSON, gateway_map, HERE(ALWAYS),
     "Show how an Internet mail gateway maps an address, and which rule applies",
     PARAMS({"address", "string", "Internet address or O/R address"},
            {"gateway", "string", "gateway name or DN; optional if there is only one"}))
CALL(GET, "/v1/aftn/map", VIEW, NONE, JSON, aftn_map, HERE(ALWAYS),
     "Show how the AFTN tables map an address, and which rows apply",
     PARAMS({"address", "string", "an AFTN address, or any format that /v1/address accepts",
             .need = API_REQUIRED},
            {"at", "string", "use the tables valid at this time, e.g. 2030-01-17; default now"}))
CALL(GET, "/v1/aftn/tables", VIEW, NONE, JSON, aftn_tables, HERE(ALWAYS),
     "List the AFTN table editions, with their domains and routes",
     PARAMS({"at", "string", "use the AFTN tables valid at this time, e.g. 2030-01-17"}))
CALL(GET, "/v1/aftn/editions", VIEW, NONE, JSON, aftn_editions, HERE(ALWAYS),
     "Used by x400aftn: list the AFTN table editions and their data versions")
CALL(GET, "/v1/aftn/rows", VIEW, NONE, JSON, aftn_rows, HERE(ALWAYS),
     "Used by x400aftn: get a page of rows from an AFTN table edition",
     PARAMS({"version", "string", "as returned by /v1/aftn/editions", .need = API_REQUIRED},
            {"offset", "integer", "the 'next' value from the previous page"}))
/* The test is made where the connector has its home, because that node has the calling address. */
ROUTE(POST, "/v1/ping", OPERATE, JSON, JSON, admin_post_ping, AT(CONNECTOR_HOME, first, ALWAYS),
      "Open a test association to a connector, draft or host and return every step")
CALL(GET, "/v1/pings", VIEW, NONE, JSON, pings, AT(AVAILABLE_NODES, lists, ALWAYS),
     "List running connection tests and their progress")
CALL(GET, "/v1/connectors{dn}/names", VIEW, NONE, JSON, host_names,
     AT(CONNECTOR_HOME, first, ALWAYS),
     "List the host names in remote-hosts and their currently resolved addresses")
CALL(POST, "/v1/resolve", CONFIGURE, NONE, JSON, resolve, HERE(ALWAYS),
     "Look up a host name as a connector would", ONLY_READS,
     PARAMS({"name", "string", "host name"}))
