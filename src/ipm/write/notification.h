/* SPDX-License-Identifier: Apache-2.0 */
/* Which notifications a message asks of a recipient, and writing them (X.420 7.1.2, 8). */
#pragma once

#include "ipm/open/open.h"

/* The first primary, copy or blind copy recipient with this address, or NULL. */
const struct ipm_recipient_specifier *ipm_find_recipient(const struct ipm_heading *heading,
                                                         const struct or_address *address);
/* IPM_REQUEST_*; none for NULL. */
unsigned ipm_requests_of(const struct ipm_recipient_specifier *specifier);

struct ipm_notice {
    enum ipm_notification_kind kind; /* a non-receipt says that the message was discarded */
    const struct ipm_opened *message;
    const struct ipm_recipient_specifier *specifier; /* that asks for it */
    const struct or_name *recipient;                 /* who got the message */
    const struct mts_eits *converted;                /* NULL: it was not */
    int64_t time_ms;
    bool automatic;
    struct slice returned; /* non-receipt: the whole content, or absent */
};
/* Appends the content. Names and identifier are the octets of the message, so that its originator
 * recognizes them whatever they hold. Errors: those of ber_encode(). */
int ipm_notify(const struct ipm_notice *notice, struct buf *out);
