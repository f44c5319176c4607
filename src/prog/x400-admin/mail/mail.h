/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers of /decode and /compose, with which the page reads and writes messages without
 * knowing ASN.1. web/src/mail.d.ts describes them. /export/archive sends the result of a
 * search of the archive as one file.
 *
 * Message contents are untrusted, so the process that holds keys and sessions never parses them. A
 * handler runs on the thread of the browser's connection, and only moves octets between x400d and a
 * sandbox (a confined child process), in which src/ua does the work. Read sandbox_job.h first. */
#pragma once

#include "prog/x400-admin/http/request.h"

enum { COMPOSE_BODY_MAX = 16 * 1024 * 1024 };

void decode_tree(struct request *request);
void decode_reading(struct request *request);
void decode_part(struct request *request);
void decode_subjects(struct request *request);
void decode_receipts(struct request *request);
void compose_and_submit(struct request *request);

void archive_export(struct request *request);
