/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API about the MTA as a whole: its status, the nodes of a cluster, what needs
 * attention, statistics, the API's own description, and checking and backing up the store.
 * ../routes.inc explains the rows. */

CALL(GET, "/v1/status", VIEW, NONE, JSON, status, HERE(ALWAYS),
     "Get the MTA status: version, uptime, listeners and counters")
CALL(GET, "/v1/cluster", VIEW, NONE, JSON, cluster, HERE(ALWAYS),
     "Show which nodes use the store, and whether this node has the stacks' IP addresses")
#define WHICH_NODE {"node", "string", "node name; default: the node that receives the request"}
CALL(GET, "/v1/nodes", VIEW, NONE, JSON, nodes, HERE(ALWAYS),
     "List the nodes of this MTA and their queues")
CALL(GET, "/v1/node", VIEW, NONE, JSON, node, AT(NAMED_NODE, first, ALWAYS),
     "Show whether a node is ready and, if not, the reason", PARAMS(WHICH_NODE))
CALL(POST, "/v1/node/drain", OPERATE, NONE, JSON, drain_node, AT(NAMED_NODE, first, ALWAYS),
     "Drain a node: refuse connections, close associations and move its queues", PARAMS(WHICH_NODE))
CALL(POST, "/v1/node/resume", OPERATE, NONE, JSON, resume_node, AT(NAMED_NODE, first, ALWAYS),
     "Return a drained node to service", PARAMS(WHICH_NODE))
CALL(POST, "/v1/node/claim", OPERATE, NONE, JSON, claim_address, HERE(ALWAYS),
     "Decide whether this node should have a virtual address now",
     PARAMS({"address", "string", "the virtual IP address", .need = API_REQUIRED},
            {"owner", "string", "name of the node that normally has the address",
             .need = API_REQUIRED}))
CALL(POST, "/v1/node/missing", OPERATE, JSON, JSON, missing_hosts, HERE(ALWAYS),
     "Used by the resource agent: report the hosts that an active/passive cluster lacks")
CALL(DELETE, "/v1/node", OPERATE, NONE, JSON, forget_node, HERE(STORE),
     "Remove a failed or stopped node from the node list", PARAMS({"node", "string", "node name"}))
CALL(GET, "/v1/attention", VIEW, NONE, JSON, attention, AT(AVAILABLE_NODES, attention, ALWAYS),
     "List active alerts, most severe first")
CALL(POST, "/v1/attention", OPERATE, JSON, JSON, attend, AT(ALL_NODES, first, STORE),
     "Assign, unassign, comment on or dismiss an alert")
CALL(POST, "/v1/notifications/test", OPERATE, NONE, JSON, test_notification,
     AT(NAMED_NODE, first, ALWAYS), "Test a node's notification command and webhook",
     PARAMS(WHICH_NODE))
CALL(POST, "/v1/observations", OBSERVE, JSON, JSON, observe, HERE(ALWAYS),
     "Report the status of x400-admin (certificate and peers), a gateway or x400drop")
CALL(GET, "/v1/series", VIEW, NONE, JSON, series, AT(SERIES_HOME, first, STORE),
     "Get traffic and queue lengths over time",
     PARAMS({"of", "string", "comma-separated series names; default all"},
            {"connector", "string", "connector DN; default: the whole MTA"},
            {"from", "integer", "milliseconds since 1970; default: 6 hours before the end",
             .is_time = true},
            {"to", "integer", "milliseconds since 1970; default now", .is_time = true},
            {"points", "integer", "maximum number of data points; default 300", 2, 1000}))
CALL(GET, "/v1/traffic", VIEW, NONE, JSON, traffic, HERE(STORE),
     "Get monthly traffic per partner",
     PARAMS({"month", "string", "YYYY-MM in UTC, or 'last'; default: the current month"},
            {"connector", "string", "only traffic of the connector with this DN"}))
