/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that send messages and read them, from mailboxes and from the archive. Each is a
 * row of commands.c, and returns its exit status. Contents are written and opened here with
 * ipm/; the daemon only sees their octets. */
#pragma once

#include "prog/x400ctl/request/request.h"

command_fn cmd_archive_list, cmd_archive_export, cmd_archive_delete, cmd_archive_prune;
command_fn cmd_mailbox_list, cmd_mailbox_export, cmd_mailbox_delete;
command_fn cmd_mailbox_read;
command_fn cmd_remains_list, cmd_remains_export, cmd_remains_give, cmd_remains_delete;
command_fn cmd_mailbox_confirm, cmd_mailbox_reply;
command_fn cmd_send, cmd_probe;

/* The path of a mailbox, or of its entry: a number, "first" or "last". false after a message. path
 * is made here and the caller's in any case. */
bool mailbox_path(struct ctl *ctl, const char *mailbox, const char *entry, struct buf *path,
                  int *status);
/* METHOD on the path of a mailbox that the command's first word names, or of its entry; the answer
 * is the caller's. */
int on_entry(struct ctl *ctl, const char *method, const char *entry, const char *behind,
             struct answer *answer);
/* Lets write() fill the file of --output, or standard output. */
int with_output(struct ctl *ctl, int (*write)(struct ctl *ctl, FILE *to));
/* A list of EntrySummary, as a table. */
void show_mailbox_entries(const json_t *json);

/* ---- messages (compose.c) -------------------------------------------------------------------- */

/* The message that send's options ask for; NULL after a message, *status is the exit status. */
struct draft;
struct draft *draft_new(struct ctl *ctl, int *status);
void draft_free(struct draft *draft);
/* The identifier by which notifications will name it; NULL: it requests none. */
const char *draft_notified_as(const struct draft *draft);
/* Its content as the recipients of --to and --cc get it; or as the one blind copy recipient does,
 * who is named in it beside them. Its types go into the envelope. EXIT_DONE, or the exit status
 * after a message. */
int draft_write(struct draft *draft, const char *blind, json_t *envelope, struct buf *out);
