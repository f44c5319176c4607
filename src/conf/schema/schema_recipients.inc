/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the table in schema.c that describes recipients: mailboxes, distribution lists and
 * contacts. */

static const struct conf_attribute mailbox_attributes[] = {
    A("display-name", TEXT, 0, 256, NULL, "", LIVE, 0, "Display name"),
    A("addresses", ORADDRS, 1, 100, NULL, "", LIVE, CONF_REQUIRED | CONF_UNIQUE | CONF_USERS,
      "O/R addresses of the mailbox; the first is used in reports", .label = "O/R addresses",
      .example = "G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB"),
    A("message-size-limit", INT, 0, KIB_MAX, "0", "KiB", LIVE, 0,
      "Maximum content size that the mailbox accepts; 0 = no limit", USUAL_SIZES),
    CHOICE("receipts", ENUM, receipt_values, "\"manual\"", LIVE, 0,
           "When to send a requested read receipt: only manually, when the message is first "
           "marked as read, or on delivery"),
    A("non-receipts", BOOL, 0, 0, "false", "", LIVE, 0,
      "Send a non-receipt notification, if requested, when a message is deleted unread",
      .label = "Non-receipts"),
    A("drop-folders", BOOL, 0, 0, "false", "", LIVE, 0,
      "Allow x400drop to send files from this mailbox and to move all its mail into drop folders"),
    A("collect-alarm", INT, 0, AGE_MAX, NULL, "min", LIVE, 0,
      "Age at which unread mail raises an alert; 0 = never. If unset, the server's collect-alarm "
      "applies, provided that a user agent or x400drop has access to the mailbox"),
    A("quota", INT, 0, 100000, "0", "entries", LIVE, 0,
      "Maximum number of messages and reports in the mailbox; a full mailbox accepts only "
      "reports; 0 = no limit"),
    A("size-quota", INT, 0, KIB_MAX, "0", "MiB", LIVE, 0,
      "Maximum total content size of the mailbox; a full mailbox accepts only reports; "
      "if unset, the server's default-size-quota applies; 0 = no limit"),
    A("retention", INT, 0, 3650, "0", "d", LIVE, 0,
      "Age at which mail, read or unread, is deleted without notification; 0 = never"),
    A("enabled", BOOL, 0, 0, "true", "", LIVE, 0,
      "Enable the mailbox. While it is disabled, user agents cannot bind, and messages bounce "
      "unless the deputy attribute forwards them. Reports are still delivered"),
    CHOICE("access", ENUM, access_values, "\"none\"", LIVE, CONF_USERS,
           "User agent access to the mailbox; submit = send only, over P3; p3 = send, and "
           "download mail, removing it from the server; p7 = send, and read mail on the server",
           .page = "Access"),
    A("password-hash", IA5, 13, 255, NULL, "", LIVE, CONF_SECRET,
      "Hash of the user agent password in crypt(3) format; changing it also replaces any "
      "password set by the user"),
    A("max-associations", INT, 1, 100000, "5", "associations", NEXT, 0,
      "Maximum number of simultaneous user agent connections to the mailbox, per node"),
    A("deputy", RECIPIENT, 0, 0, NULL, "", LIVE, 0,
      "Forwarding recipient: the mailbox, list, contact or O/R address that receives messages "
      "instead of this mailbox",
      .page = "Redirection", .example = "bob"),
    CHOICE("deputy-when", FLAGS, deputy_values, "[\"away\",\"full\",\"disabled\"]", LIVE, 0,
           "When to forward messages to the recipient in the deputy attribute: while the user is "
           "away, or the mailbox is full or disabled. If neither away-from nor away-until is set, "
           "the user always counts as away"),
    A("away-deputy", RECIPIENT, 0, 0, NULL, "", LIVE, 0,
      "Forwarding recipient for an absence only, whatever deputy and deputy-when specify. Those "
      "attributes still apply before and after the absence",
      .label = "Deputy while away", .example = "carol"),
    A("deliver-to-both", BOOL, 0, 0, "false", "", LIVE, 0,
      "While the owner is away, deliver to both the mailbox and the forwarding recipient",
      .label = "Deliver to both"),
    A("away-from", TIME, 0, 0, NULL, "", LIVE, 0,
      "First day or start time of the absence, in UTC unless an offset is specified",
      .example = "2030-12-23 17:00 +01:00"),
    A("away-until", TIME, 0, 0, NULL, "", LIVE, 0,
      "Last day of the absence, or the time at which it ends", .example = "2031-01-06"),
    RESTRICTIONS,
    NOTE,
    SOURCE,
};

static const struct conf_attribute list_attributes[] = {
    A("display-name", TEXT, 0, 256, NULL, "", LIVE, 0, "Display name"),
    A("addresses", ORADDRS, 1, 100, NULL, "", LIVE, CONF_REQUIRED | CONF_UNIQUE,
      "O/R addresses of the list; members see the first", .label = "O/R addresses",
      .example = "S=Sales; O=London; P=ACME; A= ; C=GB"),
    A("owner", RECIPIENT, 0, 0, NULL, "", LIVE, 0,
      "Recipient that is notified when delivery to a member fails; cannot be a list",
      .example = "ann"),
    A("message-size-limit", INT, 0, KIB_MAX, "0", "KiB", LIVE, 0,
      "Maximum content size that the list accepts; 0 = no limit", USUAL_SIZES),
    A("enabled", BOOL, 0, 0, "true", "", LIVE, 0, "false = messages to the list bounce"),
    CHOICE("report-failures-to", ENUM, failure_values, "\"both\"", LIVE, 0,
           "Who receives the non-delivery report when delivery to a member fails; other members "
           "still receive the message",
           .group = "Reports"),
    CHOICE("report-delivery-of", ENUM, delivery_values, "\"list\"", LIVE, 0,
           "When to send a requested delivery report: on expansion of the list, on delivery to "
           "each member, or both"),
    A("members", RECIPIENTS, 0, 100000, "[]", "", LIVE, 0,
      "Mailboxes, contacts, other lists, and any O/R addresses", .page = "Members",
      .example = "S=Dupont; P=BISTRO; A= ; C=FR"),
    RESTRICTIONS,
    NOTE,
    SOURCE,
};

/* The target is checked later, when conf/directory/edit/builder.c finds its O/R address. */
static const struct conf_attribute contact_attributes[] = {
    A("display-name", TEXT, 0, 256, NULL, "", LIVE, 0, "Display name"),
    A("target", TEXT, 1, 1024, NULL, "", LIVE, CONF_REQUIRED,
      "O/R address or Internet address of the contact", .label = "Address",
      .example = "carol@example.org"),
    A("addresses", ORADDRS, 0, 100, "[]", "", LIVE, CONF_UNIQUE,
      "Local O/R addresses whose mail is redirected to the target; most contacts do not need any",
      .page = "Forwarding", .label = "Local addresses",
      .example = "S=Carol; O=London; P=ACME; A= ; C=GB"),
    NOTE,
};
