/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes interpersonal messages and notifications from the structs in ipm/ipm.h, and determines
 * the content type and information types that the envelope must declare. Also chooses the character
 * set that represents a text with the least loss.
 *
 * A message may be of any size. The content is not assembled in memory, but is a source that reads
 * the data of each body part on demand. Texts are also read once in advance to determine their
 * length. Read compose.c first. */
#pragma once

#include "ipm/convert/convert.h"
#include "ipm/ipm.h"
#include "text/spelling.h"

struct ipm_written {
    struct ipm_source content; /* valid as long as the arena and the parts' data are */
    int content_type;          /* IPM_CONTENT_P22 if the message uses any 1988 feature */
    struct ipm_types types;    /* for ipm_types_encode(); excludes the types in forwarded data */
    uint64_t replaced;         /* number of characters missing from the chosen character sets */
};

/* Errors: as for ipm_compose(), and read errors from the sources. */
int ipm_write(const struct ipm_message *message, struct arena *arena, struct ipm_written *out);
/* Encodes an EDI message (X.435) from the identifier, the originator and the first recipient, using
 * the first part as the interchange. If any notification is requested, all kinds are requested.
 * *body_type is set to a dotted OID, which is also the encoded information type. */
int edim_write(const struct ipm_message *message, struct arena *arena, struct ipm_source *out,
               const char **body_type);

/* Masks of character sets, as 1 << enum charset. A text in ASCII becomes ia5-text, one in T.61
 * teletex, and any other general-text. */
enum {
    IPM_SETS_8859 = (1 << CHARSET_T61) - 1,               /* includes ASCII */
    IPM_SETS_USUAL = IPM_SETS_8859 | (1 << CHARSET_UTF8), /* the default if the mask is 0 */
};

/* Chooses the set in which a text loses the fewest characters, and among those the first that needs
 * the fewest substitutes. A set for a script other than Latin is chosen only if the text has
 * letters of that script. Returns X4_EINVAL if the text is not UTF-8. */
int ipm_choose_set(const struct ipm_source *utf8, unsigned sets, enum charset *set,
                   struct spelling_cost *cost);
/* Checks that the TLV can be the data of an IPM_PART_OTHER without an oid. Returns X4_EINVAL if
 * not. */
int ipm_check_part(const struct ipm_source *tlv);

/* Appends the content (the TLV of InformationObject) to out. Errors: X4_EINVAL if a field cannot be
 * written as its type demands, X4_EBOUNDS, X4_EMISSING if this_ipm is missing, X4_ESYNTAX if an
 * address cannot be read, X4_ELIMIT if the heading is too large, X4_ENOMEM. After an error out
 * holds what it held before. */
int ipm_compose(const struct ipm_message *message, struct buf *out);

/* Returns P22 if the message uses features that P2 lacks (extended body parts or extensions). O/R
 * names are not examined. */
int ipm_content_type(const struct ipm_message *message);

/* Appends a receipt or non-receipt notification (RN or NRN). */
int ipm_compose_notification(const struct ipm_notification *notification, struct buf *out);
