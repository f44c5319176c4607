/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the content of an X.400 message and gives its body a MIME structure: multiparts, and
 * forwarded messages, reports and receipts (RFC 2157 2.2, 6.5, 6.6). It removes the remarks that a
 * gateway added on the way into X.400. If a subject or name cannot be decoded for certain, it
 * attaches the undecoded strings as a file. */
#include "internet/mixer/to_internet/draft.h"

#include "base/scan.h"
#include "internet/mime/entity.h"
#include "internet/mixer/body_types.h"
#include "internet/mixer/no_text.h"
#include "internet/mixer/notice/forwarded.h"
#include "internet/mixer/remarks.h"
#include "internet/mixer/rows.h"
#include "ipm/show/doubtful_strings.h"

#include <assert.h>

enum { MEDIA_TYPE_MAX = 255 }; /* RFC 6838 4.2 */

#define STRINGS "heading.txt"
#define STRINGS_IN_DOUBT                                                                           \
    "[The subject, a name or a file name could not be read for certain. The attachment " STRINGS   \
    " has it as it came.]"

static void put_body(struct draft *d, const struct draft_message *message);

/* Older gateways put header fields into a first text part that begins with "RFC-822-Headers:" (RFC
 * 2156 appendix B). This takes them out, unless the part also holds something that is no field. */
static void take_header_part(struct draft *d, struct draft_message *message)
{
    struct ipm_opened *ipm = &message->ipm;
    struct carried fields;

    if (ipm->part_count < 2 || !draft_text_begins(d, ipm->parts, "RFC-822-Headers:") ||
        carried_read(d, &ipm->parts->undecoded, &fields) != ipm->parts->undecoded.len ||
        fields.first->value.len)
        return;
    if (fields.first->next)
        message->fields = (struct carried){fields.first->next, fields.last};
    message->header_part = ipm->parts;
    ipm->parts++;
    ipm->part_count--;
}

static void drop_remarks(struct draft *d, struct ipm_opened *ipm)
{
    for (unsigned r = MIXER_REMARKS; r-- > 0 && ipm->part_count && ipm_was_mail(ipm);) {
        const struct ipm_opened_part *last = &ipm->parts[ipm->part_count - 1];
        const char *line = mixer_remark((enum mixer_remark)r);

        if (last->data.len == strlen(line) + strlen("\r\n") && draft_text_begins(d, last, line))
            ipm->part_count--;
    }
}

static void drop_no_text_line(struct draft *d, struct ipm_opened *ipm)
{
    struct slice names[MIXER_NAMED_FILES] = {{0}}, line;
    uint8_t room[MIME_LINE_MAX];

    if (ipm->part_count < 2 || !ipm_was_mail(ipm) ||
        !draft_text_begins(d, ipm->parts, MIXER_NO_TEXT))
        return;
    for (size_t i = 0; i + 1 < ipm->part_count && i < MIXER_NAMED_FILES; i++)
        names[i] = ipm->parts[i + 1].about.name;
    line = slice_str(mixer_no_text_line(names, ipm->part_count - 1, d->m->arena));
    if (draft_ok(d, line.len ? X4_OK : X4_ENOMEM) && line.len == ipm->parts->undecoded.len &&
        slice_eq(line, draft_read(d, &ipm->parts->undecoded, 0, room, sizeof(room)))) {
        ipm->parts++;
        ipm->part_count--;
    }
}

bool draft_open(struct draft *d, const struct ipm_source *content, struct draft_message *out)
{
    int error;

    *out = (struct draft_message){0};
    error = content->len ? ipm_open_interpersonal(content, d->m->arena, &out->ipm) : X4_ETRUNC;
    if (error == X4_ELIMIT)
        draft_ok(d, error);
    if (!draft_decoded(d, error))
        return false;
    take_header_part(d, out);
    drop_remarks(d, &out->ipm);
    drop_no_text_line(d, &out->ipm);
    carried_add_all(d, &out->fields, out->ipm.extensions.fields);
    carried_add_old_lists(d, &out->fields, &out->ipm.extensions);
    return !d->error;
}

/* Returns the extension that says which multipart the message was. It has no subtype if the message
 * was none. */
static struct mixer_multipart multipart_of(struct draft *d, const struct ipm_opened *ipm)
{
    for (size_t i = 0; i < ipm->extensions.other_count; i++) {
        const struct ipm_extension *e = &ipm->extensions.others[i];
        struct mixer_multipart found;

        if (slice_eq(e->type, mixer_oid_multipart) &&
            draft_decoded(
                d, ber_decode(&mixer_type_multipart, e->value, d->m->arena, &found, NULL, NULL)) &&
            mime_is_token(found.subtype))
            return found;
    }
    return (struct mixer_multipart){.is_a_message = true};
}

