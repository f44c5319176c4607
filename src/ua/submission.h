/* SPDX-License-Identifier: Apache-2.0 */
/* From an interpersonal message to what POST /v1/messages takes, for x400ctl and x400-admin. */
#pragma once

#include "ipm/ipm.h"

#include <jansson.h>

#define UA_SUBMISSION_TYPE "application/vnd.x400d.submission"

enum {
    UA_IDENTIFIER_MAX = 64, /* ub-local-ipm-identifier */
    UA_SUBJECT_MAX = 256,   /* ub-extended-subject-length, in characters */
    UA_PARTS_MAX = 256,
};

/* Makes a message identifier (this-IPM) from the time and random bits, so that it is unique for the
 * originator. */
void ua_new_identifier(char text[UA_IDENTIFIER_MAX + 1]);
bool ua_is_identifier(const char *text);
bool ua_subject_fits(const char *subject);
/* False: a user agent that does not know extended subjects shows substitutes that say less. */
bool ua_subject_is_teletex(const char *subject);

enum ua_text_origin { UA_TYPED, UA_FROM_FILE };
/* Returns the body part for a text. An EDI interchange keeps its line ends. One from a file keeps
 * all its octets, while a typed one is written in the character set that it names. */
struct ipm_new_part ua_text_part(struct slice utf8, enum ua_text_origin origin);
/* Sets the kind of a part whose data is a content to forward. Errors: those of ipm_open(). */
int ua_set_forwarded_kind(struct ipm_new_part *part);

/* An element of the envelope's recipients. */
json_t *ua_recipient(const char *address, const char *report);
/* Writes the content into an empty buffer, and its types into the envelope. blind is the recipient
 * of a blind copy, or NULL. Each blind copy is a submission of its own, so that no heading,
 * envelope or report reveals it to the others. Errors: those of ipm_compose(). */
int ua_compose(const struct ipm_message *message, const struct ipm_person *blind, json_t *envelope,
               struct buf *content);
/* Appends the line that goes before a content of this length. */
int ua_envelope_line(json_t *envelope, int64_t length, struct buf *out);
