/* SPDX-License-Identifier: Apache-2.0 */
/* Texts (RFC 2157 6.1, 6.2, 6.7), and MIME entities that have come as text (3.1.3). */
#include "mixer/to_internet/draft.h"

#include "ipm/write.h"
#include "mime/entity.h"
#include "mime/guard.h"

bool draft_text_begins(struct draft *d, const struct ipm_opened_part *part, const char *beginning)
{
    const struct slice wanted = slice_str(beginning);
    uint8_t room[32];

    return part->about.kind == IPM_PART_TEXT && part->type == IPM_EXT_IA5_TEXT &&
           slice_eq_nocase(
               slice_sub(draft_read(d, &part->undecoded, 0, room, sizeof(room)), 0, wanted.len),
               wanted);
}

const char *draft_media_type(struct draft *d, struct slice value)
{
    size_t slash = 0, len = 0;
    char *type;

    for (; len < value.len && !strchr("; \t\r(", value.p[len]); len++)
        slash = value.p[len] == '/' ? len : slash;
    value.len = len;
    if (!mime_is_token(slice_sub(value, 0, slash)) || !mime_is_token(slice_from(value, slash + 1)))
        return NULL;
    type = draft_array(d, len + 1, 1);
    return type ? memcpy(type, value.p, len) : NULL;
}

/* We send nothing that we would refuse as a bomb. */
static bool within_limits(struct draft *d, struct slice header, const struct draft_body *body)
{
    struct mime_guard *guard = mime_guard_new();
    bool within = draft_ok(d, guard ? X4_OK : X4_ENOMEM) && !mime_guard_feed(guard, header);
    struct mime_lines lines = {0};
    uint8_t room[LIMIT_CHUNK];
    struct buf text;

    buf_init(&text, 2 * sizeof(room));
    for (uint64_t at = body->from; within && at < body->source.len; at += sizeof(room)) {
        buf_reset(&text);
        mime_lines_add(&lines, draft_read(d, &body->source, at, room, sizeof(room)), &text);
        within = draft_ok(d, text.error) && !mime_guard_feed(guard, buf_view(&text));
    }
    buf_free(&text);
    mime_guard_free(&guard);
    return within;
}

bool draft_entity(struct draft *d, const struct carried *fields, struct draft_body body)
{
    const struct slice type = carried_find(fields, "content-type");
    const char *encoding = (const char *)carried_find(fields, "content-transfer-encoding").p;
    const bool encoded = encoding && !mime_name_in(encoding, "7bit|8bit|binary");
    const size_t before = d->text.len;
    /* Around a returned content there are boundaries that are not the draft's. */
    struct mime_lines lines = {.delimiter = d->envelope ? slice_str(d->delimiter) : SLICE_NONE};

    if (!draft_media_type(d, type) ||
        (encoded && !mime_name_in(encoding, "base64|quoted-printable")))
        return false;
    draft_survey(d, &body, &lines);
    if (lines.beyond_ascii || lines.too_long || lines.has_delimiter)
        return false;
    mime_put_field(&d->text, "Content-Type", type);
    carried_put_part_fields(d, fields);
    draft_field(d, "Content-Transfer-Encoding", encoded ? encoding : NULL);
    buf_text(&d->text, "\r\n");
    if (!within_limits(d, slice_from(buf_view(&d->text), before), &body)) {
        d->text.len = before;
        return false;
    }
    body.is_text = true;
    draft_add_body(d, body);
    if (lines.column && !d->open_multiparts)
        buf_text(&d->text, "\r\n");
    return true;
}

/* With any other field it is a text that quotes a header, or tries to add to ours. */
static bool put_encapsulated(struct draft *d, const struct ipm_opened_part *part)
{
    struct draft_body body = {.source = part->undecoded};
    struct carried fields;

    if (!draft_text_begins(d, part, "MIME-Version:"))
        return false;
    body.from = carried_read(d, &body.source, &fields);
    for (const struct carried_field *f = fields.first; f; f = f->next) {
        if (!mime_name_in(f->name, "mime-version|content-*"))
            return false;
    }
    return body.from && draft_entity(d, &fields, body);
}

static void check_loss(struct draft *d, const struct ipm_opened_part *part)
{
    static const char why[] = "a text has characters that its character set does not define";
    const struct mts_envelope *e = d->envelope;

    if (!part->undefined || !e)
        return;
    if (ber_bit(&e->indicators, MTS_IMPLICIT_CONVERSION_PROHIBITED))
        draft_refuse(d, MTS_CONVERSION_NOT_PERFORMED, MTS_IMPLICIT_CONVERSION_NOT_ALLOWED, why);
    else if (mts_extension_enum(&e->extensions, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED))
        draft_refuse(d, MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_WITH_LOSS_NOT_ALLOWED, why);
}

/* What the operator says that an ia5-text is in, if it is neither ASCII nor UTF-8. */
static const char *local_charset(struct draft *d, const struct ipm_opened_part *part)
{
    const char *name = d->m->settings->fallback_charset;
    enum charset set;
    struct spelling_cost cost;

    if (!name || part->type != IPM_EXT_IA5_TEXT ||
        draft_decoded(d, ipm_choose_set(&part->undecoded, 1u << CHARSET_UTF8, &set, &cost)))
        return NULL;
    return name;
}

void draft_text(struct draft *d, const struct ipm_opened_part *part)
{
    const char *charset = local_charset(d, part);
    struct draft_body body = {.source = charset ? part->undecoded : part->data, .is_text = true};
    struct mime_lines lines = {0};

    if (put_encapsulated(d, part))
        return;
    draft_survey(d, &body, &lines);
    if (charset) {
        buf_text(&d->value, "text/plain");
        mime_add_parameter(&d->value, "charset", slice_str(charset));
        draft_built(d, "Content-Type");
    } else {
        check_loss(d, part);
        mime_put_text_type(&d->text, "text/plain", &lines);
    }
    body.encoding = mime_lines_encoding(&lines, !d->open_multiparts);
    mime_end_header(&d->text, body.encoding);
    draft_add_body(d, body);
}
