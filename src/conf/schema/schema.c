/* SPDX-License-Identifier: Apache-2.0 */
/* The schema table. Defaults and limits are those of the Exchange MTA where it had them. */
#include "conf/schema/schema.h"

#include "base/limits.h"
#include "base/units.h"

enum {
    MTA_NAME_MAX = 32, /* ub-mta-name-length */
    PASSWORD_MAX = 62, /* ub-password-length */
    SECONDS_MAX = 7 * 24 * 3600,
    MESSAGES_MAX = 1000000,
    KIB_MAX = 64 * 1024 * 1024,
    AGE_MAX = 45 * 24 * 60, /* minutes */
};

static const char *const authentication_values[] = {"simple", "strong", NULL};
static const char *const collect_values[] = {"always", "never", NULL};
static const char *const conformance_values[] = {"1988-normal", "1988-x410", "1984", NULL};
static const char *const schedule_values[] = {"always", "never", "remote-initiated", NULL};
static const char *const evidence_values[] = {
    "address",           "mta-name",         "password",    "called-tsel",
    "calling-selectors", "called-selectors", "certificate", NULL};
static const char *const access_values[] = {"none", "submit", "p3", "p7", "both", NULL};
static const char *const connect_from_values[] = {"system", "public-address", NULL};
static const char *const serves_values[] = {"mtas", "users", NULL};
static const char *const stack_tls_values[] = {"off", "optional", "required", NULL};
static const char *const connector_tls_values[] = {"off", "outgoing", "required", NULL};
static const char *const failure_values[] = {"nobody", "originator", "owner", "both", NULL};
static const char *const delivery_values[] = {"list", "members", "both", NULL};
static const char *const receipt_values[] = {"manual", "on-reading", "on-delivery", NULL};
static const char *const deputy_values[] = {"away", "full", "disabled", NULL};
static const char *const role_values[] = {"viewer", "operator", "administrator", NULL};
static const char *const switch_values[] = {"on", "off", NULL};
static const char *const trace_values[] = {"auto", "send", "strip", NULL};
static const char *const extension_values[] = {"auto", "all", "explicit", "critical", NULL};
static const char *const body_part_values[] = {
    "ia5-text", "teletex", "general-text", "file-transfer", "bilaterally-defined", NULL};
static const char *const character_set_values[] = {
    "iso-8859-1",  "iso-8859-2", "iso-8859-3", "iso-8859-4", "iso-8859-5",
    "iso-8859-6",  "iso-8859-7", "iso-8859-8", "iso-8859-9", "iso-8859-10",
    "iso-8859-15", "utf-8",      "other",      NULL};
/* Their order is that of the ranks in mts/label.h. */
static const char *const label_values[] = {"none",         "unmarked", "unclassified", "restricted",
                                           "confidential", "secret",   "top-secret",   NULL};
static const char *const downgrade_values[] = {"auto", "always", "never", NULL};

/* One attribute: name, type, min, max, default as JSON, unit, reload, flags, doc; then, if it has
 * them, .page, .group, .label, .example and .usual. The rows are in the order of the property
 * pages: .page begins a page, .group a group within it. */
#define A(n, t, lo, hi, d, u, r, f, ...)                                                           \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = (lo), .max = (hi), .def = (d), .unit = (u),          \
        .reload = CONF_##r, .flags = (f), .doc = __VA_ARGS__                                       \
    }
#define CHOICE(n, t, v, d, r, f, ...)                                                              \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .values = (v), .def = (d), .unit = "", .reload = CONF_##r,  \
        .flags = (f), .doc = __VA_ARGS__                                                           \
    }
#define DROP_LABELS(where)                                                                         \
    CHOICE("drop-labels-up-to", ENUM, label_values, "\"none\"", LIVE, 0,                           \
           "Security labels cannot be carried " where                                              \
           ". Messages up to this classification are sent without their label. Other labelled "    \
           "messages cannot use this route")
#define REFERENCE(n, c, r, f, ...)                                                                 \
    {                                                                                              \
        .name = (n), .type = CONF_DN, .refers = CONF_##c, .unit = "", .reload = CONF_##r,          \
        .flags = (f), .doc = __VA_ARGS__                                                           \
    }

/* Attributes that mta-defaults sets for the site and a connector can override. One list serves
 * both, so that they have the same limits and defaults. f: additional flags; p: the page that
 * they begin, or NULL. */
