/* SPDX-License-Identifier: Apache-2.0 */
/* The attributes of a mail rule. This file is a part of the table in schema.c. */

static const char *const action_values[] = {"reject", "hold", "redirect", "copy", NULL};

static const struct conf_attribute rule_attributes[] = {
    A("condition", TEXT, 1, 2048, NULL, "", LIVE, CONF_REQUIRED,
      "Filter that selects the mail, with the fields from, from-member-of, to, recipient, "
      "connector, mailbox, size, priority, content-type and label; all terms must match",
      .example = "from:*@example.org size>5M"),
    CHOICE(
        "action", ENUM, action_values, NULL, LIVE, CONF_REQUIRED,
        "What happens to matching mail. Later rules are still tested only if the action is copy"),
    A("target", RECIPIENT, 0, 0, NULL, "", LIVE, 0,
      "Recipient of the redirected mail or of the copies", .label = "Redirect or copy to"),
    A("reason", IA5, 1, 200, NULL, "", LIVE, 0,
      "Explanation in the non-delivery report for rejected mail", .label = "Reason for rejection"),
    A("position", INT, 0, 1000000000, "1000", "", LIVE, 0,
      "Rules are tested in ascending order of position, and then by name; x400ctl add and the web "
      "console put a new rule last"),
    A("include-distress", BOOL, 0, 0, "false", "", LIVE, 0,
      "Also reject, hold or redirect distress messages (SS) and their acknowledgements, which are "
      "otherwise exempt on a site with air traffic",
      .label = "Include distress messages"),
    A("enabled", BOOL, 0, 0, "true", "", LIVE, 0, "Apply this rule to mail"),
    NOTE,
};
