/* SPDX-License-Identifier: Apache-2.0 */
/* Starting a sandbox takes much longer than composing a small message. One sandbox is therefore
 * kept for up to a second, and composes the small messages of one token in turn. It never sees
 * received mail or the messages of another token, so taking it over gains its user nothing. */
#pragma once

#include "prog/x400-admin/mail/draft.h"

/* Composes the only copy of a draft, and appends the submission to `out`. Returns false if the
 * draft does not qualify, if another token has the sandbox, or after any error. The caller then
 * uses a sandbox of its own. */
bool shared_sandbox_compose(const struct request *request, const struct draft *draft,
                            struct buf *out);
/* Ends the sandbox unless it is in use. Call it once a second. */
void shared_sandbox_close_idle(void);
