/* SPDX-License-Identifier: Apache-2.0 */
/* Writes interpersonal messages and notifications from the structs of ipm/ipm.h, and says which
 * content type and information types the envelope must declare.
 *
 * A message may be of any size. Its content is not copied together, but is a source that reads
 * the data of each body part when its turn comes. Texts are also read once beforehand, to learn
 * their length. Begin with compose.c. */
#pragma once

#include "ipm/convert/convert.h"
#include "ipm/ipm.h"
#include "text/spelling.h"

struct ipm_written {
    struct ipm_source content; /* needs the arena, the parts' data and what their sources read */
    int content_type;          /* IPM_CONTENT_P22 if anything in it needs that */
    struct ipm_types types;    /* for ipm_types_encode(); without those of forwarded data */
    uint64_t replaced;         /* characters of texts that their set does not have */
};

/* Errors: those of ipm_compose() and of the sources; X4_ELIMIT. */
int ipm_write(const struct ipm_message *message, struct arena *arena, struct ipm_written *out);

/* Sets, as 1 << enum charset. ASCII makes ia5-text, T.61 teletex, the others general-text. */
enum {
    IPM_SETS_8859 = (1 << CHARSET_T61) - 1,               /* with ASCII */
    IPM_SETS_USUAL = IPM_SETS_8859 | (1 << CHARSET_UTF8), /* what 0 stands for */
};

/* The first of the sets in which a text loses the fewest characters, and then needs the fewest
 * substitutes. That of a script other than Latin is only for a text with letters of it.
 * X4_EINVAL: it is not UTF-8. */
int ipm_choose_set(const struct ipm_source *utf8, unsigned sets, enum charset *set,
                   struct spelling_cost *cost);
/* Is it fit to be the data of IPM_PART_OTHER without an oid? X4_EINVAL: no. */
int ipm_check_part(const struct ipm_source *tlv);

/* Appends the content (the TLV of InformationObject) to out. Errors: X4_EINVAL a field is not
 * writable as its type wants it, X4_EBOUNDS, X4_EMISSING no this_ipm, X4_ESYNTAX an address
 * cannot be read, X4_ENOMEM. After an error out holds what it held before. */
int ipm_compose(const struct ipm_message *message, struct buf *out);

/* P22 is needed when the message uses what P2 does not have (extended body parts, extensions).
 * Names are not looked at. */
int ipm_content_type(const struct ipm_message *message);

/* Appends an RN or NRN. */
int ipm_compose_notification(const struct ipm_notification *notification, struct buf *out);
