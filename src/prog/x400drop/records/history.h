/* SPDX-License-Identifier: Apache-2.0 */
/* Each partner's folders SENT and RECEIVED keep the history of its traffic after the application
 * has removed its files. Users can read these folders, but cannot add or remove files.
 *
 *     sent/ID-NAME      a delivered file, with "keep-sent"
 *     sent/ID.json      a copy of its status file
 *     received/ID.json  a copy of the description of an inbound file
 *
 * A failure to write to these folders raises a warning, and never stops mail. */
#pragma once

#include "prog/x400drop/core/folders.h"

/* The suffix of the copy for RECEIVED until it is published. safe_name() never produces '+'. */
#define RECEIVED_SUFFIX "+received"

/* Call this at the start, before a file is kept. Until release 0.8, nothing in SENT expired while
 * "keep-sent" was unset. The default must not delete those files, so the first start notes the ID
 * of the last one. They expire only if "keep-sent" is set explicitly. */
void history_open(struct drop *d);

/* The longer of "keep" and "keep-sent". */
int64_t history_days(const struct drop *d);

struct path history_sent_path(const json_t *submission);
/* Moves the file from TAKEN to SENT, unless it has gone already. Returns false if it has to remain
 * in TAKEN; history_finish() then tries again. */
bool history_keep_file(struct drop *d, const json_t *submission);
/* Writes the copy of the status file, if the submission has a file in SENT. */
void history_keep_status(struct drop *d, json_t *submission);
/* Removes that copy, for a file that leaves SENT because it has bounced. */
int history_forget_status(struct drop *d, const json_t *submission);
/* Call this before the record expires. Afterwards, SENT no longer depends on it for repairs.
 * Returns false if the record is still needed. */
bool history_finish(struct drop *d, json_t *submission);

/* Logs the interchanges of an inbound file, and moves its record from ARRIVED to RECEIVED. */
int history_add_received(struct drop *d, struct path arrived_file);

/* Removes old files, also those of former partners and in REPEATS, and repairs status copies. */
int history_expire(struct drop *d);
