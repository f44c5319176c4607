/* SPDX-License-Identifier: Apache-2.0 */
/* Builds envelopes and receipts for P3 and P7 clients. For API clients, x400d builds them. */
#pragma once

#include "agent/agent.h"
#include "ipm/write/notification.h"
#include "ua/envelope_reader.h"

/* Builds the envelope for a submission. The caller sets json, arena and s.kind in the reader. */
int write_envelope(struct ua_envelope_reader *reader, struct mts_apdu *out);
/* Encodes the receipt for a delivered message. user is the name that we bind with. Returns
 * X4_ENOTFOUND if no receipt is requested from us, or X4_EUNSUPP if the message requests a receipt
 * but its heading lists none of our names. */
int write_receipt(const struct p3_message_delivery *envelope, const struct ipm_opened *message,
                  const struct or_name *user, bool is_automatic, struct buf *out);