#define TRANSFER_ATTRIBUTES(f, p)                                                                  \
    A("checkpoint-size", INT, 0, LIMIT_CHECKPOINT_KIB, "30", "KiB", NEXT, f,                       \
      "Amount of data sent between checkpoints; 0 = no checkpoints", .page = (p),                  \
      .group = "Reliable transfer"),                                                               \
        A("window-size", INT, 1, LIMIT_WINDOW, "64", "checkpoints", NEXT, f,                       \
          "Maximum number of unacknowledged checkpoints"),                                         \
        A("recovery-timeout", INT, 1, SECONDS_MAX, "60", "s", LIVE, f,                             \
          "Maximum delay between retries of an interrupted transfer. The delay starts at 1 s, "    \
          "and grows while the retries make no progress",                                          \
          .usual = {1, DAY_S}),                                                                    \
        A("max-open-retries", INT, 0, 100000, NULL, "attempts", LIVE, f,                           \
          "Number of failed connection attempts before queued messages bounce; if unset, "         \
          "messages remain queued until they expire",                                              \
          .group = "Retries"),                                                                     \
        A("max-transfer-retries", INT, 0, 1000, NULL, "attempts", LIVE, f,                         \
          "Number of failed transfer attempts on an open association before a message bounces; "   \
          "if unset, the message remains queued until it expires"),                                \
        A("reroute-deferred", BOOL, 0, 0, "false", "", LIVE, f,                                    \
          "Allow a message to take another route after the remote MTA has deferred it. This "      \
          "causes duplicates if that MTA keeps a copy of deferred messages"),                      \
        A("open-interval", INT, 1, SECONDS_MAX, "600", "s", LIVE, f,                               \
          "Time between connection attempts. Leave this unset to have mail resume within "         \
          "seconds of a short outage: x400d then makes additional attempts, which do not count "   \
          "towards max-open-retries",                                                              \
          .usual = {1, DAY_S}),                                                                    \
        A("transfer-interval", INT, 1, SECONDS_MAX, "120", "s", LIVE, f,                           \
          "Time between attempts to transfer a message. Unless you set this attribute or "         \
          "max-transfer-retries, x400d first makes two quick retries, after 5 and 25 s",           \
          .usual = {1, DAY_S}),                                                                    \
        A("association-lifetime", INT, 0, SECONDS_MAX, "300", "s", LIVE, f,                        \
          "How long an idle association is kept open", .group = "Associations",                    \
          .usual = {1, SECONDS_MAX}),                                                              \
        A("disconnect-timeout", INT, 1, SECONDS_MAX, "120", "s", NEXT, f,                          \
          "How long to wait for an association to be released"),                                   \
        A("threshold", INT, 1, MESSAGES_MAX, "50", "messages", LIVE, f,                            \
          "Number of queued messages per association above which another association is opened"),  \
        A("transfer-timeout-urgent", INT, 1, 1000000, "1000", "s/KiB", NEXT, f,                    \
          "Time allowed for each KiB of an urgent message", .group = "Transfer timeouts",          \
          .label = "Urgent messages"),                                                             \
        A("transfer-timeout-normal", INT, 1, 1000000, "2000", "s/KiB", NEXT, f,                    \
          "Time allowed for each KiB of a normal message", .label = "Normal messages"),            \
        A("transfer-timeout-non-urgent", INT, 1, 1000000, "3000", "s/KiB", NEXT, f,                \
          "Time allowed for each KiB of a non-urgent message", .label = "Non-urgent messages"),    \
        LATE_ATTRIBUTES(f)

/* Of lists and mailboxes; see mta/config/restrictions.h. */
#define RESTRICTIONS                                                                               \
    A("accept-from", SENDERS, 0, 10000, "[]", "", LIVE, 0,                                         \
      "Mailboxes, lists (including their members) and address spaces that may send to this "       \
      "recipient; if empty, all senders are allowed",                                              \
      .page = "Delivery Restrictions", .label = "Accept messages from",                            \
      .example = "C=GB; P=ACME"),                                                                  \
        A("reject-from", SENDERS, 0, 10000, "[]", "", LIVE, 0,                                     \
          "Senders that may not send to this recipient; overrides accept-from",                    \
          .label = "Reject messages from", .example = "C=GB; P=ACME; O=Sales")

#define SOURCE                                                                                     \
    A("source", IA5, 3, 256, NULL, "", LIVE, 0,                                                    \
      "Directory entry (NAME:KEY) from which x400ctl sync copies this object")
#define NOTE                                                                                       \
    A("note", TEXT, 0, 1024, NULL, "", LIVE, 0, "Free-form note for administrators",               \
      .page = "Details")

#include "conf/schema/schema_connectors.inc"

static const struct conf_attribute organization_attributes[] = {
    A("display-name", TEXT, 0, 256, NULL, "", LIVE, 0, "Display name"),
    NOTE,
};

static const struct conf_attribute site_attributes[] = {
    A("display-name", TEXT, 0, 256, NULL, "", LIVE, 0, "Display name"),
    A("gdi", GDI, 0, 0, NULL, "", LIVE, CONF_PARTNERS,
      "Default global domain identifier for the servers in this site",
      .label = "Global domain identifier"),
    NOTE,
};

static const struct conf_attribute defaults_attributes[] = {
    TRANSFER_ATTRIBUTES(0, "Messaging Defaults"),
    NOTE,
};

