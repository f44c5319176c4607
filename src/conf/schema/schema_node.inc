/* SPDX-License-Identifier: Apache-2.0 */
/* Included by schema.c: the attributes of the node configuration file, x400d.conf(5). */

/* in the order of enum alert_severity */
static const char *const notify_values[] = {"all", "warning", "critical", NULL};

static const struct conf_attribute node_attributes[] = {
    A("node-name", TEXT, 1, 64, NULL, "", RESTART, 0,
      "Name of this node in the store lock and in events; defaults to the host name"),
    REFERENCE("server", SERVER, RESTART, 0,
              "Server object that this node runs; may be omitted if only one server is configured"),
    A("store", STORE, 1, 4000, "\"/var/lib/x400d\"", "", RESTART, 0,
      "Store directory, or the postgresql:// URI of a database shared by the nodes"),
    A("database-limit", INT, 0, KIB_MAX, "0", "MiB", RESTART, 0,
      "Disk space limit for the PostgreSQL database, excluding its WAL; 0 = unlimited"),
    A("trace-directory", PATH, 1, 3000, NULL, "", RESTART, 0,
      "Directory for protocol traces; defaults to the traces subdirectory of the store, or "
      "/var/lib/x400d/traces with PostgreSQL"),
    A("socket", PATH, 1, 107, "\"/run/x400d/control\"", "", RESTART, 0, "Control socket"),
    A("socket-mode", MODE, 0, 0, "\"0660\"", "", RESTART, 0,
      "Permissions of the control socket, in octal digits"),
    A("socket-group", TEXT, 1, 64, NULL, "", RESTART, 0,
      "Group of the control socket; its members have full access to the API"),
    A("admin-user", TEXT, 1, 64, NULL, "", RESTART, 0,
      "User that x400-admin runs as; it may use the API only on behalf of console accounts; "
      "defaults to x400-admin, if that user exists"),
    A("gateway-user", TEXT, 1, 64, NULL, "", RESTART, 0,
      "User that x400gw runs as; it is limited to the API requests that x400gw needs, even if it "
      "is in socket-group; defaults to x400gw, if that user exists"),
    A("aftn-user", TEXT, 1, 64, NULL, "", RESTART, 0,
      "User that x400aftn runs as; it is limited to the API requests that x400aftn needs, even if "
      "it is in socket-group; defaults to x400aftn, if that user exists"),
    A("swim-user", TEXT, 1, 64, NULL, "", RESTART, 0,
      "User that x400swim runs as; it is limited to the API requests that x400swim needs, even if "
      "it is in socket-group; defaults to x400swim, if that user exists"),
    A("drop-user", TEXT, 1, 64, NULL, "", RESTART, 0,
      "User that x400drop runs as; it is limited to mailboxes with drop-folders enabled, even if "
      "it is in socket-group; defaults to x400drop, if that user exists"),
    A("monitor-user", TEXT, 1, 64, NULL, "", RESTART, 0,
      "User that is limited to read-only access, even if it is in socket-group; defaults to "
      "Debian-snmp"),
    A("user", TEXT, 1, 64, NULL, "", RESTART, 0,
      "User to run as; x400d keeps the permission to open ports below 1024"),
    CHOICE("seccomp", ENUM, switch_values, "\"on\"", RESTART, 0,
           "System call filter: allow only the calls that x400d needs"),
    A("core-dumps", BOOL, 0, 0, "false", "", RESTART, 0,
      "Write a core file after a crash, and allow the x400d user to attach a debugger; core files "
      "contain passwords and messages"),
    A("seed", PATH, 1, 4000, NULL, "", RESTART, 0,
      "Initial configuration file, applied at startup if the store has no configuration"),
    A("log", SINKS, 0, 6, "[{\"to\":\"stderr\",\"level\":\"info\"}]", "", RESTART, 0,
      "Log destinations, each with its minimum severity"),
    A("notify-command", PATH, 1, 4000, NULL, "", RESTART, 0,
      "Program to run, without arguments, when alerts are raised or resolved"),
    A("notify-webhook", IA5, 1, 4000, NULL, "", RESTART, CONF_SECRET,
      "URL to which a JSON notification is posted when alerts are raised or resolved"),
    A("notify-proxy", IA5, 1, 4000, NULL, "", RESTART, CONF_SECRET,
      "URL of an HTTP proxy for the webhook"),
    CHOICE("notify-level", ENUM, notify_values, "\"warning\"", RESTART, 0,
           "Minimum alert severity that triggers a notification. The value all also sends "
           "notifications for unacknowledged events"),
    A("notify-delay", INT, 0, 86400, "30", "s", RESTART, 0,
      "How long an alert must last before a notification is sent. The same delay applies when the "
      "alert is resolved"),
    A("notify-timeout", INT, 1, 300, "20", "s", RESTART, 0,
      "Timeout for the notification command or webhook"),
};
