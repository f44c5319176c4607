/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises an interchange that appears in "out" a second time ("hold-repeats").
 *
 * Interchanges are compared by their content, because some systems reuse control references.
 * REPEATS has an empty file for each interchange that was submitted, whatever the outcome. It also
 * has notes about individual files, which are identified by their inodes:
 *
 * - A held file has a note, so that it does not leave by itself when the original expires.
 * - A file in "failed" has a note that lets it pass once. Moving that file back is somebody's
 *   decision, whereas another copy of a withdrawn or uncertain order may be an accident. */
#pragma once

#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/core/interchanges.h"

/* A file is repeated deliberately if it is named NAME.resend by a user, or NAME.resend-ID by the
 * command "resend". It is sent as NAME. */
#define RESEND_SUFFIX ".resend"
struct out_name {
    struct path original;
    bool is_deliberate;
    const char *resend_of; /* points to the ID in the name, or is NULL */
};
struct out_name out_name_parse(const struct drop *d, const char *name);

/* Returns X4_EINVAL if this file in the partner's "out" must be held. */
int repeats_check(struct drop *d, const struct partner *partner, const char *name,
                  const struct file_scan *scan);
int repeats_remember(struct drop *d, const json_t *submission);
/* Call this before the file is moved from TAKEN to this path in "failed". */
int repeats_allow_return(struct drop *d, const json_t *submission, struct path failed);
/* Call this when a file has left "out". */
void repeats_remove_note(struct drop *d, const struct stat *about);
int repeats_expire(struct drop *d);
