/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the table in schema.c that describes gateways to Internet mail, with their aliases
 * and mappings. The addresses in them are checked later, when conf/directory/index/gateway.c makes
 * the address map. */

#define GATEWAY_SHAPE "/o=*/ou=*/cn=Configuration/cn=Gateways/cn=*"

static const char *const direction_values[] = {"both", "to-x400", "to-internet", NULL};
static const char *const dda_values[] = {"RFC-822", "SMTP", NULL};
static const char *const attachment_values[] = {"ftbp", "bp14", "mime", NULL};
static const char *const body_mapping_values[] = {"plain", "strict", NULL};
static const char *const relayed_values[] = {"report", "message", NULL};
static const char *const header_values[] = {"short", "all", NULL};
static const char *const fallback_values[] = {
    "windows-1252", "windows-1250", "windows-1251", "iso-8859-1", "iso-8859-2", "iso-8859-5",
    "iso-8859-7",   "iso-8859-9",   "iso-8859-15",  "koi8-r",     NULL};

static const struct conf_attribute gateway_attributes[] = {
    A("domain", TEXT, 1, 253, NULL, "", LIVE, CONF_REQUIRED | CONF_PARTNERS,
      "The gateway's Internet domain; Internet users can reach any O/R address by writing it "
      "before the @", .example = "x400.example.com"),
    A("or-address", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED | CONF_PARTNERS,
      "O/R address prefix (C, A, P, O and OUs) under which every Internet address can be "
      "reached; a connector must route it to x400gw",
      .label = "O/R address", .example = "O=MailGate; P=ACME; A= ; C=GB"),
    REFERENCE("connector", CONNECTOR, LIVE, 0,
              "Connector to x400gw; if omitted, it is set to the connector whose address space "
              "contains or-address"),
    A("postmaster", TEXT, 1, 1024, NULL, "", LIVE, 0,
      "O/R address that receives postmaster mail for the gateway's domain and all mapped "
      "domains; if unset, postmaster is mapped like any other name",
      .example = "G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB"),
    CHOICE("dda-type", ENUM, dda_values, "\"RFC-822\"", LIVE, 0,
           "Domain-defined attribute type used to encode Internet addresses; use SMTP for "
           "Exchange; both types are accepted on input",
           .page = "Addresses", .label = "DDA type"),
    A("short-addresses", BOOL, 0, 0, "true", "", LIVE, 0,
      "Replace local parts longer than 64 bytes, which many mail servers reject, with a short "
      "form stored by the gateway"),
    A("local-domains", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Your own Internet domains (including subdomains), to which any X.400 originator may send. "
      "Include domains that have both X.400 and Internet mailboxes",
      .page = "Relaying", .example = "example.com"),
    A("relay-from", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Address spaces of the originators that may send to external Internet domains. If empty, "
      "only originators in the gateway's own PRMD may do so. A gateway without a PRMD allows only "
      "its own organization (O)",
      .example = "C=GB; A= ; P=ACME"),
    A("trusted-gateways", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Address spaces of other Internet gateways to trust. When mail that entered X.400 through "
      "them returns to the Internet here, it keeps its From address, unverified. Reports on their "
      "mail are also relayed to the Internet",
      .example = "C=GB; A= ; P=ACME; O=Gate2"),
    A("allow-from", TEXTS, 0, 10000, "[]", "", LIVE, 0,
      "Internet addresses and domains (including subdomains) that may send to X.400; if empty, all "
      "senders are allowed. Bounces of mail that left through this gateway are accepted even if "
      "their sender is not listed",
      .example = "partner.example.net"),
    CHOICE("body-mapping", ENUM, body_mapping_values, "\"plain\"", LIVE, 0,
           "How MIME structure is converted; plain = a flat sequence of text and files that "
           "X.400 users can read; strict = lossless nested structure as in RFC 2157",
           .page = "To X.400"),
    CHOICE("attachments", ENUM, attachment_values, "\"ftbp\"", LIVE, 0,
           "Body part type for attachments: file transfer, bilaterally defined (no file names; "
           "for 1984 systems), or MIME"),
    A("utf8-text", BOOL, 0, 0, "false", "", LIVE, 0,
      "Use UTF-8 general text for text that does not fit any ISO 8859 character set; false = "
      "substitute the missing characters and attach the original as a file",
      .label = "UTF-8 text"),
    CHOICE("fallback-charset", ENUM, fallback_values, "\"windows-1252\"", LIVE, 0,
           "Character set assumed, in both directions, for unlabelled text that is not UTF-8"),
    A("keep-signed", BOOL, 0, 0, "false", "", LIVE, 0,
      "Encapsulate signed mail unchanged in a text body part (RFC 1496); false = convert its "
      "parts, and attach the signature and the original message as files"),
    A("extra-fields", BOOL, 0, 0, "true", "", LIVE, 0,
      "Use a heading extension to carry header fields that have no X.400 equivalent; some MTAs "
      "reject this extension",
      .group = "Heading and envelope"),
    A("authentication-host", IA5, 1, 253, NULL, "", LIVE, 0,
      "Mail server whose Authentication-Results headers are preserved with the extra fields",
      .example = "mx.example.com"),
    A("full-trace", BOOL, 0, 0, "false", "", LIVE, 0,
      "Convert each Received header to a trace element; false = add a single element for the "
      "gateway"),
    CHOICE("relayed-as", ENUM, relayed_values, "\"report\"", LIVE, 0,
           "Whether a DSN with the action relayed (passed to a system that does not confirm "
           "delivery) becomes an X.400 delivery report, which a bounce may still follow, or an "
           "ordinary message. Programs such as x400drop need report, because they treat an "
           "ordinary message as inbound mail"),
    CHOICE("x400-headers", ENUM, header_values, "\"short\"", LIVE, 0,
           "X.400 envelope information to add as header fields: only the identifier and trace, "
           "or all fields defined in RFC 2156",
           .page = "To the Internet", .label = "X.400 headers"),
    A("heading-comments", BOOL, 0, 0, "false", "", LIVE, 0,
      "Add telephone numbers and reply requests as comments after addresses"),
    DROP_LABELS("in Internet mail"),
    NOTE,
};

