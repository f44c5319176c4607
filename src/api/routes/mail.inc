/* SPDX-License-Identifier: Apache-2.0 */
/* Submission and mailboxes. Rows of api/routes.inc. */

ROUTE(POST, "/v1/messages", OPERATE, SUBMISSION, JSON, NULL,
      "Submit a message; the answer comes when it is on stable storage", NO_PARAMS)
ROUTE(POST, "/v1/probes", OPERATE, JSON, JSON, admin_post_probe, "Submit a probe", NO_PARAMS)
ROUTE(GET, "/v1/mailboxes", VIEW, NONE, JSON, admin_get_mailboxes,
      "Mailboxes with their number of entries", NO_PARAMS)
ROUTE(GET, "/v1/mailboxes{dn}", CONTENTS, NONE, JSON, admin_get_entries,
      "Entries of a mailbox, in the order of their numbers",
      {"after", "integer", "only entries with a higher number"},
      {"limit", "integer", "maximum number to return; default all"},
      {"last", "boolean", "the newest entry only"})
ROUTE(GET, "/v1/mailboxes{dn}/{id}", CONTENTS, NONE, JSON, admin_get_entry,
      "One entry with its delivery envelope", NO_PARAMS)
ROUTE(GET, "/v1/mailboxes{dn}/{id}/content", CONTENTS, NONE, OCTETS, admin_get_content,
      "The content of an entry, octet for octet", NO_PARAMS)
ROUTE(DELETE, "/v1/mailboxes{dn}/{id}", MAILBOX, NONE, JSON, admin_delete_entry,
      "Delete an entry", NO_PARAMS)
ROUTE(POST, "/v1/mailboxes{dn}/{id}/read", MAILBOX, NONE, JSON, admin_mark_read,
      "Mark an entry as read", NO_PARAMS)
ROUTE(POST, "/v1/mailboxes{dn}/{id}/unread", MAILBOX, NONE, JSON, admin_mark_unread,
      "Mark an entry as unread", NO_PARAMS)
