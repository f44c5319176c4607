/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that send messages, probes, replies and receipts, and that manage the entries of
 * mailboxes, the archive, and the orphaned entries of removed mailboxes. Each command is a row in
 * commands.c, and returns its exit status. Contents are encoded and decoded here with ipm/; the
 * daemon treats them as opaque data. */
#pragma once

#include "prog/x400ctl/request/request.h"

command_fn cmd_archive_list, cmd_archive_export, cmd_archive_delete, cmd_archive_prune;
command_fn cmd_mailbox_list, cmd_mailbox_export, cmd_mailbox_delete;
command_fn cmd_mailbox_read, cmd_mailbox_restore;
command_fn cmd_queue_export;
command_fn cmd_orphans_list, cmd_orphans_export, cmd_orphans_give, cmd_orphans_delete;
command_fn cmd_mailbox_confirm, cmd_mailbox_reply;
command_fn cmd_send, cmd_probe, cmd_mailbox_resend, cmd_archive_resend;

/* Begins a request about a mailbox, or about one of its entries: a number, "first" or "last". */
struct request mailbox_request(struct ctl *ctl, const char *method, const char *mailbox,
                               const char *entry);
/* Begins a request to /v1/COLLECTION/NUMBER, where the number is the command's first argument and
 * "behind" is the rest of the path. collection is "archive" or "orphans", and is also the name of
 * the command that lists the numbers. */
struct request numbered_request(struct ctl *ctl, const char *method, const char *collection,
                                const char *behind);
/* Calls write() with the --output file, or with standard output. write() must end the request. */
int with_output(struct request *r, int (*write)(struct request *r, FILE *to));
/* Exports one entry or all entries in an Internet mail format (any --format except ber), and ends
 * the request. */
int export_as_mail(struct request *r, bool is_one);
/* Begins another request for the same entry, even if "last" now refers to a newer entry. The new
 * request inherits a failure of the earlier request. */
struct request same_entry_request(const struct request *entry, const char *method,
                                  const char *behind);
/* Like bulk_find(), for the entries of a mailbox. */
struct bulk;
json_t *find_entries(struct bulk *b, struct ctl *source, const char *dn);
/* Prints the response to a submission. */
show_fn show_submitted;
/* Deletes this orphan and all others of its mailbox, and adds their number to *deleted. Returns the
 * exit status. */
int delete_orphans(struct ctl *ctl, const char *number, long long *deleted);
/* Prints an array of EntrySummary (api/spec/types/mail.d.ts) as a table. */
void show_mailbox_entries(const json_t *json);

/* ---- entries for people (entry_list.c) ------------------------------------------------------- */

/* Prints the entries with their subjects and short numbers. mailbox is the mailbox's API path. */
void tell_mailbox_entries(struct ctl *ctl, const char *mailbox, const json_t *entries);
bool is_short_entry_number(const char *text);
/* Resolves a short entry number, and appends the full number to the request path. */
void append_entry_by_short_number(struct request *r, const char *mailbox, const char *number);

/* The tokens of applications (tokens.c). */
command_fn cmd_token_create, cmd_token_list, cmd_token_revoke;
