/* SPDX-License-Identifier: Apache-2.0 */
/* Selects and writes the Internet header fields that are carried through X.400 as text, in an
 * rfc-822-field-list (RFC 2156 5.1.2), because the heading or body part cannot fully represent
 * them. The file name of an enclosed message and the parameters of a multipart are carried in the
 * same way. */
#include "base/scan.h"
#include "internet/mime/write.h"
#include "internet/mixer/original.h"
#include "internet/mixer/to_x400/inbound.h"
#include "ipm/show/internet_mail.h"

/* The unmapped fields that are carried by default. Others are carried only in strict mode, because
 * carried fields become a visible text part for P2 (1984) peers. */
static const char USUAL[] =
    "Comments|Keywords|Resent-*|List-*|SIO-Label|X-Protective-Marking|MMHS-*|"
    "Precedence|X-Loop|X-Auto-Response-Suppress";

/* These fields only record which programs handled the message. There may be dozens of them, so they
 * are placed last in the list of omitted items. */
static const char ROUTINE[] =
    "X-Mailer|User-Agent|X-MimeOLE|Thread-*|Accept-Language|Autocrypt|X-Received|X-Originating-*|"
    "X-OriginatorOrg|X-MS-*|X-Microsoft-*|X-Forefront-*|X-Google-*|X-Gm-*|X-Mozilla-*|X-Virus-*|"
    "Received-*|DKIM-*|ARC-*|Authentication-*";

/* These fields are mapped to elements of the X.400 heading or envelope. */
static const char MAPPED[] =
    "From|Sender|Reply-To|To|Cc|Subject|Date|Message-ID|In-Reply-To|References|Supersedes|"
    "Obsoletes|Expires|Expiry-Date|Reply-By|Importance|X-Priority|X-MSMail-Priority|Sensitivity|"
    "Autoforwarded|Auto-Submitted|Autosubmitted|Incomplete-Copy|Priority|Conversion|"
    "Conversion-With-Loss|DL-Expansion-History|Delivery-Date|MIME-Version|Content-*";

/* These fields are also carried verbatim if their text could not be decoded reliably. */
static const char WITH_TEXT[] = "From|Sender|Reply-To|To|Cc|Subject";

/* These fields are never carried, because they reveal blind copies, request notifications, or apply
 * only to this transfer (RFC 2156 5.1.7). The first group corresponds to information in the
 * envelope. */
#define ENVELOPE_FIELDS                                                                            \
    "Bcc|Resent-Bcc|Delivered-To|X-Original-To|Envelope-To|Original-Recipient|X-Envelope-*|"       \
    "X-Rcpt-*|Apparently-To|X-Apparently-To|Received|X400-Received|X400-Unverified|Return-Path|"   \
    "Disposition-Notification-To"
static const char NEVER[] = ENVELOPE_FIELDS
    "|Disposition-Notification-*|Return-Receipt-To|X-Confirm-Reading-To|Received-*|DKIM-*|ARC-*|"
    "Authentication-*|X-Spam-*|X400-*|Message-Type|Discarded-*|Original-Encoded-Information-Types";

/* The fields of a MIME part that the conversion itself uses. */
static const char PART_FIELDS[] =
    "MIME-Version|Content-Type|Content-Transfer-Encoding|Content-Length|"
    "Content-Disposition|Content-ID|Content-Description|Content-Language";

static void add_label(struct buf *value, const struct mime_label *label)
{
    buf_text(value, label->value);
    for (size_t i = 0; i < label->parameter_count; i++)
        mime_add_parameter(value, label->parameters[i].name, slice_str(label->parameters[i].value));
}

static void add_mailboxes(struct inbound *in, struct buf *value,
                          const struct mime_header_field *field)
{
    for (size_t i = 0; i < field->mailbox_count; i++) {
        const struct slice address = slice_str(field->mailboxes[i].address);

        buf_text(value, i ? ", " : "");
        if (text_is_ascii(address))
            mime_add_mailbox(value, slice_str(field->mailboxes[i].name), address);
        else /* RFC 6857 3.1.8 */
            mime_add_mailbox(value, inbound_as_name(in, &field->mailboxes[i]), SLICE_NONE);
    }
}

