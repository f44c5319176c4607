/* SPDX-License-Identifier: Apache-2.0 */
/* Writes interpersonal messages and notifications from the structs of ipm/ipm.h, and says which
 * content type and information types the envelope must declare. It also chooses the character set
 * in which a text loses least.
 *
 * A message may be of any size. Its content is not copied together, but is a source that reads
 * the data of each body part when its turn comes. Texts are also read once beforehand, to learn
 * their length. Begin with compose.c. */
#pragma once

#include "ipm/convert/convert.h"
#include "ipm/ipm.h"
#include "text/spelling.h"

struct ipm_written {
    struct ipm_source content; /* valid as long as the arena and the data behind the parts */
    int content_type;          /* IPM_CONTENT_P22 if anything in it needs that */
    struct ipm_types types;    /* for ipm_types_encode(); without those of forwarded data */
    uint64_t replaced;         /* characters of texts that their set does not have */
};

/* Errors: those of ipm_compose() and of the sources; X4_ELIMIT. */
int ipm_write(const struct ipm_message *message, struct arena *arena, struct ipm_written *out);
/* Writes an EDI message (X.435) from the identifier, the originator and the first recipient, with
 * the source of the first part as its interchange. Any request asks for all notifications.
 * *body_type is in dots, and is also the encoded information type. */
int edim_write(const struct ipm_message *message, struct arena *arena, struct ipm_source *out,
               const char **body_type);

/* Masks of character sets, as 1 << enum charset. A text in ASCII becomes ia5-text, one in T.61
 * teletex, and any other general-text. */
enum {
    IPM_SETS_8859 = (1 << CHARSET_T61) - 1,               /* with ASCII */
    IPM_SETS_USUAL = IPM_SETS_8859 | (1 << CHARSET_UTF8), /* what 0 stands for */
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
 * address cannot be read, X4_ENOMEM. After an error out holds what it held before. */
int ipm_compose(const struct ipm_message *message, struct buf *out);

/* P22 is needed when the message uses what P2 does not have (extended body parts, extensions).
 * Names are not looked at. */
int ipm_content_type(const struct ipm_message *message);

/* Appends a receipt or non-receipt notification (RN or NRN). */
int ipm_compose_notification(const struct ipm_notification *notification, struct buf *out);
