/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the table in schema.c that describes gateways to the AFTN and the tables of
 * addresses. Their rows are checked later, when conf/directory/index/aftn.c makes the tables. */

#define AFTN_GATEWAY_SHAPE "/o=*/ou=*/cn=Configuration/cn=AFTN Gateways/cn=*"

enum { AFTN_ROWS_MAX = 200000 };

static const char *const send_back_values[] = {"own-stations", "all", "none", NULL};

static const struct conf_attribute aftn_gateway_attributes[] = {
    A("aftn-address", IA5, 8, 8, NULL, "", LIVE, CONF_REQUIRED | CONF_PARTNERS,
      "Eight letters of the gateway itself, from which its service messages come",
      .label = "AFTN address", .example = "IUTAYFYG"),
    A("control-position", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "O/R address of the mailbox that gets each case that needs a person",
      .example = "CN=AFTN control; O=Centre; P=IUTLAND; A=ICAO; C=XX"),
    REFERENCE("connector", CONNECTOR, LIVE, 0,
              "Connector that leads to x400aftn; if none is given, the one that is named after the "
              "gateway is entered"),
    CHOICE("send-back", ENUM, send_back_values, "\"own-stations\"", LIVE, 0,
           "Addressees for whom a message may leave by the circuit on which it came, if that is "
           "the main route of their letters; own stations are those in our domain"),
    A("extended-recipients", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "AFTN addresses, or their beginnings, that have the extended ATS service; * is any letter; a "
      "message gets the extended heading if all its recipients do",
      .group = "Conversion", .example = "AAAAMH"),
    A("convert-latin1", BOOL, 0, 0, "true", "", LIVE, 0,
      "Send text in ISO 8859-1 to the AFTN without its accents; false = refuse it",
      .label = "Convert Latin-1"),
    DROP_LABELS("in the AFTN"),
    A("cut-optional-data", BOOL, 0, 0, "true", "", LIVE, 0,
      "Cut optional data that is too long for the AFTN; false = refuse the message",
      .label = "Cut optional data"),
    A("split-long-texts", BOOL, 0, 0, "true", "", LIVE, 0,
      "Send a text that is too long for the channel in parts; false = refuse it"),
    NOTE,
};

static const struct conf_attribute aftn_tables_attributes[] = {
    A("from", TIME, 0, 0, NULL, "", LIVE, 0,
      "Time from which this edition holds, until that of the next; absent = from the beginning",
      .example = "2030-01-17"),
    A("domains", TEXTS, 0, AFTN_ROWS_MAX, "[]", "", LIVE, 0,
      "Register of domains: the beginning of an AFTN address, C, A, P, and XF or CAAS",
      .page = "Domains", .example = "AA;XX;ICAO;AMHSLAND-1;CAAS"),
    A("locations", TEXTS, 0, AFTN_ROWS_MAX, "[]", "", LIVE, 0,
      "CAAS tables: C, A, P, O, and a location, in which * is any letter", .page = "Locations",
      .example = "XX;ICAO;AMHSLAND-1;AA-REGION;AA**"),
    A("users", TEXTS, 0, AFTN_ROWS_MAX, "[]", "", LIVE, 0,
      "Addresses that follow no scheme: eight letters and an O/R address", .page = "Users",
      .example = "AAAATWRX;S=Duty; O=Tower; P=AMHSLAND-1; A=ICAO; C=XX"),
    A("routes", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Routing table: one to eight letters, the aftn-centre of the main connector, and perhaps "
      "that of the alternate",
      .page = "Routes", .example = "BA;BAAA;CAAA"),
    NOTE,
};

static const struct conf_attribute aftn_user_attributes[] = {
    A("or-address", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "O/R address for which the eight letters of the name stand", .label = "O/R address",
      .example = "S=Duty; O=Tower; P=AMHSLAND-1; A=ICAO; C=XX"),
    NOTE,
};
