/* SPDX-License-Identifier: Apache-2.0 */
/* The one composer. A form is the JSON in which somebody writes a message or probe in the web
 * interface (Form in web/src/mail.d.ts); options and drop folders fill in the same. It becomes one
 * submission for to and cc, and one for each blind copy, so that no heading, envelope or report
 * reveals that to the others. Our own programs may add members that the web interface may not:
 *
 *     non-receipt, reply-requested   true
 *     importance, sensitivity        the word of the option
 *     obsoletes, related             arrays of what in-reply-to is
 *     envelope                       members for the envelope, which overrule the composer's
 *
 * They may also give a recipient as {address, alternate}. */
#pragma once

#include "mts/time.h"
#include "ua/ats.h"
#include "ua/submission.h"

enum { UA_RECIPIENTS_MAX = 100 }; /* in each of to, cc and bcc of the web interface */

struct ua_form {
    /* The caller sets these members, and zeroes all others. */
    json_t *json;
    struct slice octets; /* the attachments one after the other, then the content to forward */
    const char *originator, *identifier;
    int64_t now_ms;
    int64_t delivered_ms; /* of the content to forward */
    struct arena *arena;
    const struct ats *answered; /* see struct ua_ats_request */

    /* After an error. */
    const char *field;
    char why[512];

    struct ipm_message message;
    struct ats ats;
    struct ipm_person from;
    struct ipm_new_part parts[UA_PARTS_MAX];
    uint8_t quoted_subject[UA_SUBJECT_MAX];
    char delivered[MTS_UTCTIME_LEN + 1];
};

/* Returns the first line of a request's body, parsed as JSON, and sets *octets to what follows it.
 * Returns NULL if there is no such line. */
json_t *ua_form_split(struct slice body, struct slice *octets);
/* Prepares the message, whose body the caller has put into parts and message.part_count. If it
 * returns false, the members field and why say what is wrong. */
bool ua_form_prepare(struct ua_form *form);
/* The same for a form of the web interface, which is checked first, and has its body in octets. */
bool ua_form_read(struct ua_form *form);
/* The notifications that a prepared message asks of each recipient: IPM_REQUEST_*. */
unsigned ua_form_requests(const struct ua_form *form);
/* The number of submissions: one for to and cc, if there are any, and one for each blind copy. */
size_t ua_form_copies(const struct ua_form *form);
/* Returns the only recipient of a blind copy, or NULL if this is the copy for to and cc. */
const char *ua_form_blind(const struct ua_form *form, size_t copy);
/* This needs no preparation, so it also serves for a content that is not composed here. */
json_t *ua_form_envelope(const struct ua_form *form, size_t copy);
/* Writes the content of a prepared form, and its types into the envelope. It is valid as long as
 * the arena and the parts' data. Errors: those of ipm_write(). */
int ua_form_content(const struct ua_form *form, size_t copy, json_t *envelope, struct arena *arena,
                    struct ipm_source *content);
/* Appends the body of POST /v1/messages, or of POST /v1/probes. */
int ua_form_write(const struct ua_form *form, size_t copy, struct buf *out);
