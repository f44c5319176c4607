/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises bounces that cannot be applied to a submission. They become notices in the partner's
 * folder "failed", so that an application never takes them for inbound mail:
 *
 * - a non-delivery report on a message without a record, for example after a restore;
 * - an ordinary message from a postmaster or gateway that encloses a file that we have sent. */
#pragma once

#include "prog/x400drop/incoming/unpack.h"

/* Returns the partner whose message has bounced according to a report, or NULL if the arrival is no
 * non-delivery report. The result may be the pseudo partner "unknown". */
struct partner *bounce_report_partner(struct drop *d, const struct arrival *arrival);
/* Describes such a report for people, in the scratch arena. The result is absent after an error. */
struct slice bounce_report_text(struct drop *d, const struct arrival *arrival);
/* Returns the partner to whom we have sent this enclosed message, or NULL if it is not ours. */
struct partner *bounce_enclosure_partner(struct drop *d, const struct ipm_opened *enclosed);
