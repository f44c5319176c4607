/* SPDX-License-Identifier: Apache-2.0 */
/* Composes and decodes messages for the mail API (applications/). The handlers of /decode also show
 * queued and archived messages to the page, and are described in web/src/mail.d.ts. /export/archive
 * sends the result of a search of the archive as one file.
 *
 * Message contents are untrusted, so the process that holds keys and sessions never parses them. A
 * handler runs on the thread of the browser's connection, and only moves octets between x400d and a
 * sandbox (a confined child process), in which src/ua does the work. Read sandbox_job.h first. */
#pragma once

#include "prog/x400-admin/http/request.h"

enum { COMPOSE_BODY_MAX = 16 * 1024 * 1024, ENTRY_PATH_TEXT = ROUTE_DN_MAX + 64 };

/* These functions send an error reply when they fail. `entry` is the path of a mailbox entry in the
 * API of x400d. */

/* Sets request->person.mailbox to the mailbox that a field or parameter names. Unless `address` is
 * NULL, it receives the mailbox's O/R address, in at most LIMIT_ORADDR_TEXT bytes. */
bool select_mailbox(struct request *request, const char *field, const char *name, char *address);
/* Returns an InboxEntry, or NULL. */
json_t *decode_entry(struct request *request, const char *entry);
/* Replies with the download of a body part. */
void decode_entry_part(struct request *request, const char *entry, const char *part);

void decode_tree(struct request *request);
void decode_reading(struct request *request);
void decode_part(struct request *request);
void decode_subjects(struct request *request);
void decode_receipts(struct request *request);
void compose_and_submit(struct request *request);

void archive_export(struct request *request);
