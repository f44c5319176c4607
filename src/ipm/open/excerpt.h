/* SPDX-License-Identifier: Apache-2.0 */
/* An excerpt is a tiny content with only the identifier, subject and security labels of a message.
 * The MTA stores it with a tracking record, so that the message can be searched for after it has
 * left. Of an ATS message it also has the priority and the filing time, for ats_glance(). Of EDI
 * interchanges it has the control references. */
#pragma once

#include "mts/label.h"

enum { IPM_EXCERPT_MAX = 7026 };
enum { IPM_EXCERPT_HEADER = 320 }; /* An interchange has its reference within so many octets. */

/* Writes a content for ipm_open_beginning() whose heading has only those, as far
 * as they lie within beginning, the first octets of the original. For a notification, its
 * subject-ipm is written as this-IPM. Returns the length, or 0 if nothing was found. An excerpt
 * with control references may be followed by later octets of its original, to add theirs. */
size_t ipm_excerpt(struct slice beginning, uint8_t to[IPM_EXCERPT_MAX]);
void ipm_excerpt_labels(struct slice excerpt, struct mts_marking *marking); /* adds them */
/* Returns a list such as "4711, 4712", which may be empty. A list that is full ends in "...". */
struct slice ipm_excerpt_references(struct slice excerpt);
struct slice ipm_excerpt_next_reference(struct slice *list); /* takes the first one off */
/* Writes such a content for a message that is known only by the local part of this-IPM, which is a
 * PrintableString. Returns 0 if that is longer than X.420 allows. */
size_t ipm_excerpt_of_identifier(struct slice local, uint8_t to[IPM_EXCERPT_MAX]);
