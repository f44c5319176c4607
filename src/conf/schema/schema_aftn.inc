/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the table in schema.c that describes gateways to the AFTN and the tables of
 * addresses. Their rows are checked later, when conf/directory/index/aftn.c makes the tables. */

#define AFTN_GATEWAY_SHAPE "/o=*/ou=*/cn=Configuration/cn=AFTN Gateways/cn=*"

enum { AFTN_ROWS_MAX = 200000 };

static const char *const send_back_values[] = {"own-stations", "all", "none", NULL};

static const struct conf_attribute aftn_gateway_attributes[] = {
    A("aftn-address", IA5, 8, 8, NULL, "", LIVE, CONF_REQUIRED | CONF_PARTNERS,
      "The gateway's own AFTN address, used as the originator of its service messages",
      .label = "AFTN address", .example = "IUTAYFYG"),
    A("control-position", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "O/R address of the mailbox that receives cases requiring operator action",
      .example = "CN=AFTN control; O=Centre; P=IUTLAND; A=ICAO; C=XX"),
    REFERENCE("connector", CONNECTOR, LIVE, 0,
              "Connector to x400aftn; if omitted, it is set to the connector named after the "
              "gateway"),
    CHOICE("send-back", ENUM, send_back_values, "\"own-stations\"", LIVE, 0,
           "Allow a message to leave by the circuit on which it arrived, if that is the "
           "addressee's main route. With own-stations, the addressee must also be in your own "
           "domain, and be routed by a prefix of at least four letters"),
    A("extended-recipients", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "AFTN addresses or prefixes that support the extended ATS service (* matches any letter); "
      "the extended heading is used if all recipients of a message support it",
      .group = "Conversion", .example = "AAAAMH"),
    A("convert-latin1", BOOL, 0, 0, "true", "", LIVE, 0,
      "Strip accents from ISO 8859-1 text sent to the AFTN; false = reject the message",
      .label = "Convert Latin-1"),
    DROP_LABELS("in the AFTN"),
    A("cut-optional-data", BOOL, 0, 0, "true", "", LIVE, 0,
      "Truncate optional data that is too long for the AFTN; false = reject the message",
      .label = "Truncate optional data"),
    A("split-long-texts", BOOL, 0, 0, "true", "", LIVE, 0,
      "Split text that is too long for the channel into parts; false = reject the message"),
    NOTE,
};

static const struct conf_attribute aftn_tables_attributes[] = {
    A("from", TIME, 0, 0, NULL, "", LIVE, 0,
      "Time at which this edition of the tables replaces the previous one; if unset, it counts as "
      "the earliest edition",
      .example = "2030-01-17"),
    A("domains", TEXTS, 0, AFTN_ROWS_MAX, "[]", "", LIVE, 0,
      "Domain register; each row has an AFTN address prefix, C, A, P, and the addressing scheme "
      "(XF or CAAS)",
      .page = "Domains", .example = "AA;XX;ICAO;AMHSLAND-1;CAAS"),
    A("locations", TEXTS, 0, AFTN_ROWS_MAX, "[]", "", LIVE, 0,
      "CAAS tables; each row has C, A, P, O, and a location indicator (* matches any letter)",
      .page = "Locations", .example = "XX;ICAO;AMHSLAND-1;AA-REGION;AA**"),
    A("users", TEXTS, 0, AFTN_ROWS_MAX, "[]", "", LIVE, 0,
      "Individually mapped addresses; each row has an AFTN address and an O/R address",
      .page = "Users", .example = "AAAATWRX;S=Duty; O=Tower; P=AMHSLAND-1; A=ICAO; C=XX"),
    A("routes", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Routing table. Each row has an AFTN address prefix (one to eight letters), the main "
      "connector, and optionally an alternate connector. Connectors are identified by their "
      "aftn-centre attribute",
      .page = "Routes", .example = "BA;BAAA;CAAA"),
    NOTE,
};

static const struct conf_attribute aftn_user_attributes[] = {
    A("or-address", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "O/R address to which this AFTN address is mapped", .label = "O/R address",
      .example = "S=Duty; O=Tower; P=AMHSLAND-1; A=ICAO; C=XX"),
    NOTE,
};
