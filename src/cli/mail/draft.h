/* SPDX-License-Identifier: Apache-2.0 */
/* A draft is the interpersonal message that the options of "send" describe. Private to cli/mail. */
#pragma once

#include "cli/mail/mail.h"

struct draft;

/* Returns NULL after printing an error, and *status is then the exit status. */
struct draft *draft_new(const struct submitter *submitter, int *status);
void draft_free(struct draft *draft);
/* Returns the identifier by which notifications will name the message, or NULL if it requests
 * none. */
const char *draft_notified_as(const struct draft *draft);
/* Makes the content, which is valid until the next call, and writes its types into the envelope. If
 * blind is NULL, this is the copy for the recipients of --to and --cc. Otherwise it is the copy for
 * that one blind recipient, who is named in it beside them. Returns the exit status. */
int draft_write(struct draft *draft, const char *blind, json_t *envelope, struct ipm_source *out);