/* Returns the strings of the heading and the file names that could not be decoded for certain, as
 * lines. It is empty if there are none. */
static struct slice doubtful_strings(struct draft *d, const struct ipm_opened *ipm)
{
    struct slice kept = SLICE_NONE;
    struct buf lines;

    buf_init(&lines, LIMIT_ENVELOPE_ARENA);
    if (ipm->heading)
        ipm_put_heading_doubts(ipm->heading, &lines);
    for (size_t i = 0; i < ipm->part_count; i++)
        ipm_put_name_doubts(&ipm->parts[i], d->m->arena, &lines);
    draft_ok(d, mixer_keep(d->m, &lines, &kept));
    return kept;
}

static void put_body_and_strings(struct draft *d, const struct draft_message *message,
                                 const struct ipm_source *strings)
{
    const unsigned multipart = draft_begin_multipart(d, SLICE_LIT("mixed"), SLICE_NONE);

    draft_next_part(d, multipart);
    put_body(d, message);
    draft_next_part(d, multipart);
    mime_put_text_part(&d->text, "text/plain", SLICE_LIT(STRINGS_IN_DOUBT "\r\n"));
    draft_next_part(d, multipart);
    draft_field(d, "Content-Type", "text/plain; charset=unknown-8bit");
    draft_field(d, "Content-Disposition", "attachment; filename=" STRINGS);
    draft_exact_text(d, strings);
    draft_end_multipart(d, multipart);
}

void draft_message(struct draft *d, const struct draft_message *message)
{
    const struct slice doubtful = doubtful_strings(d, &message->ipm);
    struct ipm_source strings;

    draft_heading(d, message);
    if (doubtful.len && draft_ok(d, ipm_source_borrow(doubtful, d->m->arena, &strings)))
        put_body_and_strings(d, message, &strings);
    else
        put_body(d, message);
}

static void begin_forwarded(struct draft *d, const struct ipm_opened_part *part,
                            struct slice file_name)
{
    buf_text(&d->text, "Content-Type: message/rfc822\r\n");
    if (file_name.len && file_name.len < MIME_LINE_MAX) {
        buf_text(&d->value, "attachment");
        mime_add_parameter(&d->value, "filename", file_name);
        draft_built(d, "Content-Disposition");
    }
    buf_text(&d->text, "\r\n");
    d->header_place = d->text.len;
    draft_time(d, "Delivery-Date", part->delivered);
}

static void put_submission_time(struct draft *d, const struct ipm_opened_part *part)
{
    struct ipm_message_parameters parameters;

    if (draft_decoded(d, ber_decode(&ipm_type_message_parameters, part->parameters, d->m->arena,
                                    &parameters, NULL, NULL)) &&
        parameters.delivery_envelope)
        draft_time(d, "Date", parameters.delivery_envelope->submission_time);
}

static bool is_converted(struct draft *d, int error)
{
    return error != X4_EUNSUPP && draft_ok(d, error);
}

static bool put_forwarded(struct draft *d, const struct ipm_opened_part *part)
{
    struct draft_message message;

    if (!draft_open(d, &part->data, &message))
        return false;
    if (!multipart_of(d, &message.ipm).is_a_message) {
        put_body(d, &message);
        return true;
    }
    begin_forwarded(d, part, ipm_mail_text(&message.ipm, IPM_FORWARDED_AS_FIELD, d->m->arena));
    if (message.ipm.ipn) /* an MDN would lack the returned message */
        return !message.ipm.returned.len &&
               is_converted(d, mixer_forwarded_ipn(d->m, message.ipm.ipn, &d->text));
    put_submission_time(d, part);
    d->depth++;
    draft_message(d, &message);
    d->depth--;
    return true;
}

static bool put_report(struct draft *d, const struct ipm_opened_part *part)
{
    struct slice tlv;

    begin_forwarded(d, part, SLICE_NONE);
    return draft_decoded(d, ipm_source_load(&part->data, LIMIT_CHUNK, d->m->arena, &tlv)) &&
           is_converted(d, mixer_forwarded_report(d->m, tlv, &d->text));
}