/* Writes a field that came with octets beyond ASCII, and encodes those as the field's syntax
 * requires. */
static void put_encoded(struct inbound *in, const struct mime_entity *entity,
                        const struct mime_header_field *field, struct buf *out)
{
    struct buf value = inbound_list();

    if (mime_name_in(field->name, "Content-Type"))
        add_label(&value, &entity->type);
    else if (mime_name_in(field->name, "Content-Disposition"))
        add_label(&value, &entity->disposition);
    else
        add_mailboxes(in, &value, field);
    if (value.len)
        mime_put_built(out, field->name, &value);
    else
        mime_put_text_field(out, field->name, slice_str(field->text));
    buf_free(&value);
}

/* Moves a field into the arena as one line of printable ASCII, and frees the buffer. */
static const char *keep_line(struct inbound *in, struct buf *line)
{
    size_t len = 0;

    for (size_t i = 0; i < line->len; i++) {
        if (line->p[i] != '\r' && line->p[i] != '\n')
            line->p[len++] = line->p[i] < ' ' || line->p[i] > '~' ? ' ' : line->p[i];
    }
    line->len = len;
    return (const char *)inbound_text(in, line).p;
}

const char *inbound_field(struct inbound *in, const struct mime_entity *entity,
                          const struct mime_header_field *field)
{
    struct buf line = inbound_list();

    if (field->original)
        buf_printf(&line, "%s: %s", field->name, field->original);
    else if (text_is_ascii(slice_str(field->raw)))
        buf_printf(&line, "%s: %s", field->name, field->raw);
    else
        put_encoded(in, entity, field, &line);
    return keep_line(in, &line);
}

static void add_field(struct inbound *in, const struct mime_entity *entity, size_t i,
                      struct buf *list)
{
    if (mime_is_token(slice_str(entity->fields[i].name))) {
        const char *line = inbound_field(in, entity, &entity->fields[i]);

        buf_append(list, &line, sizeof(line));
    }
}

/* Is this an Authentication-Results field of our own mail server? It is trusted only in the
 * outermost header, because only there has that server removed forged ones (RFC 8601 5). */
static bool is_our_result(const struct inbound *in, const struct mime_entity *message,
                          const struct mime_header_field *field)
{
    const char *host = in->m->settings->authentication_host;

    return host && message == in->mail->message &&
           mime_name_in(field->name, "Authentication-Results") &&
           scan_is(slice_make(field->raw, strcspn(field->raw, " \t;")), host);
}

/* Does the field ask for a receipt at another address than the envelope's sender? X.400 cannot
 * notify anybody else, so the field is carried, and the reader can at least see the request. */
static bool is_unserved_request(const struct inbound *in, const struct mime_entity *message,
                                const struct mime_header_field *field)
{
    return message == in->mail->message &&
           mime_name_in(field->name, "Disposition-Notification-To") &&
           (field->mailbox_count != 1 ||
            !scan_is(slice_str(field->mailboxes->address), in->mail->envelope->reverse_path));
}

static bool is_wanted(const struct mime_header_field *field, const char *cut)
{
    const char *name = field->name;

    if (mime_name_in(name, NEVER))
        return false;
    if (mime_name_in(name, USUAL) || mime_name_in(name, cut))
        return true;
    return field->original && mime_name_in(name, WITH_TEXT);
}

/* Reports the header fields of MIME parts that the conversion omits. The parts of a signed
 * multipart are carried unchanged, and strict mode keeps all Content- fields.
 * The MIME reader limits the recursion depth. NOLINTNEXTLINE(misc-no-recursion) */
static void report_omitted_part_fields(struct inbound *in, const struct mime_entity *entity,
                                       bool is_message)
{
    for (size_t i = 0; i < entity->field_count; i++) {
        const char *name = entity->fields[i].name;
        const bool is_handled_elsewhere = mime_name_in(name, "Content-*") ? in->strict : is_message;

        if (!mime_name_in(name, PART_FIELDS) && !is_handled_elsewhere)
            inbound_leave_out(in, name);
    }
    if (entity->kind != MIME_MULTIPART || entity->encoded.read)
        return;
    for (size_t i = 0; i < entity->part_count; i++)
        report_omitted_part_fields(in, &entity->parts[i], false);
}

