/* SPDX-License-Identifier: Apache-2.0 */
/* The API routes for submitting messages and probes, for mailboxes, for the mail of removed
 * mailboxes (orphans), for the archive, and for the contents of queued items. ../routes.inc
 * explains the rows. */

#define FOR_ACTION \
    {"for-action", "boolean", \
     "the client will act on all matches, so refuse a filter that matches inside a name"}
#define SELECTED_IDS \
    {"ids", "string", "only the entries with these ids, separated by commas"}, \
    {"except", "string", "omit the entries with these ids, separated by commas"}

ROUTE(POST, "/v1/messages", OPERATE, SUBMISSION, JSON, admin_upload_end, HERE(ALWAYS),
      "Submit a message; responds once the message is on stable storage")
ROUTE(POST, "/v1/probes", OPERATE, JSON, JSON, admin_post_probe, HERE(STORE),
      "Submit a probe")
CALL(GET, "/v1/mailboxes", VIEW, NONE, JSON, mailboxes, HERE(STORE),
     "List mailboxes with their entry counts")
CALL(GET, "/v1/mailboxes{dn}", CONTENTS, NONE, JSON, mailbox_entries, HERE(STORE),
     "List the entries of a mailbox in numerical order", OF_CLASS("mailbox"),
     PARAMS({"after", "integer", "only entries with a higher number"},
            {"limit", "integer", "maximum number to return; default all", 1, UINT32_MAX},
            {"last", "boolean", "the newest entry only"}))
CALL(GET, "/v1/mailboxes{dn}/{id}", CONTENTS, NONE, JSON, mailbox_entry, HERE(STORE),
     "Get a mailbox entry with its delivery envelope", OF_CLASS("mailbox"))
CALL(GET, "/v1/mailboxes{dn}/{id}/content", CONTENTS, NONE, OCTETS, mailbox_content, HERE(STORE),
     "Get the raw content of a mailbox entry; supports Range requests", OF_CLASS("mailbox"))
CALL(DELETE, "/v1/mailboxes{dn}/{id}", MAILBOX, NONE, JSON, mailbox_delete, HERE(STORE),
     "Delete an entry", OF_CLASS("mailbox"),
     PARAMS({"collected", "boolean", "x400drop has saved the entry, so no operator is deleting it"}))
CALL(POST, "/v1/mailboxes{dn}/{id}/read", MAILBOX, NONE, JSON, mark_read, HERE(STORE),
     "Mark an entry as read", OF_CLASS("mailbox"))
CALL(POST, "/v1/mailboxes{dn}/{id}/unread", MAILBOX, NONE, JSON, mark_unread, HERE(STORE),
     "Mark an entry as unread", OF_CLASS("mailbox"))
CALL(POST, "/v1/mailboxes/orders", MAILBOX, JSON, JSON, entry_orders, HERE(STORE),
     "Mark or delete up to 200 entries of any mailboxes; safe to repeat", CONFIRM(DELETING_MANY))
CALL(POST, "/v1/mailboxes{dn}/{id}/receipt", MAILBOX, NONE, JSON, entry_receipt, HERE(STORE),
     "Send the requested receipt notification; returns 409 if not requested or already sent")
CALL(GET, "/v1/mailboxes{dn}/{id}/record", EVERYTHING, NONE, JSON, entry_record, HERE(STORE),
     "Get a mailbox entry as it is stored, without its content, for a restore", OF_CLASS("mailbox"))
ROUTE(POST, "/v1/mailboxes/entries", EVERYTHING, SUBMISSION, JSON, admin_restore_entry, HERE(ALWAYS),
      "Restore a deleted mailbox entry with its number, dates and read status")
CALL(GET, "/v1/remains", VIEW, NONE, JSON, orphans, HERE(STORE),
     "List removed mailboxes that still have entries")
CALL(GET, "/v1/remains/{id}", CONTENTS, NONE, JSON, orphans_entries, HERE(STORE),
     "List all entries of the removed mailbox that contains this entry",
     PARAMS({"after", "integer", "only entries with a higher number"},
            {"limit", "integer", "maximum number to return; default all", 1, 1000000}))
CALL(GET, "/v1/remains/{id}/content", CONTENTS, NONE, OCTETS, orphans_content, HERE(STORE),
     "Get the raw content of an entry in a removed mailbox; supports Range requests")
CALL(GET, "/v1/remains/{id}/eml", CONTENTS, NONE, OCTETS, orphans_eml, HERE(STORE),
     "Export an entry of a removed mailbox as an Internet message (.eml)")
CALL(GET, "/v1/remains/{id}/mbox", CONTENTS, NONE, OCTETS, orphans_mbox, HERE(STORE),
     "Export the removed mailbox that contains this entry in mbox format, oldest first")
CALL(POST, "/v1/remains/{id}/give", EVERYTHING, NONE, JSON, orphans_give, HERE(STORE),
     "Move all entries of a removed mailbox to another mailbox",
     PARAMS({"to", "string", "DN of the target mailbox; required"}))
CALL(DELETE, "/v1/remains/{id}", EVERYTHING, NONE, JSON, orphans_delete, HERE(STORE),
     "Delete a removed mailbox's entries, a few thousand per call; repeat with 'next' as the id",
     CONFIRM(DELETING))
