/* SPDX-License-Identifier: Apache-2.0 */
/* An excerpt is a minimal content with only the identifier, subject and security labels of a
 * message. The MTA stores it with a tracking record, so that the message remains searchable after
 * it has been relayed. For an ATS message, the excerpt also has the priority and filing time, for
 * ats_peek(). For EDI interchanges, it has the control references. */
#pragma once

#include "mts/label.h"

enum { IPM_EXCERPT_MAX = 7026 };
/* The control reference must occur within this many octets of the start of an interchange. */
enum { IPM_EXCERPT_HEADER = 320 };

/* Builds an excerpt, which ipm_open_beginning() can read, from the fields found in the first octets
 * of a content. For a notification, subject-ipm is stored as this-IPM. Returns the length, or 0 if
 * nothing was found. To collect further control references, pass an excerpt that already has some,
 * followed by later octets of the original content. */
size_t ipm_excerpt(struct slice beginning, uint8_t to[IPM_EXCERPT_MAX]);

struct ipm_excerpt_fields {
    struct slice identifier; /* the encoding of this-IPM */
    struct slice subject, references;
};

/* Finds the fields without decoding the excerpt. Returns false if it has to be decoded, because the
 * subject is extended, segmented, too long for X.420, or not printable ASCII. */
bool ipm_excerpt_skim(struct slice excerpt, struct ipm_excerpt_fields *out);
/* Adds the excerpt's security labels to marking. */
void ipm_excerpt_labels(struct slice excerpt, struct mts_marking *marking);
/* Returns the control references as a list such as "4711, 4712", which may be empty. A truncated
 * list ends in "...". */
struct slice ipm_excerpt_references(struct slice excerpt);
/* Removes the first reference from the list, and returns it. */
struct slice ipm_excerpt_next_reference(struct slice *list);
/* Builds an excerpt from only the local part of this-IPM, which is a PrintableString. Returns 0 if
 * the local part is longer than X.420 allows. */
size_t ipm_excerpt_of_identifier(struct slice local, uint8_t to[IPM_EXCERPT_MAX]);
