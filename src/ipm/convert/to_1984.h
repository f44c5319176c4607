/* SPDX-License-Identifier: Apache-2.0 */
/* Downgrades headings and notifications from X.400 1988 content (type 22, P22) to 1984 content
 * (type 2, P2), following RFC 1615 4.4 and RFC 1496.
 *
 * Heading elements introduced in 1988 are removed, and addresses are converted to their 1984 form.
 * An extended body part is converted to its basic form if it has one. Any other body part unknown
 * to 1984 becomes IA5 text with MIME headers, so that no part is lost (to_1984.c). Everything else
 * is unchanged. */
#pragma once

#include "mts/label.h"

/* ---- elements that are small enough to edit in memory (heading_to_1984.c) -------------------- */

struct ipm_edit {
    struct arena *arena;
    bool lost;
    struct buf *fields; /* receives the RFC 822 fields carried in the heading, one per line */
    struct mts_marking *dropped, *all_dropped; /* both receive the heading's security labels */
};

/* Each function converts an encoded TLV, and appends its 1984 form to out. */
int ipm_heading_to_1984(struct ipm_edit *e, struct slice heading, struct buf *out);
int ipm_notification_to_1984(struct ipm_edit *e, struct slice notification, struct buf *out);
/* Converts the MessageParameters of a forwarded message. */
int ipm_forwarding_to_1984(struct ipm_edit *e, struct slice parameters, struct buf *out);
