/* SPDX-License-Identifier: Apache-2.0 */
/* What a user agent has to write itself, and x400d writes for the users of its API. */
#pragma once

#include "agent/agent.h"
#include "ipm/write/notification.h"
#include "ua/envelope_reader.h"

/* The envelope for a submission. The reader needs json, arena and s.kind. */
int write_envelope(struct ua_envelope_reader *reader, struct mts_apdu *out);
/* The content of the receipt for a delivered message. X4_ENOTFOUND: it asks us for none.
 * X4_EUNSUPP: it asks somebody, and has none of our names, of which user is the one we bind with.
 */
int write_receipt(const struct ipm_delivery_fields *delivery, const struct ipm_opened *message,
                  const struct or_name *user, bool is_automatic, struct buf *out);