static const struct conf_attribute server_attributes[] = {
    A("mta-name", IA5, 1, MTA_NAME_MAX, NULL, "", NEXT, CONF_REQUIRED | CONF_CALLERS,
      "Name of this MTA in binds and trace information", .example = "LONDON"),
    A("mta-password", IA5, 0, PASSWORD_MAX, NULL, "", NEXT, CONF_SECRET | CONF_PARTNERS,
      "Password that this MTA sends in binds; if unset, no password is sent"),
    A("access-password", IA5, 0, PASSWORD_MAX, NULL, "", NEXT, CONF_SECRET | CONF_USERS,
      "Password that this MTA sends to user agents when it accepts their binds; if unset, an empty "
      "password is sent"),
    A("gdi", GDI, 0, 0, NULL, "", NEXT, CONF_PARTNERS,
      "Global domain identifier used in trace information and MTS identifiers; defaults to the "
      "site's gdi",
      .label = "Global domain identifier"),
    A("message-size-limit", INT, 0, KIB_MAX, "0", "KiB", LIVE, 0,
      "Maximum content size that this MTA transfers or delivers; larger messages bounce; 0 = no "
      "limit",
      USUAL_SIZES),
    A("returned-content-limit", INT, 0, KIB_MAX, "1024", "KiB", LIVE, 0,
      "Maximum size of original content to include in a non-delivery report; 0 = never include it"),
    REFERENCE("dead-letter-mailbox", MAILBOX, LIVE, 0,
              "Mailbox for messages that can be neither delivered nor bounced; if unset, they are "
              "discarded",
              .label = "Dead-letter mailbox"),
    A("default-size-quota", INT, 0, KIB_MAX, "0", "MiB", LIVE, 0,
      "Size quota for mailboxes that have no size-quota of their own; 0 = no limit. The "
      "dead-letter mailbox and air traffic mailboxes (control positions, and those with an AFTN "
      "address) are exempt"),
    A("share-address-space", BOOL, 0, 0, "false", "", LIVE, 0,
      "Enable this if other MTAs have recipients in the same domain, organization and units as "
      "local mailboxes. Mail for an unknown name in that address space is then routed onward "
      "instead of bouncing"),
    A("default-recipients", ASSIGNMENTS, 0, 1000, "[]", "", LIVE, 0,
      "Who receives mail for unknown addresses in each address space; the most specific space "
      "applies. Only messages that allow an alternate recipient are redirected. For a catch-all, "
      "use a mail rule",
      .example = "C=GB; A= ; P=ACME"),
    A("message-timeout-urgent", INT, 1, AGE_MAX, "2880", "min", LIVE, 0,
      "Age at which an undelivered urgent message bounces", .page = "Lifetimes",
      .group = "Messages", .label = "Urgent messages"),
    A("message-timeout-normal", INT, 1, AGE_MAX, "10080", "min", LIVE, 0,
      "Age at which an undelivered normal message bounces", .label = "Normal messages"),
    A("message-timeout-non-urgent", INT, 1, AGE_MAX, "14400", "min", LIVE, 0,
      "Age at which an undelivered non-urgent message bounces", .label = "Non-urgent messages"),
    A("report-overdue-urgent", INT, 1, 86400, "300", "s", LIVE, 0,
      "How long to wait for the requested delivery report on a local user's urgent message before "
      "the report counts as overdue"),
    A("report-overdue-normal", INT, 1, 86400, "1800", "s", LIVE, 0,
      "How long to wait for the requested delivery report on a local user's normal message before "
      "the report counts as overdue"),
    A("report-overdue-non-urgent", INT, 1, 86400, "14400", "s", LIVE, 0,
      "How long to wait for the requested delivery report on a local user's non-urgent message "
      "before the report counts as overdue"),
    A("duplicate-memory", INT, 1, 365, "14", "d", LIVE, 0,
      "How long received messages are remembered for duplicate detection; a remote MTA may resend "
      "a message days later",
      .group = "Records"),
    A("tracking-retention", INT, 1, 3650, "62", "d", LIVE, 0, "How long tracking records are kept"),
    A("track-subjects", BOOL, 0, 0, "true", "", LIVE, 0,
      "Store the subject, content identifier and Message-ID in tracking records, so that users "
      "with access to message contents can search for them"),
    A("event-retention", INT, 1, 3650, "30", "d", LIVE, 0, "How long events are kept in the store"),
    A("keep-message-events", BOOL, 0, 0, "false", "", LIVE, 0,
      "Save the events about individual messages in the store as well as in the log. Tracking "
      "records already contain the same information"),
    A("archive", BOOL, 0, 0, "false", "", LIVE, 0,
      "Archive all locally submitted messages and all mail delivered to local mailboxes",
      .group = "Archive"),
    A("archive-retention", INT, 1, 3650, "30", "d", LIVE, 0,
      "How long archived messages are kept; changes also apply to messages already in the archive"),
    A("max-associations", INT, 1, 100000, "1000", "associations", LIVE, 0,
      "Maximum total number of associations across all connectors", .page = "Limits",
      .group = "Connections"),
    A("max-connections", INT, 1, 100000, "2000", "connections", LIVE, 0,
      "Maximum total number of TCP connections to stacks that serve MTAs, from both known and "
      "unknown hosts",
      .usual = {10, 100000}),
    A("max-user-connections", INT, 1, 100000, "2000", "connections", LIVE, 0,
      "Maximum total number of TCP connections to stacks that serve users", .usual = {10, 100000}),
    A("max-unbound", INT, 1, 100000, "256", "connections", LIVE, 0,
      "Maximum number of connections awaiting a bind from hosts not listed in any connector; at "
      "the limit, a new connection replaces the oldest",
      .label = "Max unbound connections"),
    A("max-unbound-per-source", INT, 1, 100000, "32", "connections", LIVE, 0,
      "Maximum number of connections awaiting a bind from one IPv4 address or IPv6 /64. A "
      "partner's host may always open as many as its connectors allow"),
    A("bind-failures", INT, 0, 100000, "10", "binds", LIVE, 0,
      "Number of failed binds allowed before a client address is temporarily blocked; 0 = never "
      "block",
      .group = "Failed binds"),
    A("bind-block", INT, 1, SECONDS_MAX, "10", "s", LIVE, 0,
      "How long a client address is initially blocked; each further failed bind doubles the time",
      .label = "Initial block time"),
    A("bind-block-max", INT, 1, SECONDS_MAX, "600", "s", LIVE, 0,
      "Maximum time for which a client address is blocked", .label = "Maximum block time"),
    A("receive-memory", INT, 1, KIB_MAX, "256", "MiB", LIVE, 0,
      "Memory limit for partially received messages. At three quarters of the limit, new transfers "
      "are delayed. Above the limit, the associations that use the most memory are aborted",
      .group = "Resources"),
    A("minimum-rate", INT, 0, 1000000, "20", "octets/s", LIVE, 0,
      "Minimum inbound transfer rate, averaged over 5 minutes; slower transfers are aborted; 0 = "
      "no limit",
      .usual = {1, 1000}),
    A("minimum-free-disk", INT, 0, KIB_MAX, "10", "MiB", LIVE, 0,
      "Disk space that x400d leaves free. It refuses new messages up to 5 MiB before that",
      .usual = {1, 200 * 1024}),
    A("disk-alarm", INT, 0, 50, "10", "%", LIVE, 0,
      "Raise an alert if less than this percentage of the store's disk is free. With PostgreSQL, "
      "database-limit counts as the disk size. If you leave this unset, 50 GiB of free space is "
      "enough on any disk"),
    A("alert-grace", INT, 0, 1440, "15", "min", LIVE, 0,
      "How long a temporary failure must last before it raises an alert; 0 = alert immediately. "
      "Overdue mail in the queue raises the alert sooner"),
    A("queue-alarm", INT, 0, MESSAGES_MAX, "1000", "messages", LIVE, 0,
      "Queue length that is reported as a backlog; 0 = never"),
    A("backup-alarm", INT, 0, 3650, "3", "d", LIVE, 0,
      "Raise an alert if the store has not been backed up for this long; 0 = never"),
    A("held-alarm", INT, 0, AGE_MAX, "60", "min", LIVE, 0,
      "Age at which a held message raises an alert; 0 = never"),
    A("collect-alarm", INT, 0, AGE_MAX, "1440", "min", LIVE, 0,
      "Raise an alert if a user agent or x400drop leaves mail unfetched for this long; 0 = never. "
      "For mailboxes with P7 access, the default is 3 days longer",
      .usual = {1, AGE_MAX}),
    A("working-days", IA5, 1, 64, NULL, "", LIVE, 0,
      "Days on which the collect-alarm and silence-alarm timers run, such as mon-fri, in the "
      "host's time zone; if unset, every day. For air traffic mail, the timers always run",
      .example = "mon-fri"),
    A("open-timeout", INT, 1, 3600, "60", "s", NEXT, 0,
      "Timeout for opening an association, from the TCP connection to the bind", .page = "Timers"),
    A("answer-timeout", INT, 1, 3600, "120", "s", NEXT, 0,
      "How long a peer may take to respond on an open association"),
    A("stop-timeout", INT, 0, 3600, "30", "s", LIVE, 0,
      "How long x400d waits for transfers in progress when it stops"),
    NOTE,
};

