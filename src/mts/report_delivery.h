/* SPDX-License-Identifier: Apache-2.0 */
/* The ASN.1 type of a report as it is delivered to a user, which differs from the form in transfer.
 * A user may forward it in a body part. */
#pragma once

#include "mts/envelope.h"

/* ReportDeliveryArgument of X.411, as a struct mts_report_content. Recipients have no number, no
 * indicators and no arrival time, and the extensions include those of the envelope. */
extern const struct ber_type ber_type_report_delivery_argument;
