/* SPDX-License-Identifier: Apache-2.0 */
/* The part of schema.c with the attributes that connectors of all kinds have. */

#define LATE_ATTRIBUTES(f)                                                                         \
    A("late-urgent", INT, 0, AGE_MAX, "5", "min", LIVE, f,                                         \
      "Age at which a queued urgent message, report or probe raises an alert; 0 = never",          \
      .group = "Late after", .label = "Urgent messages"),                                          \
        A("late-normal", INT, 0, AGE_MAX, "30", "min", LIVE, f,                                    \
          "Age at which a queued normal message raises an alert; 0 = never",                       \
          .label = "Normal messages"),                                                             \
        A("late-non-urgent", INT, 0, AGE_MAX, "240", "min", LIVE, f,                               \
          "Age at which a queued non-urgent message raises an alert; 0 = never",                   \
          .label = "Non-urgent messages")

#define SILENCE_ALARM                                                                              \
    A("silence-alarm", INT, 0, AGE_MAX, "0", "min", LIVE, 0,                                       \
      "Raise an alert if no mail arrives from the partner for this long; 0 = never")

#define COLLECT_ALARM                                                                              \
    A("collect-alarm", INT, 0, AGE_MAX, "1500", "min", LIVE, 0,                                    \
      "How long the partner may take to connect and fetch its mail before an alert is raised; 0 "  \
      "= no alert. Applies only if schedule is set to remote-initiated")

#define ADDRESS_SPACES                                                                             \
    A("address-spaces", SPACES, 0, 10000, "[]", "", LIVE, 0,                                       \
      "O/R addresses that are routed to this connector, each with its cost",                       \
      .page = "Address Space", .example = "C=FR; A= ; P=BISTRO")

/* A limit below this range in KiB was probably meant in megabytes, and one above it in bytes. */
#define USUAL_SIZES .usual = {128, 4 * 1024 * 1024}

#define CONNECTOR_SIZE_LIMIT                                                                       \
    A("message-size-limit", INT, 0, KIB_MAX, "0", "KiB", LIVE, 0,                                  \
      "Maximum content size for outbound messages; 0 = no limit", USUAL_SIZES)

#define CONNECTOR_RESTRICTIONS                                                                     \
    A("accept-from", SENDERS, 0, 10000, "[]", "", LIVE, 0,                                         \
      "Mailboxes, lists (including their members) and address spaces that may send outbound mail " \
      "over this connector; if empty, all senders are allowed",                                    \
      .page = "Delivery Restrictions", .label = "Outbound: only from", .example = "C=GB; P=ACME"), \
        A("reject-from", SENDERS, 0, 10000, "[]", "", LIVE, 0,                                     \
          "Senders that may not send or forward outbound mail over this connector; overrides "     \
          "accept-from",                                                                           \
          .label = "Outbound: never from", .example = "C=GB; P=ACME; O=Sales"),                    \
        A("originators", SENDERS, 0, 10000, "[]", "", LIVE, 0,                                     \
          "Sender addresses that the remote MTA may use in inbound mail. If empty, mail in the "   \
          "name of a local mailbox or list is quarantined unless it was sent from here. Mail "     \
          "with another partner's address is accepted with a warning, but fails every "            \
          "accept-from restriction",                                                               \
          .label = "Inbound: only from", .example = "C=FR; A= ; P=BISTRO")

/* The MTA reads these attributes of every connector, whatever its kind. The class of X.400
 * connectors does not use this macro: it lists them one by one, and has a stack in place of the
 * server. */
#define CONNECTOR_ATTRIBUTES                                                                       \
    A("enabled", BOOL, 0, 0, "true", "", LIVE, 0, "false = outbound messages remain queued"),      \
        REFERENCE("server", SERVER, LIVE, CONF_REQUIRED, "Server on which the connector runs"),    \
        CONNECTOR_SIZE_LIMIT, SILENCE_ALARM, COLLECT_ALARM, LATE_ATTRIBUTES(CONF_INHERIT),         \
        ADDRESS_SPACES, CONNECTOR_RESTRICTIONS, NOTE

/* Makes a class of a row of CONF_CONNECTOR_CLASSES. */
#define ATTRIBUTES(...) ((const struct conf_attribute[]){__VA_ARGS__, CONNECTOR_ATTRIBUTES})
#define CONNECTOR_CLASS(n, container, text, ...)                                                   \
    {.id = CONF_CONNECTOR,                                                                         \
     .name = (n),                                                                                  \
     .shape = "/o=*/ou=*/cn=Configuration/cn=" container "/cn=*",                                  \
     .doc = (text),                                                                                \
     .attributes = ATTRIBUTES(__VA_ARGS__),                                                        \
     .count = sizeof(ATTRIBUTES(__VA_ARGS__)) / sizeof(struct conf_attribute)},