static const struct conf_attribute stack_attributes[] = {
    CHOICE("serves", ENUM, serves_values, "\"mtas\"", LIVE, CONF_CALLERS,
           "Type of client that connects to this stack: MTAs (P1) or user agents (P3 and P7). A "
           "stack for user agents needs its own port. Its tls attribute must be set explicitly "
           "unless it listens only on loopback"),
    A("local-addresses", ADDRESSES, 0, 32, "[]", "", REOPEN, CONF_CALLERS,
      "IP addresses to listen on and to connect from; if empty, all addresses are used",
      .example = "192.0.2.10"),
    A("public-hosts", HOSTS, 0, 32, "[]", "", LIVE, CONF_CALLERS,
      "Host names or addresses at which partners and users reach this server and its web console. "
      "If unset, the value is taken from the server's other stack. Failing that, x400d uses "
      "local-addresses, or else the host name",
      .example = "mta.example.net"),
    CHOICE("connect-from", ENUM, connect_from_values, "\"public-address\"", NEXT, 0,
           "Source address of outbound connections. The value public-address uses the address in "
           "public-hosts whenever the outgoing interface has that address. The value system uses "
           "the first entry in local-addresses, or lets the kernel choose if there is none"),
    A("behind-nat", BOOL, 0, 0, "false", "", LIVE, CONF_PARTNERS,
      "Enable this if a NAT router translates the source address of outbound connections to an "
      "address in public-hosts",
      .label = "Behind NAT"),
    A("port", INT, 0, 65535, "102", "", REOPEN, CONF_CALLERS,
      "TCP port to listen on; 0 = chosen by the system and shown by x400ctl status"),
    A("freebind", BOOL, 0, 0, "false", "", REOPEN, 0,
      "Allow listening on addresses not yet assigned to this host, for example on a standby "
      "cluster node",
      .label = "Listen on unassigned addresses"),
    A("tpdu-size", INT, 128, LIMIT_TPDU_DEFAULT, "65531", "octets", NEXT, 0,
      "Largest TPDU size to propose and accept", .usual = {128, LIMIT_TPDU_DEFAULT}),
    A("t-selector", SELECTOR, 0, 32, NULL, "octets", LIVE, CONF_CALLERS,
      "Called transport selector that clients must use; if unset, any selector is accepted",
      .page = "Selectors", .label = "T-selector", .example = "X400"),
    A("s-selector", SELECTOR, 0, 16, NULL, "octets", LIVE, CONF_CALLERS,
      "Called session selector; clients that send a different one are rejected; if unset, any "
      "selector is accepted",
      .label = "S-selector"),
    A("p-selector", SELECTOR, 0, 16, NULL, "octets", LIVE, CONF_CALLERS,
      "Called presentation selector; clients that send a different one are rejected; if unset, any "
      "selector is accepted",
      .label = "P-selector"),
    CHOICE("tls", ENUM, stack_tls_values, "\"off\"", NEXT, CONF_CALLERS,
           "TLS for inbound connections; optional = accept both TLS and unencrypted connections on "
           "the same port",
           .page = "Security", .label = "TLS"),
    A("allow-tls12", BOOL, 0, 0, "true", "", LIVE, 0,
      "Allow TLS 1.2 for peers that do not support TLS 1.3", .label = "Allow TLS 1.2"),
    A("certificate", PATH, 1, 4000, NULL, "", NEXT, CONF_PARTNERS,
      "File containing this MTA's certificate chain, in PEM, DER, PKCS #7 or PKCS #12 format",
      .example = "/etc/x400d/tls/mta.pem"),
    A("private-key", PATH, 1, 4000, NULL, "", NEXT, 0,
      "Private key file; if unset, the key is read from the certificate file"),
    A("client-certificate", PATH, 1, 4000, NULL, "", NEXT, 0,
      "Separate certificate file for outbound TLS connections; defaults to the main certificate"),
    A("client-private-key", PATH, 1, 4000, NULL, "", NEXT, 0,
      "Private key file for the client certificate; if unset, the key is read from the client "
      "certificate file"),
    A("passphrase-file", PATH, 1, 4000, NULL, "", NEXT, 0,
      "File whose first line is the passphrase for the private keys; required only for encrypted "
      "keys"),
    A("trust-anchors", PATH, 1, 4000, NULL, "", LIVE, 0,
      "File containing the CA certificates used to verify remote MTAs",
      .example = "/etc/x400d/tls/ca.pem"),
    A("revocation-lists", PATH, 1, 4000, NULL, "", LIVE, 0,
      "File containing a current CRL for each CA; if unset, revocation is not checked"),
    NOTE,
};

