/* SPDX-License-Identifier: Apache-2.0 */
/* Records what became of each submission of an interchange, for repeats.h.
 *
 * REPEATS has a file for each interchange and address. It contains a list of attempts, with the
 * latest last. An attempt has these members:
 *
 *     id, time       of the submission; there is no id if the submission is unknown
 *     result         "failed" if nobody has the file, "uncertain" after any other failure; absent
 * if the file was delivered, or still may be file, version  with a result: the file's path in
 * "failed", and its file_version() identity       its file_identity(); absent if release 0.7 or
 * earlier has returned the file
 *     folders        the file_identity() of WORK, which changes when the folders are copied
 *
 * An empty file stands for one unknown submission. Release 0.6 wrote only such files, and a power
 * failure can leave one. */
#pragma once

#include "prog/x400drop/core/folders.h"

/* The other files in REPEATS have this prefix. */
#define NOTE_PREFIX "note "

/* Adds or updates the attempt for each interchange of the submission. */
int attempts_record(struct drop *d, const json_t *submission);
/* *attempts is NULL if the interchange is not known. */
int attempts_load(struct drop *d, const char *address, const json_t *digest, json_t **attempts);
/* Converts the notes that release 0.6 kept about the files in "failed" into attempts. */
int attempts_upgrade(struct drop *d);
