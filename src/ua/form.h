/* SPDX-License-Identifier: Apache-2.0 */
/* Composes messages and probes for all user agents. The input is a form: the JSON that the mail
 * API accepts (OutgoingMessage in api/spec/types), which the command-line programs and x400drop
 * also build. A form becomes one submission for to and cc, and one for each bcc recipient, so that
 * no heading, envelope or report reveals a bcc recipient to the others. Our own programs may set
 * these additional members, which the mail API rejects:
 *
 *     non-receipt, reply-requested   true
 *     importance, sensitivity        the value of the command-line option
 *     obsoletes, related             arrays of identifiers in the format of in-reply-to
 *     names                          the display names of recipients, by address
 *     envelope                       members that override those of the generated envelope
 *
 * They may also specify a recipient as {address, alternate}. */
#pragma once

#include "mts/time.h"
#include "ua/ats.h"
#include "ua/submission.h"

enum { UA_RECIPIENTS_MAX = 100 }; /* the mail API's limit for each of to, cc and bcc */
enum { UA_FORM_LINE_MAX = 256 * 1024 };

struct ua_form {
    /* The caller sets these members, and zeroes all others. */
    json_t *json;
    struct slice octets; /* the attachments one after the other, then the content to forward */
    const char *originator, *identifier;
    int64_t now_ms;
    int64_t delivered_ms; /* the delivery time of the message to forward */
    struct arena *arena;
    const struct ats *answered; /* see struct ua_ats_request */

    /* After an error: the name of the invalid field, and the error message. */
    const char *field;
    char why[512];
    bool needs_extended; /* Setting the field "extended" would fix the error. */
    char warnings[1024]; /* from ua_form_read(): as many as fit, each followed by a line feed */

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
/* Prepares the message. The caller must have set the body in parts and message.part_count. Returns
 * false on error, with the details in form->field and form->why. */
bool ua_form_prepare(struct ua_form *form);
/* Checks the names and types of the members of form->json, and the number of recipients. Errors are
 * reported as by ua_form_prepare(). */
bool ua_form_check_members(struct ua_form *form);
/* Converts attachments of the form {name, content} to {name, length}, and appends their decoded
 * contents to `octets`. Errors are reported as by ua_form_prepare(). */
bool ua_form_detach_files(struct ua_form *form, struct buf *octets);
/* Like ua_form_prepare(), for a form from the mail API. It validates the form first, and builds
 * the body from the form and form->octets. */
bool ua_form_read(struct ua_form *form);
/* Returns the notifications that a prepared message requests, as IPM_REQUEST_* flags. */
unsigned ua_form_requests(const struct ua_form *form);
/* Returns the address of an item of to, cc or bcc. */
const char *ua_form_address(const json_t *recipient);
/* The number of submissions: one for to and cc, if there are any, and one for each blind copy. */
size_t ua_form_copies(const struct ua_form *form);
/* Returns the only recipient of a blind copy, or NULL if this is the copy for to and cc. */
const char *ua_form_bcc_recipient(const struct ua_form *form, size_t copy);
/* Returns the envelope for one submission. The form need not be prepared, so this also works for a
 * content that was composed elsewhere. */
json_t *ua_form_envelope(const struct ua_form *form, size_t copy);
/* Encodes the content of a prepared form, and adds its content type and encoded information types
 * to the envelope. The content is valid as long as the arena and the parts' data. Returns the
 * errors of ipm_write(). */
int ua_form_content(const struct ua_form *form, size_t copy, json_t *envelope, struct arena *arena,
                    struct ipm_source *content);
/* Appends the body of POST /v1/messages, or of POST /v1/probes. */
int ua_form_write(const struct ua_form *form, size_t copy, struct buf *out);

/* Decodes the member "encoded" of an identifier, which takes precedence over its other members.
 * The result is absent unless the text is an IPMIdentifier in base64. */
struct slice ua_encoded_identifier(const char *base64, struct arena *arena);
