/* SPDX-License-Identifier: Apache-2.0 */
/* Records what became of each submission of an interchange, for repeats.h.
 *
 * REPEATS has a file for each interchange and address. It contains a list of attempts, with the
 * latest last. An attempt has these members:
 *
 *     id, time       of the submission; there is no id if the submission is unknown
 *     result         "failed" if nobody has the file, "uncertain" after any other failure;
 *                    absent if the file was delivered, or still may be
 *     file, version  with a result: the file's path in "failed", and its file_version()
 *     identity       its file_identity(), if that is known
 *     folders        the file_identity() of WORK, which changes when the folders are copied
 *
 * An empty file, which a power failure can leave, stands for one unknown submission. */
#pragma once

#include "prog/x400drop/core/folders.h"

/* The other files in REPEATS have this prefix. */
#define NOTE_PREFIX "note "

/* The path of the list. It depends on the address, because a copy for another address is not a
 * repetition. */
struct path attempts_path(const char *address, const json_t *digest);
/* Adds or updates the attempt for each interchange of the submission. */
int attempts_record(struct drop *d, const json_t *submission);
/* *attempts is NULL if the interchange is not known. */
int attempts_load(struct drop *d, const char *address, const json_t *digest, json_t **attempts);
