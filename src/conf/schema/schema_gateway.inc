/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the table in schema.c that describes gateways to Internet mail, with their aliases
 * and mappings. The addresses in them are checked later, when conf/directory/index/gateway.c makes the
 * address map. */

#define GATEWAY_SHAPE "/o=*/ou=*/cn=Configuration/cn=Gateways/cn=*"

static const char *const direction_values[] = {"both", "to-x400", "to-internet", NULL};
static const char *const dda_values[] = {"RFC-822", "SMTP", NULL};
static const char *const attachment_values[] = {"ftbp", "bp14", "mime", NULL};
static const char *const body_mapping_values[] = {"plain", "strict", NULL};
static const char *const relayed_values[] = {"report", "message", NULL};
static const char *const header_values[] = {"short", "all", NULL};
static const char *const fallback_values[] = {
    "windows-1252", "windows-1250", "windows-1251", "iso-8859-1",  "iso-8859-2",
    "iso-8859-5",   "iso-8859-7",   "iso-8859-9",   "iso-8859-15", "koi8-r",     NULL};

static const struct conf_attribute gateway_attributes[] = {
    A("domain", TEXT, 1, 253, NULL, "", LIVE, CONF_REQUIRED | CONF_PARTNERS,
      "Internet domain at which every O/R address can be reached", .example = "x400.example.com"),
    A("or-address", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED | CONF_PARTNERS,
      "C, A, P, O and OUs under which every Internet address can be reached; a connector must "
      "route them to x400gw",
      .label = "O/R address", .example = "O=MailGate; P=ACME; A= ; C=GB"),
    REFERENCE("connector", CONNECTOR, LIVE, 0,
              "Connector that leads to x400gw; if none is given, the one whose address space has "
              "or-address is entered"),
    A("postmaster", TEXT, 1, 1024, NULL, "", LIVE, 0,
      "O/R address that gets the mail for postmaster at the gateway's and all mapped domains; "
      "absent = the name is mapped like any other",
      .example = "G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB"),
    CHOICE("dda-type", ENUM, dda_values, "\"RFC-822\"", LIVE, 0,
           "Type of the domain-defined attribute in which Internet addresses are written; SMTP is "
           "for Exchange; both are read",
           .page = "Addresses", .label = "DDA type"),
    A("short-addresses", BOOL, 0, 0, "true", "", LIVE, 0,
      "Replace a local part of more than 64 octets, which many mail servers refuse, by a short one "
      "that the gateway keeps"),
    A("local-domains", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Our Internet domains, with their subdomains: every X.400 originator may send there; name a "
      "mapped domain here if it has users on the Internet side",
      .page = "Relaying", .example = "example.com"),
    A("relay-from", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Address spaces of the originators who may send to the rest of the Internet; none = C, A "
      "and P of or-address, or C, A and O if it has no P",
      .example = "C=GB; A= ; P=ACME"),
    A("trusted-gateways", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Address spaces of other gateways: their messages may have any Internet address as From, "
      "and reports go to their Internet senders; none = only for mail that came in here",
      .example = "C=GB; A= ; P=ACME; O=Gate2"),
    A("allow-from", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Internet addresses, and domains with their subdomains, that may send to X.400; none = all; "
      "the null sender may answer mail that left here",
      .example = "partner.example.net"),
    CHOICE("body-mapping", ENUM, body_mapping_values, "\"plain\"", LIVE, 0,
           "plain = text and files in a row, as X.400 users can read them; strict = nested as in "
           "RFC 2157, without loss",
           .page = "To X.400"),
    CHOICE("attachments", ENUM, attachment_values, "\"ftbp\"", LIVE, 0,
           "Body part for files: file transfer, bilaterally defined (without names, for systems of "
           "1984), or MIME"),
    A("utf8-text", BOOL, 0, 0, "false", "", LIVE, 0,
      "Send text that no part of ISO 8859 holds as general text in UTF-8; false = with "
      "substitutes, and as a file",
      .label = "UTF-8 text"),
    CHOICE("fallback-charset", ENUM, fallback_values, "\"windows-1252\"", LIVE, 0,
           "Character set of text, in either direction, that names none and is not UTF-8"),
    A("keep-signed", BOOL, 0, 0, "false", "", LIVE, 0,
      "Pass signed mail unchanged inside a text (RFC 1496); false = its parts, and the signature "
      "and the unchanged mail as files"),
    A("extra-fields", BOOL, 0, 0, "true", "", LIVE, 0,
      "Carry header fields that X.400 lacks in a heading extension, which some MTAs refuse",
      .group = "Heading and envelope"),
    A("authentication-host", IA5, 1, 253, NULL, "", LIVE, 0,
      "Mail server whose Authentication-Results are carried among the extra fields",
      .example = "mx.example.com"),
    A("full-trace", BOOL, 0, 0, "false", "", LIVE, 0,
      "Make a trace element of every Received field; false = one for the gateway"),
    CHOICE("relayed-as", ENUM, relayed_values, "\"report\"", LIVE, 0,
           "What becomes of a notice that mail went on to a system that reports no delivery"),
    CHOICE("x400-headers", ENUM, header_values, "\"short\"", LIVE, 0,
           "Header fields about the X.400 envelope: identifier and trace, or all of RFC 2156",
           .page = "To the Internet", .label = "X.400 headers"),
    A("heading-comments", BOOL, 0, 0, "false", "", LIVE, 0,
      "Write telephone numbers and requests for a reply as comments behind addresses"),
    DROP_LABELS("in Internet mail"),
    NOTE,
};

static const struct conf_attribute alias_attributes[] = {
    A("internet-address", TEXT, 3, 320, NULL, "", LIVE, CONF_REQUIRED,
      "Address on the Internet; case is ignored", .example = "ann@example.com"),
    A("or-address", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED, "Address in X.400",
      .label = "O/R address", .example = "G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB"),
    CHOICE("direction", ENUM, direction_values, "\"both\"", LIVE, 0,
           "Which way addresses are mapped; a second Internet address of somebody is to-x400"),
    NOTE,
    SOURCE,
};

static const struct conf_attribute mapping_attributes[] = {
    A("domain", TEXT, 1, 253, NULL, "", LIVE, CONF_REQUIRED,
      "Internet domain; its subdomains are the levels below the prefix",
      .example = "acme.example.com"),
    A("or-prefix", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "C, A, P, O and OUs down to some level; O=@ says that the addresses have no O",
      .label = "O/R prefix", .example = "P=ACME; A= ; C=GB"),
    CHOICE("direction", ENUM, direction_values, "\"both\"", LIVE, 0,
           "Which way addresses are mapped; a second domain for a prefix is to-x400"),
    A("preferred-gateway", BOOL, 0, 0, "false", "", LIVE, 0,
      "Only name another gateway for replies, in headings: with to-x400 the prefix is the gateway "
      "for the domain, with to-internet the domain is the gateway for the prefix"),
    NOTE,
};