CALL(GET, "/v1/traffic/csv", VIEW, NONE, OCTETS, traffic_csv, HERE(STORE),
     "Export monthly traffic as a CSV file",
     PARAMS({"month", "string", "as for /v1/traffic"}, {"connector", "string", "as for /v1/traffic"}))
#define SHIFT_PERIOD                                                                               \
    {"from", "integer", "milliseconds since 1970; default: 8 hours before the end",                \
     .is_time = true},                                                                             \
    {"to", "integer", "milliseconds since 1970; default now", .is_time = true}
CALL(GET, "/v1/shift-report", VIEW, NONE, JSON, shift_report, HERE(STORE),
     "Summarize a period: traffic, alerts, warnings and operator actions", PARAMS(SHIFT_PERIOD))
CALL(GET, "/v1/shift-report/csv", VIEW, NONE, OCTETS, shift_report_csv, HERE(STORE),
     "Export the shift report as a CSV file", PARAMS(SHIFT_PERIOD))
ROUTE(GET, "/v1/openapi.json", VIEW, NONE, JSON, admin_get_openapi, HERE(ALWAYS),
      "Get this OpenAPI description")
ROUTE(GET, "/metrics", VIEW, NONE, TEXT, admin_get_metrics, HERE(ALWAYS),
      "Get metrics in Prometheus format")
CALL(POST, "/v1/store/check", EVERYTHING, NONE, JSON, store_check, HERE(STORE),
     "Verify the checksums of envelopes and contents, about 64 MiB per call", ONLY_READS,
     PARAMS({"cursor", "integer", "the 'next' value from the previous response", 1}))
CALL(GET, "/v1/backup", EVERYTHING, NONE, OCTETS, backup, HERE(ALWAYS),
     "Download the entire store as a tar archive, including passwords and mail", CONFIRM(PASSWORDS),
     WRITES,
     PARAMS({"partial", "boolean", "do not record the backup until POST /v1/backup/complete"},
            {"raw", "boolean", "send the files as they are, without checking or compacting them"}))
CALL(POST, "/v1/backup/failed", EVERYTHING, NONE, JSON, fail_backup, HERE(ALWAYS),
     "Report a failed backup, which raises an alert until the next successful backup",
     PARAMS({"reason", "string", "shown in the alert", .need = API_REQUIRED},
            {"store-only", "boolean", "a successful store-only backup resolves the alert"},
            {"damaged", "boolean", "the store itself is damaged; makes the alert critical"}))
CALL(POST, "/v1/backup/complete", EVERYTHING, NONE, JSON, complete_backup, HERE(ALWAYS),
     "Mark the latest partial backup as complete after it has been saved with the rest of the site",
     PARAMS({"store-only", "boolean", "the files of the companion services have not been saved"}))
CALL(POST, "/v1/backup/copy", EVERYTHING, NONE, JSON, report_copy, HERE(ALWAYS),
     "Report an attempt to copy the companion services to the standby host",
     PARAMS({"alarm", "integer", "seconds until a successful copy is overdue; 0 or omitted: stop "
                                 "monitoring the copies", 0, INT32_MAX},
            {"failure", "string", "why the copy failed"}))
CALL(POST, "/v1/backup/prepare", EVERYTHING, NONE, JSON, prepare_backup, HERE(ALWAYS),
     "Check whether a backup can start now, without changing anything", CONFIRM(PASSWORDS))
CALL(GET, "/v1/backup/state", VIEW, NONE, JSON, backup_state, HERE(STORE),
     "Get the time of the last complete backup and the result of the latest attempt")
CALL(GET, "/v1/certificates", VIEW, NONE, JSON, certificates, AT(AVAILABLE_NODES, lists, ALWAYS),
     "List certificate and CRL files with their contents, usage and problems")
CALL(POST, "/v1/certificates/reload", OPERATE, NONE, JSON, reload_certificates,
     AT(AVAILABLE_NODES, lists, ALWAYS), "Reload changed certificate and CRL files, and list all "
                                         "files")
