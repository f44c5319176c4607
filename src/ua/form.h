/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the form in which somebody writes a message or probe in the web interface (Form in
 * web/src/mail.d.ts), and turns it into submissions for the MTA's API. */
#pragma once

#include "mts/time.h"
#include "ua/ats.h"
#include "ua/submission.h"

enum { UA_RECIPIENTS_MAX = 100 }; /* in each of to, cc and bcc */

struct ua_form {
    /* The caller sets these members, and zeroes all others. */
    json_t *json;
    struct slice octets; /* the attachments one after the other, then the content to forward */
    const char *originator, *identifier;
    int64_t now_ms;
    int64_t delivered_ms; /* of the content to forward */

    /* After an error. */
    const char *field;
    char why[512];

    struct ipm_message message;
    struct ats ats;
    struct ipm_person from, to[UA_RECIPIENTS_MAX], cc[UA_RECIPIENTS_MAX], bcc[UA_RECIPIENTS_MAX];
    struct ipm_new_part parts[UA_PARTS_MAX];
    uint8_t quoted_subject[UA_SUBJECT_MAX];
    char delivered[MTS_UTCTIME_LEN + 1];
};

/* Returns the first line of a request's body, parsed as JSON, and sets *octets to what follows it.
 * Returns NULL if there is no such line. */
json_t *ua_form_split(struct slice body, struct slice *octets);
/* Checks the form and prepares the message. If it returns false, the members field and why say what
 * is wrong. */
bool ua_form_read(struct ua_form *form);
/* The number of submissions: one for to and cc, if there are any, and one for each blind copy. */
size_t ua_form_copies(const struct ua_form *form);
/* Returns the only recipient of a blind copy, or NULL if this is the copy for to and cc. */
const struct ipm_person *ua_form_blind(const struct ua_form *form, size_t copy);
/* Appends the body of POST /v1/messages, or of POST /v1/probes. */
int ua_form_write(const struct ua_form *form, size_t copy, struct buf *out);
