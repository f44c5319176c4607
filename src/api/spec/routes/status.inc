/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA as a whole. Rows of api/spec/routes.inc. */

ROUTE(GET, "/v1/status", VIEW, NONE, JSON, admin_get_status,
      "State of the MTA: version, uptime, listeners, counts", NO_PARAMS)
CALL(GET, "/v1/cluster", VIEW, NONE, JSON, cluster,
     "The nodes that have the store, and whether this one has the addresses of the stacks", NO_PARAMS)
#define WHICH_NODE {"node", "string", "its node-name; default: the node that is asked"}
CALL(GET, "/v1/nodes", VIEW, NONE, JSON, nodes, "The nodes of this MTA, with their queues", NO_PARAMS)
CALL(GET, "/v1/node", VIEW, NONE, JSON, node, "One node: whether it is ready, and why not", WHICH_NODE)
CALL(POST, "/v1/node/drain", OPERATE, NONE, JSON, drain_node,
     "Refuse calls, end associations, and give queues to other nodes", WHICH_NODE)
CALL(POST, "/v1/node/resume", OPERATE, NONE, JSON, resume_node, "End draining", WHICH_NODE)
CALL(DELETE, "/v1/node", OPERATE, NONE, JSON, forget_node,
     "Take a node that is gone or stopped off the list", {"node", "string", "its name"})
CALL(GET, "/v1/attention", VIEW, NONE, JSON, attention, "What needs an operator, worst first",
     NO_PARAMS)
CALL(POST, "/v1/attention", OPERATE, JSON, JSON, attend,
     "Take one of these matters, give it back, or comment on it", NO_PARAMS)
CALL(POST, "/v1/observations", CONSOLE, JSON, JSON, observe,
     "What x400-admin knows of its certificate and its peers; counts for a minute", NO_PARAMS)
CALL(GET, "/v1/series", VIEW, NONE, JSON, series, "Traffic and queue lengths over time",
     {"of", "string", "names of the series, separated by commas; all unless given"},
     {"connector", "string", "of the connector with this DN, not of the whole MTA"},
     {"from", "integer", "milliseconds since 1970; 6 hours before the end unless given"},
     {"to", "integer", "milliseconds since 1970; now unless given"},
     {"points", "integer", "at most so many steps (300)", 2, 1000})
ROUTE(GET, "/v1/openapi.json", VIEW, NONE, JSON, admin_get_openapi, "This description",
      NO_PARAMS)
ROUTE(GET, "/metrics", VIEW, NONE, TEXT, admin_get_metrics, "Counters for Prometheus",
      NO_PARAMS)
CALL(POST, "/v1/store/check", EVERYTHING, NONE, JSON, store_check,
     "Compare envelopes and contents with their checksums, about 64 MiB at a time",
     {"cursor", "integer", "next of the previous answer", 1})
ROUTE(GET, "/v1/backup", EVERYTHING, NONE, OCTETS, admin_get_backup,
      "All of the store as a tar archive, with passwords and contents", NO_PARAMS)
