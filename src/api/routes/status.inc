/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA as a whole. Rows of api/routes.inc. */

ROUTE(GET, "/v1/status", VIEW, NONE, JSON, admin_get_status,
      "State of the MTA: version, uptime, listeners, counts", NO_PARAMS)
ROUTE(GET, "/v1/openapi.json", VIEW, NONE, JSON, admin_get_openapi, "This description",
      NO_PARAMS)
ROUTE(GET, "/metrics", VIEW, NONE, TEXT, admin_get_metrics, "Counters for Prometheus",
      NO_PARAMS)
ROUTE(GET, "/v1/backup", EVERYTHING, NONE, OCTETS, admin_get_backup,
      "All of the store as a tar archive, with passwords and contents", NO_PARAMS)
