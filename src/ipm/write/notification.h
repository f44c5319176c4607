/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out which receipt and non-receipt notifications a message requests of a recipient, and
 * writes them (X.420 7.1.2, 8). For an EDI message they are the PN and the NN of X.435. */
#pragma once

#include "ipm/open/open.h"

/* The first primary, copy or blind copy recipient with this address, or NULL. Without an address
 * it is the first of whom a notification is requested. */
const struct ipm_recipient_specifier *ipm_find_recipient(const struct ipm_heading *heading,
                                                         const struct or_address *address);
/* Returns the requests as a mask of IPM_REQUEST_*, or 0 if specifier is NULL. */
unsigned ipm_requests_of(const struct ipm_recipient_specifier *specifier);

struct ipm_notice {
    enum ipm_notification_kind kind; /* a non-receipt says that the message was discarded */
    const struct ipm_opened *message;
    const struct ipm_recipient_specifier *specifier; /* which requests the notification */
    const struct or_name *recipient;                 /* who got the message */
    const struct mts_eits *converted;                /* NULL: no conversion took place */
    int64_t time_ms;
    bool automatic;
    bool is_labelled;      /* by its envelope; the subject of a labelled message is not quoted */
    struct slice returned; /* non-receipt: the whole content, or absent */
};
/* Turns a receipt for a refused EDI message into a non-receipt. Returns whether the notification
 * is then requested. It must be called before ipm_notify(). */
bool ipm_notice_settle(struct ipm_notice *notice);
/* Returns who gets the notification, given the originator in the message's envelope. */
const struct or_name *ipm_notice_receiver(const struct ipm_opened *message,
                                          const struct or_name *originator);
/* Appends the content of the notification. Names and identifier are copied from the message octet
 * for octet, so that its originator recognizes them whatever they hold. Errors: those of
 * ber_encode(). */
int ipm_notify(const struct ipm_notice *notice, struct buf *out);