static const struct conf_attribute connector_attributes[] = {
    A("display-name", TEXT, 0, 256, NULL, "", LIVE, 0, "Display name"),
    A("enabled", BOOL, 0, 0, "true", "", LIVE, 0,
      "Enable the connector; false = outbound messages take a backup route or remain queued, and "
      "inbound associations are rejected"),
    REFERENCE("stack", STACK, LIVE, CONF_REQUIRED | CONF_PARTNERS,
              "Transport stack for associations with the remote MTA"),
    A("remote-mta-name", IA5, 1, LIMIT_MTA_NAME, NULL, "", NEXT, CONF_REQUIRED,
      "Name that the remote MTA must send in its bind; case is ignored", .example = "PARIS"),
    A("remote-mta-password", IA5, 0, PASSWORD_MAX, NULL, "", NEXT, CONF_SECRET,
      "Password that the remote MTA must send in its bind; if unset, it must not send a password"),
    A("new-remote-mta-password", IA5, 1, PASSWORD_MAX, NULL, "", NEXT, CONF_SECRET,
      "New password of the remote MTA during a rotation; both passwords are accepted until the "
      "date in old-password-until"),
    A("old-password-until", TIME, 0, 0, NULL, "", NEXT, 0,
      "Last day on which the old remote-mta-password is accepted, or the exact time at which it "
      "expires",
      .example = "2031-01-31"),
    CHOICE("schedule", SCHEDULE, schedule_values, "\"always\"", LIVE, 0,
           "When to open associations: always, never (inbound associations are also rejected), "
           "remote-initiated (only the remote MTA connects), or at specified times of the week",
           .page = "Schedule", .example = "mon-fri 08:00-18:00"),
    CHOICE("collect", SCHEDULE, collect_values, "\"never\"", LIVE, 0,
           "When to poll the remote MTA for mail, even if no outbound mail is queued: always, "
           "never, or at specified times of the week; requires two-way-alternate",
           .group = "Polling for mail", .example = "daily 06:00-22:00"),
    A("collect-interval", INT, 1, SECONDS_MAX, "900", "s", LIVE, 0,
      "Time from the end of one poll to the start of the next"),
    A("remote-hosts", HOSTS, 0, 64, "[]", "", LIVE, 0,
      "Host names, IP addresses and network prefixes of the remote MTA; outbound connections try "
      "the hosts in order, and inbound connections may come from any entry",
      .page = "Stack", .example = "mta.example.net"),
    A("remote-port", INT, 1, 65535, "102", "", NEXT, 0, "TCP port to connect to"),
    A("local-address", ADDRESS, 0, 0, NULL, "", NEXT, CONF_PARTNERS,
      "Source address of outbound connections; if unset, the stack's connect-from setting applies. "
      "In an active/active cluster with several virtual addresses, new connectors are created with "
      "this set to one of them",
      .example = "192.0.2.10"),
    A("outgoing-t-selector", SELECTOR, 0, 32, NULL, "octets", NEXT, 0,
      "Called transport selector of the remote MTA", .group = "Outbound associations",
      .label = "Outgoing T-selector", .example = "X400"),
    A("outgoing-s-selector", SELECTOR, 0, 16, NULL, "octets", NEXT, 0,
      "Called session selector of the remote MTA; allowed only if conformance is 1988-normal",
      .label = "Outgoing S-selector"),
    A("outgoing-p-selector", SELECTOR, 0, 16, NULL, "octets", NEXT, 0,
      "Called presentation selector of the remote MTA; allowed only if conformance is 1988-normal",
      .label = "Outgoing P-selector"),
    A("incoming-t-selector", SELECTOR, 0, 32, NULL, "octets", NEXT, 0,
      "Calling transport selector of the remote MTA; defaults to outgoing-t-selector",
      .group = "Inbound associations", .label = "Incoming T-selector"),
    A("incoming-s-selector", SELECTOR, 0, 16, NULL, "octets", NEXT, 0,
      "Calling session selector of the remote MTA; defaults to outgoing-s-selector",
      .label = "Incoming S-selector"),
    A("incoming-p-selector", SELECTOR, 0, 16, NULL, "octets", NEXT, 0,
      "Calling presentation selector of the remote MTA; defaults to outgoing-p-selector",
      .label = "Incoming P-selector"),
    CHOICE("identify-by", FLAGS, evidence_values, "[\"address\",\"mta-name\",\"password\"]", NEXT,
           0, "Criteria that an inbound association must meet to match this connector"),
    CHOICE("tls", ENUM, connector_tls_values, "\"off\"", LIVE, CONF_PARTNERS,
           "TLS policy; off = outbound connections are unencrypted; outgoing = outbound "
           "connections require TLS; required = both directions require TLS",
           .page = "Security", .label = "TLS"),
    A("trust-anchors", PATH, 1, 4000, NULL, "", LIVE, 0,
      "File containing the CA certificates used to verify the remote MTA; defaults to the stack's "
      "trust-anchors"),
    A("remote-certificate-name", IA5, 1, 253, NULL, "", LIVE, 0,
      "Name that the remote MTA's certificate must match; defaults to remote-mta-name",
      .example = "mta.example.net"),
    A("remote-certificates", PATH, 1, 4000, NULL, "", LIVE, 0,
      "File containing the only certificates accepted from the remote MTA, regardless of issuer; "
      "if unset, certificates are verified against the trust anchors",
      .label = "Pinned certificates"),
    CHOICE("authentication", ENUM, authentication_values, "\"simple\"", LIVE, CONF_PARTNERS,
           "Bind authentication method; simple = passwords; strong = both MTAs must sign their "
           "binds with their private keys, and passwords are not used",
           .group = "Bind"),
    A("send-certificate", BOOL, 0, 0, "true", "", NEXT, 0,
      "Include the local certificate chain in strong binds; false = the remote MTA must already "
      "have the certificate"),
    A("clock-tolerance", INT, 1, 3600, "300", "s", NEXT, 0,
      "Maximum difference between the local clock and the timestamp in a strong bind from the "
      "remote MTA"),
    A("local-mta-name", IA5, 1, MTA_NAME_MAX, NULL, "", NEXT, CONF_PARTNERS,
      "Name to send to the remote MTA; defaults to the server's mta-name", .page = "Override"),
    A("local-mta-password", IA5, 0, PASSWORD_MAX, NULL, "", NEXT, CONF_SECRET | CONF_PARTNERS,
      "Password to send to the remote MTA; defaults to the server's mta-password"),
    TRANSFER_ATTRIBUTES(CONF_INHERIT, NULL),
    A("max-associations", INT, 1, 1000, "9", "associations", LIVE, 0,
      "Maximum number of simultaneous associations in each direction",
      .group = "Simultaneous associations"),
    A("urgent-associations", INT, 0, 100, "1", "associations", LIVE, 0,
      "Additional associations, beyond max-associations, for urgent messages and reports"),
    A("keep-order", BOOL, 0, 0, "false", "", LIVE, 0,
      "Send messages of the same priority one at a time and in order, even after a failed "
      "transfer; the default is true for connectors to A=ICAO or with AFTN routes. Drop folders "
      "keep their order without this setting"),
    ADDRESS_SPACES,
    A("aftn-routes", SPACES, 0, 10000, "[]", "", LIVE, 0,
      "AFTN address prefixes (one to eight letters) that are routed to this connector, each with "
      "its cost",
      .group = "Air navigation", .label = "AFTN routes", .example = "IUTB"),
    A("aftn-centre", IA5, 1, 32, NULL, "", LIVE, 0,
      "Name of this connector's remote centre in imported AFTN routing tables",
      .label = "AFTN centre", .example = "BAAA"),
    CHOICE(
        "body-parts", FLAGS, body_part_values,
        "[\"ia5-text\", \"teletex\", \"general-text\", \"file-transfer\", \"bilaterally-defined\"]",
        NEXT, 0,
        "Body part types that the remote MTA accepts; other types are converted to these. If "
        "conformance is 1984 or downgrade-content is always, the default is ia5-text, teletex and "
        "bilaterally-defined",
        .page = "Content"),
    CHOICE("character-sets", FLAGS, character_set_values,
           "[\"iso-8859-1\", \"iso-8859-2\", \"iso-8859-3\", \"iso-8859-4\", \"iso-8859-5\", "
           "\"iso-8859-6\", \"iso-8859-7\", \"iso-8859-8\", \"iso-8859-9\", \"iso-8859-10\", "
           "\"iso-8859-15\", \"utf-8\", \"other\"]",
           NEXT, 0,
           "Character sets that the remote MTA accepts in general text, in addition to ASCII"),
    CHOICE("downgrade-content", ENUM, downgrade_values, "\"auto\"", NEXT, 0,
           "Downgrade content type 22 (P22) to type 2 (P2); auto = only on associations that use "
           "1984 P1"),
    DROP_LABELS("in the 1984 protocols (P1 and P2), or if extensions is set to critical"),
    CONNECTOR_RESTRICTIONS,
    CHOICE("conformance", ENUM, conformance_values, "\"1988-normal\"", NEXT, CONF_PARTNERS,
           "Protocol for outbound associations; inbound associations use the protocol that the "
           "remote MTA selects",
           .page = "Advanced"),
    A("two-way-alternate", BOOL, 0, 0, "false", "", NEXT, CONF_PARTNERS,
      "Allow both MTAs to send over the same association; false = only the initiator sends",
      .label = "Two-way alternate"),
    A("resume-transfers", BOOL, 0, 0, "true", "", LIVE, 0,
      "Resume interrupted transfers from the last checkpoint, in both directions; false = "
      "transfers restart from the beginning, and every connection requires a bind"),
    CONNECTOR_SIZE_LIMIT,
    SILENCE_ALARM,
    COLLECT_ALARM,
    A("remote-gdi", GDI, 0, 0, NULL, "", LIVE, 0,
      "Global domain identifier of the remote MTA. If unset, x400d learns it from the trace of "
      "inbound messages",
      .label = "Remote domain"),
    CHOICE("internal-trace", ENUM, trace_values, "\"auto\"", NEXT, 0,
           "Whether to send the internal trace, which lists the MTAs that a message has passed "
           "through. The value auto sends the full list only to an MTA that appears to be in your "
           "own domain"),
    CHOICE("extensions", ENUM, extension_values, "\"auto\"", NEXT, 0,
           "Which envelope extensions to send: all, or only critical ones. The value explicit "
           "sends all in the nonstandard encoding of PP 6.0, an MTA from 1991. The value auto "
           "sends all, in the encoding that the partner uses itself"),
    A("strip-bilateral", BOOL, 0, 0, "false", "", NEXT, 0, "Omit per-domain bilateral information",
      .label = "Strip bilateral information"),
    A("own-domain-beyond", BOOL, 0, 0, "false", "", LIVE, 0,
      "Enable this if other sites of your own domain are reached through the remote MTA's domain. "
      "Messages that have passed through those sites are then not treated as looping"),
    NOTE,
};

