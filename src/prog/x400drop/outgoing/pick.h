/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the files in a partner's folder "out" that are complete. */
#pragma once

#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/core/interchanges.h"

enum writers { NO_WRITER, SOME_WRITER, WRITERS_UNSEEN };
/* Checks whether any program has the file open for writing. WRITERS_UNSEEN means that the system
 * cannot tell. */
enum writers writers_of(int fd);

typedef int pick_fn(struct drop *d, const struct partner *partner, const char *name,
                    const struct stat *about, const struct file_scan *scan);
/* Calls take() for each complete file, the oldest first, until it fails or the partner's turn is
 * over. */
int pick_files(struct drop *d, struct partner *partner, pick_fn *take);
/* For folder_each(); its context is a text that describes the folder. Returns X4_EEXIST for an old
 * file that should probably be in an "out" folder. */
folder_visit_fn pick_fail_if_misplaced;

/* envelope.c: checks the content of a file, and leaves the result in seen->scan. Returns X4_EINVAL
 * if the file must be held in this partner's "out", X4_EAGAIN if it is large and the scan must
 * continue in the next turn, or another error if it cannot be read. */
int envelope_check(struct drop *d, struct partner *partner, struct watched_file *seen,
                   const struct ipm_source *file);
/* Returns the partner whose edi-ids match the header's recipient, or NULL. */
const struct partner *envelope_recipient(const struct drop *d, const struct edi_header *header);