static void put_part(struct draft *d, const struct draft_part *planned)
{
    const struct ipm_opened_part *part = planned->part;
    /* A message and its multipart take two levels, and a report around all of it two more. */
    const bool has_room = d->depth + 4 < LIMIT_MIME_DEPTH;
    const size_t before = d->text.len;

    if (!draft_ok(d, ++d->parts > LIMIT_MIME_PARTS ? X4_ELIMIT : X4_OK))
        return;
    if (planned->is_pointer) {
        draft_point_to_signed(d, part);
        return;
    }
    if (planned->is_original) {
        draft_original(d, planned);
        return;
    }
    switch (part->about.kind) {
    case IPM_PART_TEXT: draft_text(d, part); return;
    case IPM_PART_MESSAGE:
    case IPM_PART_NOTIFICATION:
        if (has_room && put_forwarded(d, part))
            return;
        break;
    case IPM_PART_REPORT:
        if (has_room && put_report(d, part))
            return;
        break;
    default: break;
    }
    d->text.len = before;
    if (draft_is_unread_text(part) && !d->m->settings->strict)
        draft_unread_text(d, part, planned->number);
    else
        draft_attachment(d, part, planned->number);
}

/* Other gateways drop the parameters of a multipart. Two mandatory ones can be made again, since
 * they only name the type of a part (RFC 2387 3.1, RFC 6522 3). place is where part i begins in the
 * draft's text, with its Content-Type. */
static bool add_type_parameter(struct draft *d, struct slice subtype, size_t i, size_t place)
{
    const bool related = i == 0 && scan_is(subtype, "related");
    const char *type;

    if (!related && !(i == 1 && scan_is(subtype, "report")))
        return false;
    type = draft_media_type(
        d, slice_sub(buf_view(&d->text), place + strlen("Content-Type: "), MEDIA_TYPE_MAX));
    if (type && related)
        buf_printf(&d->value, ";\r\n type=\"%s\"", type);
    else if (type)
        buf_printf(&d->value, ";\r\n report-type=%s", type + strcspn(type, "/") + 1);
    return type != NULL;
}

/* Returns the multipart's parameters that came along through X.400. They are ignored if they name a
 * boundary, because a text could then pass for MIME parts that nobody has checked. */
static struct slice carried_parameters(const struct draft_message *message)
{
    const struct slice text = carried_find(&message->fields, MIXER_MULTIPART_PARAMETERS);
    const char *chars = (const char *)text.p;

    return text.len && text.len <= MIME_LINE_MAX && *chars == ';' && strlen(chars) == text.len &&
                   !strcasestr(chars, "boundary") && !strstr(chars, "=?")
               ? text
               : SLICE_NONE;
}

unsigned draft_begin_multipart(struct draft *d, struct slice subtype, struct slice parameters)
{
    /* The last dot keeps one boundary from being the beginning of another. */
    buf_printf(&d->value, "multipart/%.*s; boundary=\"%s.%u.\"", SLICE_ARG(subtype),
               d->delimiter + strlen("--"), ++d->multiparts);
    buf_slice(&d->value, parameters);
    draft_built(d, "Content-Type");
    d->depth++;
    d->open_multiparts++;
    return d->multiparts;
}

void draft_next_part(struct draft *d, unsigned multipart)
{
    buf_printf(&d->text, "\r\n%s.%u.\r\n", d->delimiter, multipart);
    d->header_place = d->text.len;
}

void draft_end_multipart(struct draft *d, unsigned multipart)
{
    buf_printf(&d->text, "\r\n%s.%u.--\r\n", d->delimiter, multipart);
    assert(d->open_multiparts > 0);
    d->open_multiparts--;
    d->depth--;
}

static void put_multipart(struct draft *d, const struct draft_message *message,
                          const struct draft_part *parts, size_t count, struct slice subtype)
{
    const struct slice parameters = carried_parameters(message);
    const unsigned multipart = draft_begin_multipart(d, subtype, parameters);
    const size_t type_end = d->text.len - strlen("\r\n");

    for (size_t i = 0; i < count && !d->error; i++) {
        size_t part_place;

        draft_next_part(d, multipart);
        part_place = d->text.len;
        put_part(d, &parts[i]);
        if (!parameters.len && add_type_parameter(d, subtype, i, part_place))
            draft_insert(d, type_end);
    }
    draft_end_multipart(d, multipart);
}

/* Returns the index of the invitation in a body that begins with a letter, or 0 if there is
 * none. */
static size_t find_invitation(const struct draft_part *parts, size_t count)
{
    const bool is_letter = parts->is_original ? parts->kind == MIXER_WAS_BODY
                                              : parts->part->about.kind == IPM_PART_TEXT;

    for (size_t i = 1; is_letter && i < count; i++) {
        if (parts[i].is_original && parts[i].kind == MIXER_WAS_INVITATION)
            return i;
    }
    return 0;
}