#include "conf/schema/schema_recipients.inc"

#include "conf/schema/schema_accounts.inc"
#include "conf/schema/schema_aftn.inc"
#include "conf/schema/schema_gateway.inc"
#include "conf/schema/schema_rules.inc"
#include "conf/schema/schema_swim.inc"

#include "conf/schema/schema_node.inc"

#define NAME(id, name) static const char name_##id[] = name;
CONF_CLASSES(NAME)
NAME(CONF_NODE, "node")

#define CLASS(i, s, list, text)                                                                    \
    [i] = {.id = (i),                                                                              \
           .name = name_##i,                                                                       \
           .shape = (s),                                                                           \
           .doc = (text),                                                                          \
           .attributes = (list),                                                                   \
           .count = sizeof(list) / sizeof((list)[0])}

static const struct conf_class classes[] = {
    CLASS(CONF_ORGANIZATION, "/o=*", organization_attributes, "The organization"),
    CLASS(CONF_SITE, "/o=*/ou=*", site_attributes,
          "A site: servers that share connectors, recipients and defaults"),
    CLASS(CONF_MTA_DEFAULTS, "/o=*/ou=*/cn=Configuration/cn=*", defaults_attributes,
          "Defaults for the connectors of the site"),
    CLASS(CONF_SERVER, "/o=*/ou=*/cn=Configuration/cn=Servers/cn=*", server_attributes, "An MTA"),
    CLASS(CONF_STACK, "/o=*/ou=*/cn=Configuration/cn=Servers/cn=*/cn=*", stack_attributes,
          "A TCP/IP transport stack: the address and selectors of a server (RFC 1006)"),
    CLASS(CONF_CONNECTOR, "/o=*/ou=*/cn=Configuration/cn=Connections/cn=*", connector_attributes,
          "An X.400 connector: the connection to another MTA, with its routes"),
    CLASS(CONF_MAILBOX, "/o=*/ou=*/cn=Recipients/cn=*", mailbox_attributes,
          "A local recipient with a mailbox in the store"),
    CLASS(CONF_LIST, "/o=*/ou=*/cn=Distribution Lists/cn=*", list_attributes,
          "A distribution list: an address that expands to its members"),
    CLASS(CONF_CONTACT, "/o=*/ou=*/cn=Contacts/cn=*", contact_attributes,
          "A named external X.400 or Internet address"),
    CLASS(CONF_ACCOUNT, "/o=*/cn=Administrators/cn=*", account_attributes,
          "An account for signing in to the web console"),
    CLASS(CONF_GATEWAY, GATEWAY_SHAPE, gateway_attributes,
          "A gateway to Internet mail: how x400gw maps addresses and messages (RFC 2156)"),
    CLASS(CONF_ALIAS, GATEWAY_SHAPE "/cn=Aliases/cn=*", alias_attributes,
          "Maps one Internet address to an O/R address; takes precedence over domain mappings"),
    CLASS(CONF_MAPPING, GATEWAY_SHAPE "/cn=Mappings/cn=*", mapping_attributes,
          "Maps an Internet domain to an O/R address prefix"),
    CLASS(CONF_AFTN_GATEWAY, AFTN_GATEWAY_SHAPE, aftn_gateway_attributes,
          "A gateway to the AFTN: how x400aftn converts messages (ICAO Doc 9880)"),
    CLASS(CONF_AFTN_TABLES, "/o=*/ou=*/cn=Configuration/cn=AFTN Tables/cn=*",
          aftn_tables_attributes,
          "An edition of the tables that map AFTN addresses to O/R addresses"),
    CLASS(CONF_AFTN_USER, "/o=*/ou=*/cn=Configuration/cn=AFTN Users/cn=*", aftn_user_attributes,
          "Maps one AFTN address to an O/R address; takes precedence over the AFTN tables"),
    CLASS(CONF_SWIM_GATEWAY, "/o=*/ou=*/cn=Configuration/cn=SWIM Gateways/cn=*",
          swim_gateway_attributes,
          "A gateway to SWIM: how x400swim converts AMQP messages (ICAO EUR Doc 047)"),
    CLASS(CONF_RULE, "/o=*/ou=*/cn=Configuration/cn=Rules/cn=*", rule_attributes,
          "A mail rule: rejects, holds, redirects or copies the mail that matches a condition"),
    CLASS(CONF_NODE, "", node_attributes, "The node configuration file"),
    CONF_CONNECTOR_CLASSES(CONNECTOR_CLASS)};

const struct conf_class *conf_class(enum conf_class_id id)
{
    return &classes[id];
}

const struct conf_class *conf_next_class(const struct conf_class *after)
{
    const struct conf_class *next = after ? after + 1 : classes;

    if (next == &classes[CONF_NODE])
        next++;
    return next < classes + sizeof(classes) / sizeof(classes[0]) ? next : NULL;
}