static const struct conf_attribute alias_attributes[] = {
    A("internet-address", TEXT, 3, 320, NULL, "", LIVE, CONF_REQUIRED,
      "Internet address; case is ignored", .example = "ann@example.com"),
    A("or-address", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED, "X.400 address",
      .label = "O/R address", .example = "G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB"),
    CHOICE("direction", ENUM, direction_values, "\"both\"", LIVE, 0,
           "Direction in which the alias applies; use to-x400 for a user's additional Internet "
           "addresses"),
    NOTE,
    SOURCE,
};

static const struct conf_attribute mapping_attributes[] = {
    A("domain", TEXT, 1, 253, NULL, "", LIVE, CONF_REQUIRED,
      "Internet domain to map. Subdomains extend the O/R address: if acme.example maps to O=Acme, "
      "sales.acme.example adds OU1=sales",
      .example = "acme.example.com"),
    A("or-prefix", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "O/R address prefix (C, A, P, O and OUs, down to any level); O=@ means that the addresses "
      "have no O attribute",
      .label = "O/R prefix", .example = "P=ACME; A= ; C=GB"),
    CHOICE("direction", ENUM, direction_values, "\"both\"", LIVE, 0,
           "Direction in which the mapping applies; use to-x400 for additional domains with the "
           "same prefix"),
    A("preferred-gateway", BOOL, 0, 0, "false", "", LIVE, 0,
      "Use this mapping only in message headings, so that replies go through another gateway. If "
      "direction is to-x400, set or-prefix to the other gateway's O/R address. If direction is "
      "to-internet, set domain to the other gateway's Internet domain"),
    NOTE,
};
