/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the text parts of an X.400 message into MIME (RFC 2157 6.1, 6.2, 6.7). Prose becomes
 * UTF-8, while data and text of a doubtful character set keep their octets. A MIME entity that has
 * travelled as a text (3.1.3) becomes that entity again. */
#include "internet/mixer/to_internet/draft.h"

#include "internet/mime/entity.h"
#include "internet/mime/guard.h"
#include "internet/mixer/verbatim.h"
#include "ipm/open/interchange.h"
#include "ipm/source/filter.h"

#define ORIGINAL "original.txt"
#define DOUBTFUL                                                                                   \
    "[Some characters of this text could not be read. The attachment " ORIGINAL                    \
    " has it as it came.]"
#define GUESSED                                                                                    \
    "[The character set of this text had to be guessed. The attachment " ORIGINAL                  \
    " has it as it came.]"
#define UNREAD                                                                                     \
    "[This text is in a character set that is not known here. The attachment " ORIGINAL            \
    " has it as it came.]"

bool draft_text_begins(struct draft *d, const struct ipm_opened_part *part, const char *beginning)
{
    const struct slice wanted = slice_str(beginning);
    uint8_t room[128];

    return part->about.kind == IPM_PART_TEXT && part->type == IPM_EXT_IA5_TEXT &&
           slice_starts_with_nocase(draft_read(d, &part->undecoded, 0, room, sizeof(room)), wanted);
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

/* An entity that came as a text is sent only if it passes the limits that we apply to incoming
 * mail. */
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
    /* A returned content is enclosed in the boundaries of a report, so checking for the draft's own
     * delimiter is not enough there. */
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

/* Sends a text that is a MIME entity as that entity. If it has fields other than Content-*, it
 * quotes a header or tries to add to ours, and stays a text. */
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

bool draft_carried_body(struct draft *d, const struct draft_message *message)
{
    const struct ipm_opened_part *part = message->ipm.parts;
    struct carried_field plain = {"Content-Type", SLICE_LIT("text/plain"), message->fields.first};
    const struct carried with_type = {&plain, message->fields.last};
    const bool has_type = carried_find(&message->fields, "content-type").len > 0;

    if (!slice_has_prefix(carried_find(&message->fields, "mime-version"), "1") ||
        message->ipm.part_count != 1 || part->type != IPM_EXT_IA5_TEXT ||
        part->about.kind != IPM_PART_TEXT || draft_text_begins(d, part, "MIME-Version:") ||
        (!has_type && !carried_find(&message->fields, "content-transfer-encoding").len))
        return false;
    return draft_entity(d, has_type ? &message->fields : &with_type,
                        (struct draft_body){.source = part->undecoded});
}

static void check_loss(struct draft *d, const struct ipm_opened_part *part)
{
    static const char why[] = "a text has characters that its character set does not define";
    const struct mts_envelope *e = d->envelope;

    if (!part->reading.lost || !e)
        return;
    if (ber_bit(&e->indicators, MTS_IMPLICIT_CONVERSION_PROHIBITED))
        draft_refuse(d, MTS_CONVERSION_NOT_PERFORMED, MTS_IMPLICIT_CONVERSION_NOT_ALLOWED, why);
    else if (mts_extension_enum(&e->extensions, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED))
        draft_refuse(d, MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_WITH_LOSS_NOT_ALLOWED, why);
}

/* Decodes an ia5-text that is neither ASCII nor UTF-8 with the operator's fallback-charset. Returns
 * the name of that set if the text can be sent unchanged under it, and NULL otherwise. */
static const char *read_with_fallback(struct draft *d, struct ipm_opened_part *part)
{
    const char *name = d->m->settings->fallback_charset;
    struct text_decoder decoder;

    if (!name || part->type != IPM_EXT_IA5_TEXT || part->reading.basis < TEXT_ASSUMED)
        return NULL;
    decoder = text_decoder_for_set(CHARSET_IA5, name);
    if (!draft_ok(d, ipm_filter_decode(&decoder, &part->undecoded, d->m->arena, &part->data)))
        return NULL;
    part->reading = decoder.report;
    return text_is_doubtful(&part->reading) ? NULL : name;
}

static void put_charset(struct draft *d, const char *charset)
{
    buf_text(&d->value, "text/plain");
    mime_add_parameter(&d->value, "charset", slice_str(charset));
    draft_built(d, "Content-Type");
}

/* charset NULL: it is UTF-8. */
static void put_lines(struct draft *d, const struct ipm_source *text, const char *charset)
{
    struct draft_body body = {.source = *text, .is_text = true};
    struct mime_lines lines = {0};

    draft_survey(d, &body, &lines);
    if (charset)
        put_charset(d, charset);
    else
        mime_put_text_type(&d->text, "text/plain", &lines);
    body.encoding = mime_lines_encoding(&lines, !d->open_multiparts);
    mime_end_header(&d->text, body.encoding);
    draft_add_body(d, body);
}

/* ---- texts that keep their octets ------------------------------------------------------------ */

void draft_exact_text(struct draft *d, const struct ipm_source *octets)
{
    struct draft_body body = {.source = *octets, .encoding = TRANSFER_BASE64};
    struct mime_lines lines = {0};

    if (draft_ok(d, mixer_is_plain_ascii(octets, &body.is_text)) && body.is_text) {
        draft_survey(d, &body, &lines);
        body.encoding = mime_lines_encoding(&lines, !d->open_multiparts);
    }
    mime_end_header(&d->text, body.encoding);
    draft_add_body(d, body);
}

/* Sends a text with its octets unchanged, under its own character set (RFC 2157 6.2). If the data
 * stands among prose, that is done only where mail programs can still show the prose; otherwise
 * this returns false. */
static bool put_verbatim(struct draft *d, const struct ipm_opened_part *part,
                         enum mixer_verbatim data, const char *charset)
{
    struct ipm_verbatim text;

    if (!draft_ok(d, ipm_verbatim(part, d->m->arena, &text)) ||
        (data != MIXER_IS_DATA && (text.has_escapes || part->type == IPM_EXT_TELETEX)))
        return false;
    put_charset(d, charset ? charset : text.charset);
    draft_exact_text(d, &text.octets);
    return true;
}

static void put_original(struct draft *d, const struct ipm_opened_part *part)
{
    put_charset(d, part->reading.charset);
    draft_field(d, "Content-Disposition", "attachment; filename=" ORIGINAL);
    draft_exact_text(d, &part->undecoded);
}

static void put_with_original(struct draft *d, const struct ipm_opened_part *part)
{
    const unsigned multipart = draft_begin_multipart(d, SLICE_LIT("mixed"), SLICE_NONE);
    struct ipm_source text = part->data;
    struct ipm_pieces pieces;

    if (text_is_doubtful(&part->reading)) {
        ipm_pieces_init(&pieces, &part->data, d->m->arena);
        ipm_pieces_run(&pieces, 0, part->data.len);
        ipm_pieces_put(&pieces, part->reading.lost ? SLICE_LIT("\r\n" DOUBTFUL "\r\n")
                                                   : SLICE_LIT("\r\n" GUESSED "\r\n"));
        draft_ok(d, ipm_pieces_source(&pieces, &text));
    }
    draft_next_part(d, multipart);
    put_lines(d, &text, NULL);
    draft_next_part(d, multipart);
    put_original(d, part);
    draft_end_multipart(d, multipart);
}

/* ---- the choice ------------------------------------------------------------------------------ */

/* A text in UTF-16 or UTF-32 is a file, and may declare its encoding, as XML does. */
static int classify(const struct ipm_opened_part *part, enum mixer_verbatim *out)
{
    struct ipm_interchange_head head;
    const int error = ipm_interchange_head(&part->undecoded, &head);

    if (error)
        return error;
    *out = MIXER_IS_DATA;
    return head.wide_charset ? X4_OK : mixer_find_verbatim(&part->data, out);
}

void draft_text(struct draft *d, const struct ipm_opened_part *opened)
{
    struct ipm_opened_part text = *opened;
    const char *charset = read_with_fallback(d, &text);
    const struct ipm_opened_part *part = &text;
    enum mixer_verbatim data = MIXER_PROSE;

    if (put_encapsulated(d, part) || !draft_ok(d, classify(part, &data)) ||
        (data && put_verbatim(d, part, data, charset)))
        return;
    if (charset) {
        put_lines(d, &part->undecoded, charset);
        return;
    }
    check_loss(d, part);
    if (data || text_is_doubtful(&part->reading))
        put_with_original(d, part);
    else
        put_lines(d, &part->data, NULL);
}

bool draft_is_unread_text(const struct ipm_opened_part *part)
{
    return part->about.kind == IPM_PART_OTHER && part->reading.unknown_set;
}

/* Sends a text in an unknown character set as a remark and its undecoded octets. The whole body
 * part is attached too, since its parameters may be all that names the set. */
void draft_unread_text(struct draft *d, const struct ipm_opened_part *part, size_t number)
{
    const unsigned multipart = draft_begin_multipart(d, SLICE_LIT("mixed"), SLICE_NONE);

    draft_next_part(d, multipart);
    mime_put_text_part(&d->text, "text/plain", SLICE_LIT(UNREAD "\r\n"));
    draft_next_part(d, multipart);
    put_original(d, part);
    draft_next_part(d, multipart);
    draft_attachment(d, part, number);
    draft_end_multipart(d, multipart);
}
