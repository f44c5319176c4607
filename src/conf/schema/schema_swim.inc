/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the table in schema.c that describes gateways to SWIM. Their targets and sources are
 * validated in conf/directory/check/check_aviation.c. */

/* The order is that of enum mtcu_swim_level. */
static const char *const service_level_values[] = {"content-based", "basic", "extended",
                                                   "recipients-based", NULL};

/* The order is that of enum conf_swim_kind. */
static const char *const default_kind_values[] = {"unspecified", "queue", NULL};

static const struct conf_attribute swim_gateway_attributes[] = {
    A("targets", TEXTS, 0, 1000, "[]", "", LIVE, 0,
      "Queues or topics on the broker to which the gateway sends. Each row has a recipient's AFTN "
      "address prefix (* matches all) and an AMQP address; the longest matching prefix applies",
      .example = "LFPYZ;/queues/fpl"),
    A("sources", TEXTS, 0, 32, "[]", "", LIVE, 0,
      "AMQP addresses from which messages to the AMHS are received", .example = "/queues/to-amhs"),
    A("topics", TEXTS, 0, 64, "[]", "", LIVE, 0,
      "AMQP addresses among the targets and sources that are topics", .example = "met.reports"),
    CHOICE(
        "default-kind", ENUM, default_kind_values, "\"queue\"", LIVE, 0,
        "How to treat AMQP addresses that the topics attribute does not list. With queue, they "
        "are treated as queues, unless they begin with topic:// or dsub://. With "
        "unspecified, the broker may treat them as topics, which can lose messages"),
    A("subscription-name", IA5, 1, 64, NULL, "", LIVE, 0,
      "Name prefix for the gateway's durable topic subscriptions; must be unique on the broker. "
      "If you change it, unread messages stay behind in the old subscriptions",
      .example = "x400swim-IUTASWIM"),
    A("default-originator", IA5, 8, 8, NULL, "", LIVE, CONF_REQUIRED,
      "AFTN address used as the originator of a message from SWIM whose own originator is missing "
      "or cannot be mapped",
      .example = "IUTASWIM"),
    A("control-position", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "O/R address of the mailbox that receives the gateway's notices",
      .example = "CN=SWIM control; O=Centre; P=IUTLAND; A=ICAO; C=XX"),
    REFERENCE("connector", CONNECTOR, LIVE, 0,
              "Connector to x400swim; if omitted, it is set to the connector named after the "
              "gateway"),
    CHOICE("service-level", ENUM, service_level_values, "\"content-based\"", LIVE, 0,
           "Whether messages from SWIM use the basic or the extended ATS service. The basic "
           "service rejects files. The value content-based selects the extended service only for "
           "files, and recipients-based selects it if all recipients support it",
           .group = "Conversion"),
    A("extended-recipients", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "AFTN addresses or prefixes that support the extended ATS service (* matches any letter); "
      "used if service-level is recipients-based",
      .example = "AAAAMH"),
    A("max-size", INT, 1, 64 * 1024, "4096", "KiB", LIVE, 0,
      "Maximum size of the text or file of a message, in both directions"),
    A("max-recipients", INT, 1, 32767, "512", "recipients", LIVE, 0,
      "Maximum number of recipients of a message, in both directions"),
    DROP_LABELS("in SWIM"),
    NOTE,
};
