/* SPDX-License-Identifier: Apache-2.0 */
#include "mixer/notice/letter.h"

#include "base/limits.h"
#include "mime/write.h"
#include "mixer/identifier.h"
#include "mixer/result.h"
#include "mixer/to_internet/message.h"
#include "text/decoder.h"

/* A returned message can hold a forwarded notice, so these differ. */
#define SENT      MIME_BOUNDARY_PREFIX "report"
#define FORWARDED MIME_BOUNDARY_PREFIX "notice"

void letter_init(struct letter *l, const struct mixer *m, const char *type)
{
    *l = (struct letter){.m = m, .type = type};
    buf_init(&l->header, LIMIT_MIXER_NOTICE);
    buf_init(&l->words, LIMIT_MIXER_NOTICE);
    buf_init(&l->fields, LIMIT_MIXER_NOTICE);
    buf_init(&l->value, LIMIT_MIXER_NOTICE);
}

void letter_note(struct letter *l, int error)
{
    if (!l->error) /* a full arena would be full again */
        l->error = error == X4_ENOMEM ? arena_error(l->m->arena) : error;
}

static int release(struct letter *l)
{
    buf_free(&l->header);
    buf_free(&l->words);
    buf_free(&l->fields);
    buf_free(&l->value);
    return l->error;
}

/* ---- pieces ---------------------------------------------------------------------------------- */

void letter_field(struct letter *l, const char *name, const char *prefix, const char *text)
{
    if (!text)
        return;
    buf_printf(&l->value, "%s%s", prefix, text);
    mime_put_built(&l->fields, name, &l->value);
}

void letter_time_field(struct letter *l, const char *name, struct slice utctime)
{
    struct mixer_time t;

    if (mixer_utctime_read(utctime, l->m->now_ms, &t))
        letter_field(l, name, "", mixer_date(t).text);
}

void letter_quote(struct letter *l, const char *words, struct slice teletex)
{
    if (teletex.len == 0)
        return;
    charset_to_utf8(teletex, CHARSET_T61, &l->value);
    letter_note(l, l->value.error);
    buf_text(&l->words, words);
    utf8_put_safe(buf_view(&l->value), 1, &l->words);
    buf_u8(&l->words, '\n');
    buf_reset(&l->value);
}

const char *letter_address(struct letter *l, const struct or_name *name, enum address_role role)
{
    struct address_result r;

    if (!name || or_address_absent(&name->address))
        return NULL;
    letter_note(l, mixer_address_to_internet(l->m, &name->address, role, &r));
    return l->error || r.refusal || r.internet.len == 0 ? NULL : (const char *)r.internet.p;
}

void letter_trace(struct letter *l, const struct ber_list *trace, const struct ber_list *extensions)
{
    letter_note(l, mixer_put_trace(l->m, trace, extensions, &l->header));
    mime_put_field(&l->header, "Date", slice_str(mixer_date(mixer_trace_time(l->m, trace)).text));
}

/* A notice that is refused for its size is lost, as nobody is told. */
void letter_return(struct letter *l, const struct ipm_source *content)
{
    if (content && content->len > 0 && content->len <= LIMIT_MIXER_RETURNED) {
        const int error = mixer_write_returned(l->m, content, NULL);

        if (!error)
            l->returned = content;
        else if (error != X4_ESYNTAX)
            letter_note(l, error);
    }
    if (l->returned)
        buf_text(&l->words, "\nThe original message follows.\n");
}

/* ---- the whole ------------------------------------------------------------------------------- */

/* Appends the body to the header, up to where a returned message or the last boundary follows. */
static void assemble(struct letter *l, const char *boundary)
{
    struct buf *out = &l->header;

    buf_text(out, "Auto-Submitted: auto-replied\r\nMIME-Version: 1.0\r\n");
    if (l->type)
        buf_printf(out, "Content-Type: multipart/report; report-type=%s;\r\n", l->type);
    else
        buf_text(out, "Content-Type: multipart/mixed;");
    buf_printf(out, " boundary=\"%s\"\r\n\r\n--%s\r\n", boundary, boundary);
    mime_put_text_part(out, "text/plain", buf_view(&l->words));
    if (l->type) {
        buf_printf(out, "\r\n--%s\r\nContent-Type: message/%s\r\n\r\n", boundary, l->type);
        buf_slice(out, buf_view(&l->fields));
    }
    if (l->returned) {
        buf_printf(out, "\r\n--%s\r\nContent-Type: message/rfc822\r\n\r\n", boundary);
    } else if (l->returned_header) {
        buf_printf(out, "\r\n--%s\r\n", boundary);
        mime_put_text_part(out, "text/rfc822-headers", slice_str(l->returned_header));
    }
    letter_note(l, l->value.error);
    letter_note(l, l->words.error);
    letter_note(l, l->fields.error);
    letter_note(l, out->error);
}

static int transmit(const struct letter *l, const struct mixer_transaction *transaction,
                    const struct mixer_mail_sink *sink)
{
    int error = sink->begin(sink->ctx, transaction);

    if (!error)
        error = sink->write(sink->ctx, buf_view(&l->header));
    if (!error && l->returned)
        error = mixer_write_returned(l->m, l->returned, sink);
    if (!error)
        error = sink->write(sink->ctx, SLICE_LIT("\r\n--" SENT "--\r\n"));
    return error ? error : sink->end(sink->ctx, true);
}

int letter_send(struct letter *l, const struct letter_addressee *to,
                const struct mixer_mail_sink *sink, struct mixer_outcome *outcome)
{
    struct smtp_recipient recipient = {to->address, SMTP_NOTIFY_NEVER};
    const struct smtp_envelope envelope = {
        .reverse_path = "",
        .smtputf8 = !text_is_ascii(slice_str(to->address)),
        .recipients = &recipient,
        .recipient_count = 1,
    };
    struct mixer_transaction t = {&envelope, &to->index};

    letter_note(l, mixer_made_message_id(l->m, to->apdu->raw, (unsigned)to->index, &t.message_id));
    mime_put_field(&l->header, "To", slice_str(to->address));
    mime_put_field(&l->header, "Message-ID", slice_str(t.message_id));
    assemble(l, SENT);
    if (l->error == X4_ELIMIT)
        return letter_drop(l, "it is too large to be written", outcome);
    if (!l->error)
        l->error = transmit(l, &t, sink);
    mixer_settle(outcome, MIXER_PASSED, "");
    return release(l);
}

int letter_forward(struct letter *l, struct buf *out)
{
    assemble(l, FORWARDED);
    if (!l->error) {
        buf_slice(out, buf_view(&l->header));
        buf_text(out, "\r\n--" FORWARDED "--\r\n");
        l->error = out->error;
    }
    return release(l) == X4_ELIMIT ? X4_EUNSUPP : l->error;
}

int letter_drop(struct letter *l, const char *why, struct mixer_outcome *outcome)
{
    mixer_settle(outcome, MIXER_DROPPED, why);
    return release(l) == X4_ELIMIT ? X4_OK : l->error;
}
