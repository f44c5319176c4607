/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API about the MTA as a whole: its status, the nodes of a cluster, what needs
 * attention, statistics, the API's own description, and checking and backing up the store.
 * ../routes.inc explains the rows. */

CALL(GET, "/v1/status", VIEW, NONE, JSON, status, HERE(ALWAYS),
     "State of the MTA: version, uptime, listeners, counts")
CALL(GET, "/v1/cluster", VIEW, NONE, JSON, cluster, HERE(ALWAYS),
     "The nodes that have the store, and whether this one has the addresses of the stacks")
#define WHICH_NODE {"node", "string", "its node-name; default: the node that is asked"}
CALL(GET, "/v1/nodes", VIEW, NONE, JSON, nodes, HERE(ALWAYS),
     "The nodes of this MTA, with their queues")
CALL(GET, "/v1/node", VIEW, NONE, JSON, node, AT(NAMED_NODE, first, ALWAYS),
     "One node: whether it is ready, and why not", PARAMS(WHICH_NODE))
CALL(POST, "/v1/node/drain", OPERATE, NONE, JSON, drain_node, AT(NAMED_NODE, first, ALWAYS),
     "Refuse calls, end associations, and give queues to other nodes", PARAMS(WHICH_NODE))
CALL(POST, "/v1/node/resume", OPERATE, NONE, JSON, resume_node, AT(NAMED_NODE, first, ALWAYS),
     "End draining", PARAMS(WHICH_NODE))
CALL(DELETE, "/v1/node", OPERATE, NONE, JSON, forget_node, HERE(STORE),
     "Take a node that is gone or stopped off the list", PARAMS({"node", "string", "its name"}))
CALL(GET, "/v1/attention", VIEW, NONE, JSON, attention, AT(AVAILABLE_NODES, attention, ALWAYS),
     "What needs an operator, worst first")
CALL(POST, "/v1/attention", OPERATE, JSON, JSON, attend, AT(ALL_NODES, first, STORE),
     "Take one of these problems, give it back, comment on it, or dismiss it")
CALL(POST, "/v1/notifications/test", OPERATE, NONE, JSON, test_notification,
     AT(NAMED_NODE, first, ALWAYS), "Try the command and the webhook that a node notifies with",
     PARAMS(WHICH_NODE))
CALL(POST, "/v1/observations", OBSERVE, JSON, JSON, observe, HERE(ALWAYS),
     "What x400-admin knows of its certificate and its peers, or a gateway or x400drop of itself")
CALL(GET, "/v1/series", VIEW, NONE, JSON, series, AT(SERIES_HOME, first, STORE),
     "Traffic and queue lengths over time",
     PARAMS({"of", "string", "names of the series, separated by commas; all unless given"},
            {"connector", "string", "of the connector with this DN, not of the whole MTA"},
            {"from", "integer", "milliseconds since 1970; 6 hours before the end unless given",
             .is_time = true},
            {"to", "integer", "milliseconds since 1970; now unless given", .is_time = true},
            {"points", "integer", "at most so many steps (300)", 2, 1000}))
CALL(GET, "/v1/traffic", VIEW, NONE, JSON, traffic, HERE(STORE),
     "A month's traffic with each partner",
     PARAMS({"month", "string", "YYYY-MM in UTC, or last; the present one unless given"},
            {"connector", "string", "only of the connector with this DN"}))
CALL(GET, "/v1/traffic/csv", VIEW, NONE, OCTETS, traffic_csv, HERE(STORE),
     "A month's traffic as a spreadsheet (CSV)",
     PARAMS({"month", "string", "as for /v1/traffic"}, {"connector", "string", "as for /v1/traffic"}))
ROUTE(GET, "/v1/openapi.json", VIEW, NONE, JSON, admin_get_openapi, HERE(ALWAYS),
      "This description")
ROUTE(GET, "/metrics", VIEW, NONE, TEXT, admin_get_metrics, HERE(ALWAYS),
      "Counters for Prometheus")
CALL(POST, "/v1/store/check", EVERYTHING, NONE, JSON, store_check, HERE(STORE),
     "Compare envelopes and contents with their checksums, about 64 MiB at a time",
     PARAMS({"cursor", "integer", "next of the previous answer", 1}))
CALL(GET, "/v1/backup", EVERYTHING, NONE, OCTETS, backup, HERE(ALWAYS),
     "All of the store as a tar archive, with passwords and contents", CONFIRM(PASSWORDS),
     PARAMS({"partial", "boolean", "it counts as a backup only with POST /v1/backup/complete"},
            {"raw", "boolean", "send the files as they are, without checking or compacting them"}))
CALL(POST, "/v1/backup/failed", EVERYTHING, NONE, JSON, fail_backup, HERE(ALWAYS),
     "Reports a failed backup, which raises an alert until the next good one",
     PARAMS({"reason", "string", "shown in the alert", .need = API_REQUIRED},
            {"store-only", "boolean", "a good backup of the store alone resolves the alert"},
            {"damaged", "boolean", "the store itself is damaged, which is critical"}))
CALL(POST, "/v1/backup/complete", EVERYTHING, NONE, JSON, complete_backup, HERE(ALWAYS),
     "Records the latest partial backup as the last one, now that the rest of the site is saved")
CALL(POST, "/v1/backup/prepare", EVERYTHING, NONE, JSON, prepare_backup, HERE(ALWAYS),
     "Refuses if a backup would be refused now; changes nothing", CONFIRM(PASSWORDS))
CALL(GET, "/v1/backup/state", VIEW, NONE, JSON, backup_state, HERE(STORE),
     "When the last whole backup was made, and what became of the latest attempt")
CALL(GET, "/v1/certificates", VIEW, NONE, JSON, certificates, AT(AVAILABLE_NODES, lists, ALWAYS),
     "All files of certificates and revocation lists: contents, users, and what is wrong")
CALL(POST, "/v1/certificates/reload", OPERATE, NONE, JSON, reload_certificates,
     AT(AVAILABLE_NODES, lists, ALWAYS), "Read those of these files that have changed, and list all")
