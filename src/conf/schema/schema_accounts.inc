/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the table in schema.c that describes the accounts of the console. */

static const struct conf_attribute account_attributes[] = {
    A("display-name", TEXT, 0, 256, NULL, "", LIVE, 0, "Display name"),
    CHOICE("role", ENUM, role_values, "\"viewer\"", LIVE, 0,
           "A viewer has read-only access; an operator can also manage queues, connectors and "
           "events; an administrator can also change the configuration"),
    A("contents", BOOL, 0, 0, "false", "", LIVE, 0,
      "May read mailboxes and the contents of messages"),
    A("password-hash", IA5, 13, 255, NULL, "", LIVE, CONF_SECRET,
      "Password hash in crypt(3) format"),
    A("ldap-dn", TEXT, 1, 1024, NULL, "", LIVE, 0,
      "DN of the LDAP entry used to verify the password, instead of password-hash",
      .label = "LDAP name"),
    A("logins", TEXTS, 0, 16, "[]", "", LIVE, 0,
      "Login names of the LDAP entry, if they differ from the name of the account",
      .label = "Login names"),
    A("totp-secret", IA5, 26, 128, NULL, "", LIVE, CONF_SECRET,
      "Base 32 secret for two-factor authentication with one-time codes (RFC 6238)"),
    A("enabled", BOOL, 0, 0, "true", "", LIVE, 0, "May sign in"),
    A("expires", IA5, 1, 32, NULL, "", LIVE, CONF_DAY,
      "Last day (UTC) on which the account is valid",
      .example = "2030-12-31"),
    A("certificates", TEXT, 1, 4000, NULL, "", LIVE, 0,
      "Client certificates accepted for sign-in, separated by semicolons: SHA-256 fingerprints, "
      "or subjects of certificates issued by client-ca",
      .example = "CN=Ann Smith,O=Acme"),
    A("wall-screens", ADDRESSES, 0, 32, NULL, "", LIVE, 0,
      "IP addresses of wall displays, whose web console sessions never time out. Allowed only for "
      "viewer accounts without access to message contents"),
    NOTE,
    SOURCE,
};
