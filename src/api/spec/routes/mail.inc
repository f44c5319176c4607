/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API for submitting messages and probes, for mailboxes and what removed ones
 * have left (orphans), for the archive, and for the contents of queued items. ../routes.inc
 * explains the rows. */

ROUTE(POST, "/v1/messages", OPERATE, SUBMISSION, JSON, admin_upload_end, HERE(ALWAYS),
      "Submit a message; the answer comes when it is on stable storage")
ROUTE(POST, "/v1/probes", OPERATE, JSON, JSON, admin_post_probe, HERE(STORE),
      "Submit a probe")
CALL(GET, "/v1/mailboxes", VIEW, NONE, JSON, mailboxes, HERE(STORE),
     "Mailboxes with their number of entries")
CALL(GET, "/v1/mailboxes{dn}", CONTENTS, NONE, JSON, mailbox_entries, HERE(STORE),
     "Entries of a mailbox, in the order of their numbers", OF_CLASS("mailbox"), LENIENT,
     PARAMS({"after", "integer", "only entries with a higher number"},
            {"limit", "integer", "maximum number to return; default all", 1, UINT32_MAX},
            {"last", "boolean", "the newest entry only"}))
CALL(GET, "/v1/mailboxes{dn}/{id}", CONTENTS, NONE, JSON, mailbox_entry, HERE(STORE),
     "One entry with its delivery envelope", OF_CLASS("mailbox"))
CALL(GET, "/v1/mailboxes{dn}/{id}/content", CONTENTS, NONE, OCTETS, mailbox_content, HERE(STORE),
     "The content of an entry, octet for octet; takes Range", OF_CLASS("mailbox"))
CALL(DELETE, "/v1/mailboxes{dn}/{id}", MAILBOX, NONE, JSON, mailbox_delete, HERE(STORE),
     "Delete an entry", OF_CLASS("mailbox"))
CALL(POST, "/v1/mailboxes{dn}/{id}/read", MAILBOX, NONE, JSON, mark_read, HERE(STORE),
     "Mark an entry as read", OF_CLASS("mailbox"))
CALL(POST, "/v1/mailboxes{dn}/{id}/unread", MAILBOX, NONE, JSON, mark_unread, HERE(STORE),
     "Mark an entry as unread", OF_CLASS("mailbox"))
CALL(POST, "/v1/mailboxes{dn}/{id}/receipt", MAILBOX, NONE, JSON, entry_receipt, HERE(STORE),
     "Send the receipt notification that the message requests; 409 if it does not, or has it")
CALL(GET, "/v1/remains", VIEW, NONE, JSON, orphans, HERE(STORE),
     "Removed mailboxes that have left entries")
CALL(GET, "/v1/remains/{id}", CONTENTS, NONE, JSON, orphans_entries, HERE(STORE),
     "All that the removed mailbox with this entry has left",
     PARAMS({"after", "integer", "only entries with a higher number"},
            {"limit", "integer", "maximum number to return; default all", 1, 1000000}))
CALL(GET, "/v1/remains/{id}/content", CONTENTS, NONE, OCTETS, orphans_content, HERE(STORE),
     "The content of that one entry, octet for octet; takes Range")
CALL(POST, "/v1/remains/{id}/give", EVERYTHING, NONE, JSON, orphans_give, HERE(STORE),
     "Move all that it has left to a mailbox",
     PARAMS({"to", "string", "the DN of that mailbox; required"}))
CALL(DELETE, "/v1/remains/{id}", EVERYTHING, NONE, JSON, orphans_delete, HERE(STORE),
     "Delete what it has left, some thousands at a time: repeat it with next as the id",
     CONFIRM(DELETING))
CALL(GET, "/v1/archive", CONTENTS, NONE, JSON, archive_search, HERE(STORE),
     "A page of the archive, newest first",
     PARAMS({"filter", "string", "see /v1/archive/fields"},
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "integer", "next of the previous page", 1}))
CALL(POST, "/v1/archive/prune", EVERYTHING, NONE, JSON, archive_prune, HERE(STORE),
     "Remove old entries of the archive for good, some thousands at a time", CONFIRM(PRUNING),
     PARAMS({"before", "integer", "milliseconds since 1970; required, and not in the future", 1,
             .is_time = true, .deletes = true},
            {"cursor", "integer", "next of the previous answer", 1},
            DRY_RUN))
