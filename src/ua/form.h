/* SPDX-License-Identifier: Apache-2.0 */
/* The Administrator's form for a message or probe (Form in web/src/mail.d.ts), checked and turned
 * into submissions. */
#pragma once

#include "mts/time.h"
#include "ua/submission.h"

enum { UA_RECIPIENTS_MAX = 100 }; /* in each of to, cc and bcc */

struct ua_form {
    /* Given by the caller, with all else zero. */
    json_t *json;
    struct slice octets; /* the attachments one after the other, then the content to forward */
    const char *originator, *identifier;
    int64_t now_ms;
    int64_t delivered_ms; /* of the content to forward */

    /* After an error. */
    const char *field;
    char why[512];

    struct ipm_message message;
    struct ipm_person from, to[UA_RECIPIENTS_MAX], cc[UA_RECIPIENTS_MAX], bcc[UA_RECIPIENTS_MAX];
    struct ipm_new_part parts[UA_PARTS_MAX];
    uint8_t quoted_subject[UA_SUBJECT_MAX];
    char delivered[MTS_UTCTIME_LEN + 1];
};

/* The first line of a body as JSON, and the octets after it. NULL: it has no such line. */
json_t *ua_form_split(struct slice body, struct slice *octets);
/* False: field and why tell what is wrong. */
bool ua_form_read(struct ua_form *form);
/* The number of submissions: one for to and cc, if there are any, and one for each blind copy. */
size_t ua_form_copies(const struct ua_form *form);
/* The only recipient of that copy, or NULL for the open one. */
const struct ipm_person *ua_form_blind(const struct ua_form *form, size_t copy);
/* Appends the body of POST /v1/messages, or of POST /v1/probes. */
int ua_form_write(const struct ua_form *form, size_t copy, struct buf *out);
