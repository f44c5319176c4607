/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the message for a file by filling in a form (ua/form.h). */
#include "prog/x400drop/outgoing/compose.h"

#include "prog/x400drop/outgoing/ats_file.h"
#include "ua/file_part.h"

static int put_body(struct ua_form *form, const json_t *submission, const struct ipm_source *octets)
{
    const struct ua_file file = {x4_json_text_or(submission, "send-as", "text"),
                                 x4_json_text(submission, "file"), octets, CHARSET_NONE};

    form->message.part_count = 1;
    return ua_pack_file(file, form->arena, form->parts);
}

/* Conversion is prohibited, because a non-delivery report is better than a file that was changed in
 * transit. */
static json_t *form_of(const json_t *submission)
{
    const json_t *own = json_object_get(submission, "own");

    return json_pack("{s:[s*], s:s*, s:s, s:s, s:b, s:{s:s, s:b}}", "to",
                     x4_json_text(submission, "to"), "subject", x4_json_text(submission, "subject"),
                     "report", x4_json_text(own, "report"), "priority",
                     x4_json_text(own, "priority"), "receipt", x4_json_flag(own, "receipt"),
                     "envelope", "content-identifier", x4_json_text(submission, "id"),
                     "conversion-prohibited", true);
}

int compose_submission(struct context *context, const json_t *submission,
                       const struct ipm_source *file, struct outgoing_message *message)
{
    struct ua_form form = {form_of(submission), .originator = x4_json_text(submission, "from"),
                           .identifier = x4_json_text(submission, "id"),
                           .arena = &context->scratch};
    struct ipm_source content = {.len = 0};
    const bool is_ats = x4_json_text_is(submission, "send-as", "ats");
    json_t *envelope;
    int error;

    if (is_ats)
        error = ats_file_compose(context, submission, file, &form);
    else
        error = put_body(&form, submission, file);
    envelope = ua_form_envelope(&form, 0);
    if (!error && !form.json)
        error = X4_ENOMEM;
    if (!error && !is_ats && !ua_form_prepare(&form))
        error = X4_ENOMEM;
    if (!error)
        error = ua_form_content(&form, 0, envelope, &context->scratch, &content);
    message->envelope = envelope;
    message->content = content;
    json_decref(form.json);
    if (error == X4_EINVAL && *form.why)
        return context_fail(context, error, "%s: %s",
                            form.field ? form.field : "invalid ATS message", form.why);
    if (error == X4_EUNSUPP)
        return context_fail(context, X4_EINVAL, UA_NOT_TEXT);
    if (error)
        return context_fail(context, error == X4_EIO || error == X4_ENOMEM ? error : X4_EINVAL,
                            "cannot create a message from the file: %s", x4_strerror(error));
    return X4_OK;
}
