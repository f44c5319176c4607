/* SPDX-License-Identifier: Apache-2.0 */
/* Says in plain words why a message was not delivered, and what can be done about it. X.411 only
 * has names for that, such as "unrecognised-OR-name". Tracking and reports in mailboxes both carry
 * these words, so that every client explains a failure alike. */
#pragma once

#include <jansson.h>

/* Returns a Cause of api/spec/types/mail.d.ts, or NULL if there is no memory. reason and diagnostic
 * are names of X.411, supplementary is the report's own text, and each may be NULL. */
json_t *ua_failure_cause(const char *reason, const char *diagnostic, const char *supplementary);
