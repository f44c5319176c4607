/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes a content that a neighbour has re-encoded, for circles.c. An IPM or EDIM is
 * identified by decoded values. The checksum stands in for these if the content has another type,
 * or if its heading cannot be read. */
#pragma once

#include "mta/work/work.h"

/* How the originator in the heading relates to the originator in the envelope. */
enum mta_authorship { MTA_AUTHOR_UNKNOWN, MTA_AUTHOR_IS_ORIGINATOR, MTA_AUTHOR_IS_ANOTHER };

struct mta_fingerprint {
    /* The content has an identifier of its own, so two people do not write the same content by
     * chance. */
    bool names_itself;
    /* A digest of the identifier, the author, the subject and the body; for a long body, the
     * checksum. The identifier alone is not enough, because some programs use the same one for all
     * messages. */
    struct slice content;
    /* A digest of the identifier and the author, which a conversion of the text does not change.
     * Without an author, it equals `content`. */
    struct slice message;
    enum mta_authorship authorship;
};

/* Returns the fingerprint of the message that has arrived or was submitted, also if the work is
 * derived from that message. Never returns NULL; a lack of memory becomes the work's error. */
const struct mta_fingerprint *mta_fingerprint_of(struct mta_work *work);
