/* SPDX-License-Identifier: Apache-2.0 */
/* Submission, mailboxes and contents. Rows of api/spec/routes.inc. */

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
      "The content of an entry, octet for octet; takes Range", NO_PARAMS)
ROUTE(DELETE, "/v1/mailboxes{dn}/{id}", MAILBOX, NONE, JSON, admin_delete_entry,
      "Delete an entry", NO_PARAMS)
ROUTE(POST, "/v1/mailboxes{dn}/{id}/read", MAILBOX, NONE, JSON, admin_mark_read,
      "Mark an entry as read", NO_PARAMS)
ROUTE(POST, "/v1/mailboxes{dn}/{id}/unread", MAILBOX, NONE, JSON, admin_mark_unread,
      "Mark an entry as unread", NO_PARAMS)
CALL(POST, "/v1/mailboxes{dn}/{id}/receipt", MAILBOX, NONE, JSON, entry_receipt,
     "Send the receipt notification that the message requests; 409 if it does not, or has it",
     NO_PARAMS)
CALL(GET, "/v1/remains", VIEW, NONE, JSON, remains,
     "Removed mailboxes that have left entries", NO_PARAMS)
CALL(GET, "/v1/remains/{id}", CONTENTS, NONE, JSON, remains_entries,
     "All that the removed mailbox with this entry has left",
     {"after", "integer", "only entries with a higher number"},
     {"limit", "integer", "maximum number to return; default all", 1, 1000000})
CALL(GET, "/v1/remains/{id}/content", CONTENTS, NONE, OCTETS, remains_content,
     "The content of that one entry, octet for octet; takes Range", NO_PARAMS)
CALL(POST, "/v1/remains/{id}/give", EVERYTHING, NONE, JSON, remains_give,
     "Move all that it has left to a mailbox", {"to", "string", "the DN of that mailbox; required"})
CALL(DELETE, "/v1/remains/{id}", EVERYTHING, NONE, JSON, remains_delete,
     "Delete what it has left, some thousands at a time: repeat it with next as the id", NO_PARAMS)
CALL(GET, "/v1/archive", CONTENTS, NONE, JSON, archive_search,
     "A page of the archive, newest first",
     {"filter", "string", "see /v1/archive/fields"},
     {"limit", "integer", "maximum number to return; default 100", 1, 1000},
     {"cursor", "integer", "next of the previous page", 1})
CALL(POST, "/v1/archive/prune", EVERYTHING, NONE, JSON, archive_prune,
     "Remove old entries of the archive for good, some thousands at a time",
     {"before", "integer", "milliseconds since 1970; required, and not in the future", 1},
     {"cursor", "integer", "next of the previous answer", 1}, DRY_RUN)
CALL(GET, "/v1/archive/fields", VIEW, NONE, JSON, archive_fields,
     "The fields of a filter of the archive", NO_PARAMS)
CALL(GET, "/v1/archive/{id}", CONTENTS, NONE, OCTETS, archive_apdu,
     "An entry of the archive as an MTS-APDU in BER, envelope and content; takes Range", NO_PARAMS)
CALL(DELETE, "/v1/archive/{id}", EVERYTHING, NONE, JSON, archive_delete,
     "Delete an entry of the archive whose message is damaged; others are refused", NO_PARAMS)
CALL(GET, "/v1/mailboxes/search", VIEW, NONE, JSON, mailbox_search,
     "A page of mailboxes",
     {"filter", "string", "see /v1/mailboxes/fields"},
     {"sort", "string", "dn (default), name, entries or unread (most first); a leading - reverses"},
     {"total", "boolean", "also count all that match"},
     {"limit", "integer", "maximum number to return; default 100", 1, 1000},
     {"cursor", "string", "next of the previous page, or the DN to begin with"})
CALL(GET, "/v1/mailboxes/fields", VIEW, NONE, JSON, mailbox_fields,
     "The fields of a filter of mailboxes", NO_PARAMS)
CALL(GET, "/v1/mailboxes{dn}/entries", CONTENTS, NONE, JSON, entry_search,
     "A page of entries; it may end early, so go on while next is not null",
     {"filter", "string", "see /v1/mailboxes/entries/fields"},
     {"sort", "string", "-delivered (default: newest first) or delivered"},
     {"total", "boolean", "also count all that match"},
     {"limit", "integer", "maximum number to return; default 100", 1, 1000},
     {"cursor", "integer", "next of the previous page", 1})
CALL(GET, "/v1/mailboxes/entries/fields", VIEW, NONE, JSON, entry_fields,
     "The fields of a filter of entries", NO_PARAMS)
CALL(GET, "/v1/mailboxes{dn}/heads", CONTENTS, NONE, JSON, entry_heads,
     "The first 8 KiB of the contents of entries, in hexadecimal, by id",
     {"ids", "string", "up to 100, separated by commas"})
CALL(GET, "/v1/queue/{id}/content", CONTENTS, NONE, OCTETS, item_content,
     "The content of an item, octet for octet; takes Range", NO_PARAMS)
/* CONTENTS, because in a malformed APDU nobody knows where the envelope ends. */
CALL(GET, "/v1/queue/{id}/envelope", CONTENTS, NONE, OCTETS, item_envelope,
     "The MTS-APDU of an item without its content, in BER; takes Range", NO_PARAMS)
