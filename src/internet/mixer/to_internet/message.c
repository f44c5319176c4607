/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the conversion of an X.400 message to Internet mail. It checks the envelope, has the mail
 * built as a draft (draft.h) and sends it, or fails the recipients if the content cannot be
 * converted. It also unwraps S/MIME contents, and converts the content that a report returns. Read
 * this file first. */
#include "internet/mixer/to_internet/message.h"

#include "internet/mixer/notice/notice.h"
#include "internet/mixer/notice/sent.h"
#include "internet/mixer/outcome.h"
#include "internet/mixer/to_internet/draft.h"
#include "ipm/show/show.h"

static const struct ipm_heading empty = {.importance = IPM_IMPORTANCE_NORMAL};

static void refuse_malformed(struct draft *d)
{
    draft_refuse(d, MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR, "its content is malformed");
}

static void convert_ipm(struct draft *d, struct draft_message *message)
{
    if (!draft_open(d, &d->content, message) || !message->ipm.heading) {
        refuse_malformed(d);
        return;
    }
    draft_trace(d);
    draft_envelope_fields(d, message);
    draft_labels(d, message);
    draft_message(d, message);
}

/* S/MIME as a content of its own (RFC 3855) has no heading, and is not converted. */
static void unwrap_smime(struct draft *d, struct draft_message *message)
{
    const bool is_mime = envelope_content(d->envelope) == CONTENT_MIME;
    struct draft_body body = {.source = d->content};

    message->ipm.heading = &empty;
    if (is_mime)
        body.from = carried_read(d, &d->content, &message->fields);
    draft_trace(d);
    draft_envelope_fields(d, message);
    draft_labels(d, message);
    draft_heading(d, message);
    if (!is_mime)
        draft_file(d, "application/pkcs7-mime", "smime.p7m", &d->content);
    else if (!body.from)
        refuse_malformed(d);
    else if (!draft_entity(d, &message->fields, body))
        draft_file(d, "application/octet-stream", "message.eml", &d->content);
}

static bool has_any(const char *const *addresses, size_t count)
{
    while (count && !addresses[count - 1])
        count--;
    return count > 0;
}

static void convert(struct draft *d, const struct mixer_mail_sink *sink,
                    struct mixer_outcome *outcomes)
{
    const size_t count = d->envelope->recipients.count;
    const char **addresses = draft_array(d, count, sizeof(*addresses));
    struct draft_message message = {0};
    int error;

    if (!addresses)
        return;
    error = mixer_check_envelope(d->m, d->envelope, d->content.len, outcomes, addresses);
    if (!draft_ok(d, error) || !has_any(addresses, count))
        return;
    if (envelope_content(d->envelope) == CONTENT_IPM)
        convert_ipm(d, &message);
    else
        unwrap_smime(d, &message);
    if (d->marked_multipart)
        draft_end_multipart(d, d->marked_multipart);
    for (size_t i = 0; d->marking.rank && i < count; i++) {
        if (addresses[i])
            mixer_outcome_set(&outcomes[i], MIXER_PASSED, d->marking.words);
    }
    if (draft_ok(d, X4_OK))
        draft_send(d, &message, addresses, sink);
}

int mixer_message_to_internet(const struct mixer *m, const struct mixer_object *object,
                              const struct mixer_mail_sink *sink, struct mixer_outcome *outcomes)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(object->apdu);
    struct draft d;

    draft_init(&d, m, envelope, object->content);
    if (draft_ok(&d, mixer_has_envelope(m, object->apdu, &d.is_retry)))
        convert(&d, sink, outcomes);
    draft_free(&d);
    if (d.refusal.fate != MIXER_FAILED)
        return d.error;
    for (size_t i = 0; i < envelope->recipients.count; i++) {
        if (mts_responsible(BER_ITEM(envelope->recipients, struct mts_recipient, i)) &&
            outcomes[i].fate != MIXER_FAILED && outcomes[i].fate != MIXER_DROPPED)
            outcomes[i] = d.refusal;
    }
    return X4_OK;
}

int mixer_write_returned(const struct mixer *m, const struct ipm_source *content,
                         const struct mixer_mail_sink *sink)
{
    struct draft_message message;
    struct draft d;

    draft_init(&d, m, NULL, content);
    if (draft_open(&d, &d.content, &message) && message.ipm.heading) {
        draft_labels(&d, &message);
        draft_message(&d, &message);
    } else {
        refuse_malformed(&d);
    }
    if (draft_ok(&d, X4_OK) && sink)
        draft_write(&d, SLICE_NONE, sink);
    draft_free(&d);
    return d.error;
}

