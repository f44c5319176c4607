/* SPDX-License-Identifier: Apache-2.0 */
/* The delivery port (X.411 8.3): its types, and the way from a stored object to what one user is
 * shown of it (R1.9, R1.10). Whatever is not meant for that user is left out here, so everything
 * that goes to a user agent must be taken from these envelopes, and not from the stored one. */
#pragma once

#include "ipm/types/types.h"
#include "mts/report_delivery.h"
#include "p1/p1_in.h"

/* MessageDeliveryEnvelope and MessageDeliveryArgument. */
struct p3_message_delivery {
    struct slice raw;
    struct mts_identifier identifier;
    struct slice time; /* UTCTime */
    struct ipm_delivery_fields fields;
    struct slice content; /* absent in the envelope, and after splitting */
};
extern const struct ber_type ber_type_message_delivery_argument;
/* The table for reports is ber_type_report_delivery_argument. Without a content, each of the two
 * reads and writes the envelope. */

struct p3_delivery_result {
    struct slice raw;
    struct ber_list recipient_certificate, proof_of_delivery; /* of struct slice: their members */
    struct ber_list extensions;                               /* of struct mts_extension */
};
extern const struct ber_type ber_type_message_delivery_result;

/* The usual result of message-delivery. That of report-delivery is P3_NULL. */
#define P3_MESSAGE_DELIVERED SLICE_LIT("\x31\x00")

/* ---- at the MTA ------------------------------------------------------------------------------ */

/* Makes the envelope for the recipient with this index, whose mailbox got the message at
 * delivered_ms. *out borrows from the transfer envelope and the arena.
 * Errors: X4_EINVAL (no such recipient), X4_ENOMEM. */
int p3_message_envelope(const struct mts_envelope *transfer, size_t recipient, int64_t delivered_ms,
                        struct arena *arena, struct p3_message_delivery *out);
/* Makes the envelope of a report, with only those recipients that the user has asked to hear of.
 * Errors: X4_ENOMEM. */
int p3_report_envelope(const struct mts_report *transfer, struct arena *arena,
                       struct mts_report_content *out);

/* These append an argument up to its content; content_len octets complete it. A report with the
 * length 0 returns no content. Errors: those of ber_encode(). */
int p3_message_delivery_prefix(const struct p3_message_delivery *envelope, uint64_t content_len,
                               struct buf *out);
int p3_report_delivery_prefix(const struct mts_report_content *envelope, uint64_t content_len,
                              struct buf *out);

/* ---- at the user agent ----------------------------------------------------------------------- */

/* Prepares a splitter for the argument of message-delivery (MTS_MESSAGE) or report-delivery
 * (MTS_REPORT). Go on with p1_in_put() and p1_in_finish(), whose `stored` is the envelope. */
void p3_delivery_split(struct p1_in *in, enum mts_kind kind, p1_sink sink, void *ctx);