CALL(GET, "/v1/archive", CONTENTS, NONE, JSON, archive_search, HERE(STORE),
     "Search the archive, newest first (paginated)",
     PARAMS({"filter", "string", "see /v1/archive/fields"}, FOR_ACTION, SELECTED_IDS,
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "integer", "the 'next' value from the previous page", 1}))
CALL(POST, "/v1/archive/prune", EVERYTHING, NONE, JSON, archive_prune, HERE(STORE),
     "Permanently delete old archive entries, a few thousand per call", CONFIRM(PRUNING),
     PARAMS({"before", "integer", "milliseconds since 1970; required, and not in the future", 1,
             .is_time = true, .deletes = true},
            {"cursor", "integer", "the 'next' value from the previous response", 1},
            DRY_RUN))
CALL(GET, "/v1/archive/fields", VIEW, NONE, JSON, archive_fields, HERE(ALWAYS),
     "List the filter fields for the archive")
CALL(GET, "/v1/archive/{id}", CONTENTS, NONE, OCTETS, archive_apdu, HERE(STORE),
     "Get an archive entry (envelope and content) as a BER MTS-APDU; supports Range requests")
CALL(GET, "/v1/archive/{id}/envelope", CONTENTS, NONE, JSON, archive_envelope, HERE(STORE),
     "Get the envelope and the owner of an archive entry")
CALL(GET, "/v1/archive/{id}/content", CONTENTS, NONE, OCTETS, archive_content, HERE(STORE),
     "Get the content of an archive entry; supports Range requests")
CALL(DELETE, "/v1/archive/{id}", EVERYTHING, NONE, JSON, archive_delete, HERE(STORE),
     "Delete a damaged archive entry; intact entries cannot be deleted")
CALL(GET, "/v1/mailboxes/search", VIEW, NONE, JSON, mailbox_search, HERE(STORE),
     "Search mailboxes (paginated)",
     PARAMS({"filter", "string", "see /v1/mailboxes/fields"},
            {"sort", "string",
             "dn (default), name, entries, unread or size (largest first); prefix - to reverse"},
            {"sizes", "boolean", "include sizes in bytes; implied by a size sort or filter"},
            {"total", "boolean", "include the total number of matches"},
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "string", "the 'next' value from the previous page, or the DN to start at"}))
CALL(GET, "/v1/mailboxes/fields", VIEW, NONE, JSON, mailbox_fields, HERE(ALWAYS),
     "List the filter fields for mailboxes")
CALL(GET, "/v1/mailboxes{dn}/entries", CONTENTS, NONE, JSON, entry_search, HERE(STORE),
     "Search mailbox entries; pages may be short, so continue until 'next' is null",
     PARAMS({"filter", "string", "see /v1/mailboxes/entries/fields"}, FOR_ACTION,
            {"for-deletion", "boolean",
             "the client will delete the matches, so refuse a time such as -6m as ambiguous"},
            {"sort", "string", "-delivered (default: newest first) or delivered"},
            {"total", "boolean", "include the total number of matches"},
            {"limit", "integer", "maximum number to return; default 100", 1, 1000},
            {"cursor", "integer", "the 'next' value from the previous page", 1}))
CALL(GET, "/v1/mailboxes/entries/fields", VIEW, NONE, JSON, entry_fields, HERE(ALWAYS),
     "List the filter fields for mailbox entries")
CALL(GET, "/v1/mailboxes{dn}/heads", CONTENTS, NONE, JSON, entry_heads, HERE(STORE),
     "Get the first 8 KiB of each entry's content in hexadecimal, keyed by id",
     PARAMS({"ids", "string", "up to 100 entry ids, separated by commas"}))
CALL(GET, "/v1/mailboxes{dn}/mbox", CONTENTS, NONE, OCTETS, mailbox_mbox, HERE(STORE),
     "Export mailbox entries in mbox format, oldest first", OF_CLASS("mailbox"),
     PARAMS({"filter", "string", "see /v1/mailboxes/entries/fields"}, SELECTED_IDS))
CALL(GET, "/v1/archive/mbox", CONTENTS, NONE, OCTETS, archive_mbox, HERE(STORE),
     "Export the archive in mbox format, oldest first",
     PARAMS({"filter", "string", "see /v1/archive/fields"}, SELECTED_IDS))
CALL(GET, "/v1/mailboxes{dn}/{id}/eml", CONTENTS, NONE, OCTETS, entry_eml, HERE(STORE),
     "Export a mailbox entry as an Internet message (.eml)", OF_CLASS("mailbox"))
CALL(GET, "/v1/archive/{id}/eml", CONTENTS, NONE, OCTETS, archive_eml, HERE(STORE),
     "Export an archive entry as an Internet message (.eml)")
CALL(POST, "/v1/mailboxes{dn}/{id}/resend", MAILBOX, JSON, JSON, entry_resend, HERE(STORE),
     "Resend a message from a mailbox", OF_CLASS("mailbox"))
CALL(POST, "/v1/archive/{id}/resend", MAILBOX, JSON, JSON, archive_resend, HERE(STORE),
     "Resend a message from the archive")
CALL(GET, "/v1/queue/{id}/content", CONTENTS, NONE, OCTETS, item_content, HERE(STORE),
     "Get the raw content of a queue item; supports Range requests")
CALL(GET, "/v1/queue/{id}/eml", CONTENTS, NONE, OCTETS, item_eml, HERE(STORE),
     "Export a queue item as an Internet message (.eml)",
     PARAMS({"complete", "boolean", "fail unless every body part can be converted to MIME"}))
/* This needs the right CONTENTS, because in a malformed APDU nobody knows where the envelope
 * ends. */
CALL(GET, "/v1/queue/{id}/envelope", CONTENTS, NONE, OCTETS, item_envelope, HERE(STORE),
     "Get the BER MTS-APDU of a queue item without its content; supports Range requests")
