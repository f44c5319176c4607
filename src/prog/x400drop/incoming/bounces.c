/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the partner of a bounce, and describes the bounce (bounces.h). */
#include "prog/x400drop/incoming/bounces.h"

#include "prog/x400drop/records/records.h"
#include "prog/x400drop/settings/settings.h"

enum { TEXT_MAX = 32 * MIB };

static const char *addressee_of(const json_t *result)
{
    return x4_json_text_or(result, "intended", x4_json_text_or(result, "address", ""));
}

struct partner *bounce_report_partner(struct drop *d, const struct arrival *arrival)
{
    JSON_FOR(result, json_object_get(arrival->entry, "results")) {
        if (!x4_json_flag(result, "delivered"))
            return d->station ? d->station : partner_with_address(d, addressee_of(result));
    }
    return NULL;
}

struct slice bounce_report_text(struct drop *d, const struct arrival *arrival)
{
    const char *id = x4_json_text_or(arrival->entry, "content-identifier", "");
    struct buf text;

    buf_init(&text, TEXT_MAX);
    buf_printf(&text, "The message %s has bounced.\n",
               x4_json_text_or(arrival->entry, "subject-mts-id", ""));
    if (is_id(id))
        buf_printf(&text, "Its file had the ID %s.\n", id);
    buf_u8(&text, '\n');
    JSON_FOR(result, json_object_get(arrival->entry, "results")) {
        if (!x4_json_flag(result, "delivered"))
            buf_printf(&text, "Not delivered to %s: %s.\n", addressee_of(result),
                       x4_json_text_or(json_object_get(result, "cause"), "text", "no reason"));
    }
    buf_text(&text,
             "\nx400drop has no record of this message. Its record may have expired, or the\n"
             "folders may have been restored from an older backup. Look for the message\n"
             "in the status files, the log of x400drop or message tracking, and send the file\n"
             "again if the partner lacks it. Then delete the files of this bounce.\n");
    return arena_keep(&d->context->scratch, &text);
}

struct partner *bounce_enclosure_partner(struct drop *d, const struct ipm_opened *enclosed)
{
    const char *id =
        enclosed->heading
            ? arena_str(&d->context->scratch, enclosed->heading->this_ipm.user_relative_identifier)
            : NULL;
    struct partner *partner = NULL;
    json_t *submission = NULL;

    if (id && is_id(id))
        submission_load(d, id, &submission);
    if (submission)
        partner = partner_named(d, x4_json_text_or(submission, "partner", ""));
    json_decref(submission);
    return partner;
}
