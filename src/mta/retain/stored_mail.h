/* SPDX-License-Identifier: Apache-2.0 */
/* A stored object as its users see it: the envelope, and the heading of its content. */
#pragma once

#include "ipm/open/open.h"
#include "mts/envelope.h"
#include "store/batch.h"

enum { MTA_HEADING_MAX = 1024 * 1024 }; /* so much of a content is read ahead */

/* Begin with zeros. */
struct mta_mail {
    struct arena arena;
    struct store_object object; /* id 0: none */
    struct mts_apdu apdu;
    struct ipm_opened ipm; /* without a body; all NULL unless it is a readable IPM or IPN */
    const uint8_t *head;   /* the beginning of the content, as read for that */
    size_t head_len;
    bool damaged; /* that read has failed with X4_EDAMAGED */
};

/* Does nothing if it has this object already, as for the next member of a list. Else adds the
 * octets that it decodes to *octets. Errors: those of the store; X4_EDAMAGED is
 * about the envelope. */
int mta_mail_read(struct mta_mail *mail, struct store *store, int64_t object_id, size_t *octets);
/* The same for an object that has been read with its head. It reads only if the heading is longer.
 */
int mta_mail_take(struct mta_mail *mail, struct store *store, const struct store_row *row);
void mta_mail_clear(struct mta_mail *mail);