CALL(GET, "/v1/archive/fields", VIEW, NONE, JSON, archive_fields, HERE(ALWAYS),
     "The fields of a filter of the archive")
CALL(GET, "/v1/archive/{id}", CONTENTS, NONE, OCTETS, archive_apdu, HERE(STORE),
     "An entry of the archive as an MTS-APDU in BER, envelope and content; takes Range")
CALL(GET, "/v1/archive/{id}/envelope", CONTENTS, NONE, JSON, archive_envelope, HERE(STORE),
     "The envelope of an entry of the archive, and whose mail it was")
CALL(GET, "/v1/archive/{id}/content", CONTENTS, NONE, OCTETS, archive_content, HERE(STORE),
     "The content of an entry of the archive; takes Range")
CALL(DELETE, "/v1/archive/{id}", EVERYTHING, NONE, JSON, archive_delete, HERE(STORE),
     "Delete an entry of the archive whose message is damaged; others are refused")
CALL(GET, "/v1/mailboxes/search", VIEW, NONE, JSON, mailbox_search, HERE(STORE),
     "A page of mailboxes",
     PARAMS({"filter", "string", "see /v1/mailboxes/fields"},
            {"sort", "string",
             "dn (default), name, entries, unread or size (most first); a leading - reverses"},
            {"sizes", "boolean", "also add up their octets, as a sort or filter by size does"},
            {"total", "boolean", "also count all that match"},
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "string", "next of the previous page, or the DN to begin with"}))
CALL(GET, "/v1/mailboxes/fields", VIEW, NONE, JSON, mailbox_fields, HERE(ALWAYS),
     "The fields of a filter of mailboxes")
CALL(GET, "/v1/mailboxes{dn}/entries", CONTENTS, NONE, JSON, entry_search, HERE(STORE),
     "A page of entries; it may end early, so go on while next is not null",
     PARAMS({"filter", "string", "see /v1/mailboxes/entries/fields"},
            {"sort", "string", "-delivered (default: newest first) or delivered"},
            {"total", "boolean", "also count all that match"},
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "integer", "next of the previous page", 1}))
CALL(GET, "/v1/mailboxes/entries/fields", VIEW, NONE, JSON, entry_fields, HERE(ALWAYS),
     "The fields of a filter of entries")
CALL(GET, "/v1/mailboxes{dn}/heads", CONTENTS, NONE, JSON, entry_heads, HERE(STORE),
     "The first 8 KiB of the contents of entries, in hexadecimal, by id",
     PARAMS({"ids", "string", "up to 100, separated by commas"}))
CALL(GET, "/v1/mailboxes{dn}/mbox", CONTENTS, NONE, OCTETS, mailbox_mbox, HERE(STORE),
     "Entries as Internet mail in an mbox, oldest first", OF_CLASS("mailbox"),
     PARAMS({"filter", "string", "see /v1/mailboxes/entries/fields"}))
CALL(GET, "/v1/archive/mbox", CONTENTS, NONE, OCTETS, archive_mbox, HERE(STORE),
     "The archive as Internet mail in an mbox, oldest first",
     PARAMS({"filter", "string", "see /v1/archive/fields"}))
CALL(GET, "/v1/mailboxes{dn}/{id}/eml", CONTENTS, NONE, OCTETS, entry_eml, HERE(STORE),
     "An entry as Internet mail", OF_CLASS("mailbox"))
CALL(GET, "/v1/archive/{id}/eml", CONTENTS, NONE, OCTETS, archive_eml, HERE(STORE),
     "An entry of the archive as Internet mail")
CALL(POST, "/v1/mailboxes{dn}/{id}/resend", MAILBOX, JSON, JSON, entry_resend, HERE(STORE),
     "Submit the message of an entry again", OF_CLASS("mailbox"))
CALL(POST, "/v1/archive/{id}/resend", MAILBOX, JSON, JSON, archive_resend, HERE(STORE),
     "Submit a message of the archive again")
CALL(GET, "/v1/queue/{id}/content", CONTENTS, NONE, OCTETS, item_content, HERE(STORE),
     "The content of an item, octet for octet; takes Range")
/* This needs the right CONTENTS, because in a malformed APDU nobody knows where the envelope
 * ends. */
CALL(GET, "/v1/queue/{id}/envelope", CONTENTS, NONE, OCTETS, item_envelope, HERE(STORE),
     "The MTS-APDU of an item without its content, in BER; takes Range")
