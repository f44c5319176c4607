/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a certificate is due for renewal. The alert rules and the certificate list share
 * these functions, so they cannot disagree. */
#pragma once

#include "management/attention/attention.h"

/* Returns the number of days, rounded up, until the "ends-ms" of a certificate file or a console.
 * Returns 0 if the certificate has expired, and INT64_MAX if it never expires. */
int64_t certificate_days_left(const struct control *c, const json_t *file);
/* Returns true if the file is due for renewal, or has expired. */
bool certificate_is_due(const struct control *c, const json_t *file);
/* Returns a phrase such as "expires within 5 days" or "has expired", or NULL if out of memory. */
const char *certificate_expiry_text(struct arena *arena, int64_t days_left);
