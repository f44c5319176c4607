/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises an interchange that appears in "out" a second time.
 *
 * Interchanges are compared by their content, because some systems reuse control references.
 * A file is held if the partner has or may still get one of its interchanges (attempts.h). It then
 * gets a note in REPEATS, so that it does not leave by itself when the original fails or expires.
 * If WORK is lost, all interchanges that are waiting in "out" are held. */
#pragma once

#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/core/interchanges.h"

/* A file is repeated deliberately if it is named NAME.resend by a user, or NAME.resend-ID by the
 * command "resend". It is sent as NAME, even if it looks like a leftover (outgoing/leftovers.h). */
#define RESEND_SUFFIX ".resend"
struct out_name {
    struct path original;
    bool is_deliberate;
    const char *resend_of; /* points to the ID in the name, or is NULL */
};
struct out_name out_name_parse(const char *name);

/* Returns X4_EINVAL if this file in the partner's "out" must be held. */
int repeats_check(struct drop *d, const struct partner *partner, const char *name,
                  const struct file_scan *scan);
/* Call this when a file has left "out". */
void repeats_remove_note(struct drop *d, const struct stat *about);
int repeats_expire(struct drop *d);
