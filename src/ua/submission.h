/* SPDX-License-Identifier: Apache-2.0 */
/* Helpers for composing a message with a form (form.h): the message identifier, checks of the
 * subject, the body part for a text, and the first line of POST /v1/messages. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/source/source.h"

#include <jansson.h>

#define UA_SUBMISSION_TYPE "application/vnd.x400d.submission"

enum {
    UA_IDENTIFIER_MAX = 64, /* ub-local-ipm-identifier */
    UA_SUBJECT_MAX = 256,   /* ub-extended-subject-length, in characters */
    UA_PARTS_MAX = 256,
    UA_ARENA_MAX = 2040 * 1024 * 1024,
};

/* Makes a message identifier (this-IPM) from the time and random bits, so that it is unique for the
 * originator. */
void ua_new_identifier(char text[UA_IDENTIFIER_MAX + 1]);
bool ua_is_identifier(const char *text);
bool ua_subject_fits(const char *subject);
/* Returns true if the subject can be encoded in T.61 without loss. Otherwise, user agents that do
 * not support extended subjects show substitutes for some characters. */
bool ua_subject_is_teletex(const char *subject);

enum ua_text_origin { UA_TYPED, UA_FROM_FILE };
/* Returns the body part for a text. EDI interchanges and VDA records keep their line ends. An
 * interchange or XML document from a file is not recoded. A typed one is written in the encoding
 * that it declares; refuse it first if it does not fit (encoding_check.h). */
struct ipm_new_part ua_text_part(struct slice utf8, enum ua_text_origin origin);
/* For a part whose data is a content to forward, sets its kind to message or notification. The
 * errors are those of ipm_open(). */
int ua_set_forwarded_kind(struct ipm_new_part *part);

/* Appends the envelope as the line of JSON that precedes the content in a submission, with length
 * as its content-length. */
int ua_envelope_line(json_t *envelope, int64_t length, struct buf *out);