/* Mail programs offer to accept an invitation that is an alternative to the letter (RFC 6047). */
static void put_with_invitation(struct draft *d, const struct draft_message *message,
                                const struct draft_part *parts, size_t count)
{
    const size_t invitation = find_invitation(parts, count);
    const struct draft_part pair[] = {parts[0], parts[invitation]};
    const unsigned mixed = count > 2 ? draft_begin_multipart(d, SLICE_LIT("mixed"), SLICE_NONE) : 0;

    if (mixed)
        draft_next_part(d, mixed);
    put_multipart(d, message, pair, 2, SLICE_LIT("alternative"));
    if (!mixed)
        return;
    for (size_t i = 1; i < count && !d->error; i++) {
        if (i != invitation) {
            draft_next_part(d, mixed);
            put_part(d, &parts[i]);
        }
    }
    draft_end_multipart(d, mixed);
}

static bool is_digest(const struct ipm_opened *ipm)
{
    for (size_t i = 0; i < ipm->part_count; i++) {
        if (ipm->parts[i].about.kind != IPM_PART_MESSAGE)
            return false;
    }
    return true;
}

/* Signed and encrypted multiparts are valid only with their exact octets, which the conversion has
 * not kept. */
static bool is_protected(struct slice subtype)
{
    return scan_is(subtype, "signed") || scan_is(subtype, "encrypted");
}

/* Returns the octets of a part, or NULL if its conversion already attaches them as a file. */
static const struct ipm_source *octets_to_attach(struct draft *d,
                                                 const struct ipm_opened_part *part)
{
    struct carried fields;
    const char *type;

    if (part->about.kind == IPM_PART_TEXT)
        return &part->undecoded;
    if (part->about.kind != IPM_PART_FILE)
        return NULL;
    fields = draft_mime_fields(d, part);
    type = draft_media_type(d, carried_find(&fields, "content-type"));
    return type && mime_name_in(type, "multipart/*|message/*") ? &part->data : NULL;
}

static void attach_octets(struct draft *d, unsigned multipart, const struct ipm_opened_part *part)
{
    const struct ipm_source *octets = octets_to_attach(d, part);

    if (!octets)
        return;
    draft_next_part(d, multipart);
    draft_file(d, "application/octet-stream", "unconverted.bin", octets);
}

/* An X.400 recipient can save the octets of a part, whereas an Internet recipient gets the
 * converted part, so a scanner must see both. The sender's multipart subtype is ignored, because a
 * scanner may skip an unusual subtype. */
static void put_for_scanner(struct draft *d, const struct draft_message *message,
                            const struct draft_part *parts, size_t count)
{
    const unsigned multipart = draft_begin_multipart(d, SLICE_LIT("mixed"), SLICE_NONE);

    if (message->header_part)
        attach_octets(d, multipart, message->header_part);
    for (size_t i = 0; i < count && !d->error; i++) {
        attach_octets(d, multipart, parts[i].part);
        draft_next_part(d, multipart);
        if (!draft_carried_body(d, message))
            put_part(d, &parts[i]);
    }
    draft_end_multipart(d, multipart);
}

/* A message that only forwards another one has no octets to attach. A multipart around it would
 * halve the number of forwardings that fit into LIMIT_MIME_DEPTH. */
static bool is_bare_forwarding(const struct draft_message *message, const struct draft_part *parts,
                               size_t count)
{
    return count == 1 && !message->header_part && parts->part->about.kind == IPM_PART_MESSAGE;
}

static void put_body(struct draft *d, const struct draft_message *message)
{
    const struct ipm_opened *ipm = &message->ipm;
    const struct slice subtype = multipart_of(d, ipm).subtype;
    size_t count;
    const struct draft_part *parts = draft_parts(d, ipm, &count);

    if (d->m->must_be_complete && parts && (count || message->header_part)) {
        /* An IPM that stands for a multipart adds no other level, so it needs this one. */
        if (!subtype.len && is_bare_forwarding(message, parts, count))
            put_part(d, parts);
        else
            put_for_scanner(d, message, parts, count);
        return;
    }
    if (draft_carried_body(d, message))
        return;
    if (!parts || !count)
        mime_put_text_part(&d->text, "text/plain", SLICE_LIT(""));
    else if (subtype.len)
        put_multipart(d, message, parts, count,
                      is_protected(subtype) ? SLICE_LIT("mixed") : subtype);
    else if (count == 1)
        put_part(d, parts);
    else if (find_invitation(parts, count))
        put_with_invitation(d, message, parts, count);
    else
        put_multipart(d, message, parts, count, slice_str(is_digest(ipm) ? "digest" : "mixed"));
}