static bool has_x400_equivalent(const char *name)
{
    return mime_name_in(name, ENVELOPE_FIELDS) || mime_name_in(name, MAPPED);
}

struct ipm_strings inbound_heading_fields(struct inbound *in, const struct mime_entity *message,
                                          const char *cut)
{
    struct buf list = inbound_list();
    struct buf routine = inbound_list();
    struct ipm_strings out;
    const bool has_list = !in->m->settings->no_extra_fields;

    for (size_t i = 0; i < message->field_count; i++) {
        const struct mime_header_field *f = &message->fields[i];
        bool is_carried = is_wanted(f, cut) || is_our_result(in, message, f) ||
                          is_unserved_request(in, message, f);

        if (!is_carried && has_x400_equivalent(f->name))
            continue;
        if (in->strict && !mime_name_in(f->name, NEVER))
            is_carried = true;
        if (is_carried && has_list)
            add_field(in, message, i, &list);
        else if (mime_name_in(f->name, ROUTINE))
            buf_append(&routine, &f->name, sizeof(f->name));
        else
            inbound_leave_out(in, f->name);
    }
    report_omitted_part_fields(in, message, true);
    out.items = inbound_items(in, &routine, sizeof(*out.items), &out.count);
    for (size_t i = 0; i < out.count; i++)
        inbound_leave_out(in, out.items[i]);
    out.items = inbound_items(in, &list, sizeof(*out.items), &out.count);
    return out;
}

struct ipm_strings inbound_content_fields(struct inbound *in, const struct mime_entity *entity,
                                          const char *except)
{
    struct buf list = inbound_list();
    struct ipm_strings out;

    for (size_t i = 0; i < entity->field_count; i++) {
        const char *name = entity->fields[i].name;

        /* A sender's MIXER_ORIGINAL_FIELD is dropped. With it, a file could replace the text that
         * people have read when the message returns to the Internet. */
        if (mime_name_in(name, "Content-*") && !mime_name_in(name, except) &&
            !mime_name_in(name, MIXER_ORIGINAL_FIELD))
            add_field(in, entity, i, &list);
    }
    out.items = inbound_items(in, &list, sizeof(*out.items), &out.count);
    return out;
}

/* Appends the text as one more field, unless it is empty, and frees the buffer. */
static void append_line(struct inbound *in, struct buf *text, struct ipm_strings *fields)
{
    const char *line = keep_line(in, text);
    struct buf list = inbound_list();

    if (!line || !*line || in->m->settings->no_extra_fields)
        return;
    buf_append(&list, fields->items, fields->count * sizeof(line));
    buf_append(&list, &line, sizeof(line));
    fields->items = inbound_items(in, &list, sizeof(line), &fields->count);
}

void inbound_list_file_name(struct inbound *in, const struct mime_entity *enclosure,
                            struct ipm_strings *fields)
{
    const struct slice name = slice_str(mime_file_name(enclosure));
    struct buf line = inbound_list();

    if (name.len)
        mime_put_text_field(&line, IPM_FORWARDED_AS_FIELD, name);
    append_line(in, &line, fields);
}

void inbound_list_parameters(struct inbound *in, const struct mime_entity *multipart,
                             struct ipm_strings *fields)
{
    struct buf value = inbound_list();

    for (size_t i = 0; i < multipart->type.parameter_count; i++) {
        const struct mime_attribute *p = &multipart->type.parameters[i];

        if (!mime_is_token(slice_str(p->name)) || strcmp(p->name, "boundary") == 0)
            continue;
        buf_text(&value, value.len ? "" : MIXER_MULTIPART_PARAMETERS ": ");
        mime_add_parameter(&value, p->name, slice_str(p->value));
    }
    append_line(in, &value, fields);
}