/* Exports a content as a text rendering with the original attached. Used for notifications, and for
 * signed, malformed and unsupported contents. */
static void show_and_attach(struct draft *d, struct draft_message *message)
{
    struct ipm_source inner;
    const bool is_signed = ipm_signed_content(&d->content, d->m->arena, &inner) == X4_OK;
    unsigned multipart;

    if (!draft_open(d, is_signed ? &inner : &d->content, message) || !message->ipm.heading)
        *message = (struct draft_message){
            .ipm = {.heading = &empty,
                    .subject = message->ipm.ipn ? "X.400 notification" : "X.400 content"}};
    message->ipm.part_count = 0; /* forces any security marking into a separate part */
    draft_envelope_fields(d, message);
    draft_labels(d, message);
    draft_heading(d, message);
    multipart = draft_begin_multipart(d, SLICE_LIT("mixed"), SLICE_NONE);
    draft_next_part(d, multipart);
    if (ipm_show_source(&d->content, IPM_SHOW_ALL, d->value.max / 2, d->m->now_ms, &d->value))
        buf_reset(&d->value);
    buf_text(&d->value, "\nThis X.400 content was not converted. It is attached unchanged.\n");
    mime_put_text_part(&d->text, "text/plain", buf_view(&d->value));
    buf_reset(&d->value);
    draft_next_part(d, multipart);
    draft_file(d, "application/octet-stream", "content.ber", &d->content);
    draft_end_multipart(d, multipart);
}

static int export_as(void (*make)(struct draft *d, struct draft_message *message),
                     const struct mixer *m, const struct mixer_object *object,
                     const struct mixer_mail_sink *sink)
{
    struct draft d;

    draft_init(&d, m, mts_apdu_envelope(object->apdu), object->content);
    make(&d, &(struct draft_message){0});
    if (d.marked_multipart)
        draft_end_multipart(&d, d.marked_multipart);
    d.sending = draft_ok(&d, X4_OK);
    draft_write(&d, SLICE_NONE, sink);
    draft_free(&d);
    return d.refusal.fate == MIXER_FAILED ? X4_EUNSUPP : d.error;
}

static int export_completely(const struct mixer *m, const struct mixer_object *object,
                             const struct mixer_mail_sink *sink)
{
    const struct mts_envelope *e = mts_apdu_envelope(object->apdu);
    struct ipm_opened ipm;

    if (!e || envelope_content(e) != CONTENT_IPM)
        return X4_EUNSUPP;
    /* A receipt has no body parts, unless it returns the message. */
    if (ipm_open_interpersonal(object->content, m->arena, &ipm) == X4_OK && ipm.ipn &&
        !ipm.returned.len)
        return export_as(show_and_attach, m, object, sink);
    return export_as(convert_ipm, m, object, sink);
}

int mixer_export(const struct mixer *m, const struct mixer_object *object,
                 const struct mixer_mail_sink *sink)
{
    const struct mts_envelope *e = mts_apdu_envelope(object->apdu);
    struct mixer_outcome outcome;
    struct ipm_opened inner;
    int error = X4_EUNSUPP;

    if (m->must_be_complete)
        return export_completely(m, object, sink);
    if (!e) {
        error = mixer_report_to_internet(m, object, sink, &outcome);
        if (error)
            return error;
        return outcome.fate == MIXER_PASSED ? X4_OK : X4_EUNSUPP;
    }
    /* Signed X.400 content is not exported as S/MIME, because mail clients could not read it. */
    if (envelope_content(e) == CONTENT_IPM)
        error = export_as(convert_ipm, m, object, sink);
    else if (envelope_content(e) != CONTENT_OTHER &&
             ipm_open_for_reader(object->content, m->arena, &inner) != X4_OK)
        error = export_as(unwrap_smime, m, object, sink);
    if (error == X4_EUNSUPP)
        error = export_as(show_and_attach, m, object, sink);
    /* show_and_attach() takes any content, unless its heading exceeds the limits of a mail. */
    return error == X4_EUNSUPP ? X4_ELIMIT : error;
}
