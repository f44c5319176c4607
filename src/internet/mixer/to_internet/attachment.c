/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the X.400 body parts that are neither text nor message into MIME attachments, and
 * chooses their type and file name (RFC 2157 2.3, 3, 6.3, 6.4). What has no MIME form goes whole,
 * as application/x400-bp, so that no part is lost. */
#include "internet/mixer/to_internet/draft.h"

#include "base/scan.h"
#include "internet/mime/entity.h"
#include "internet/mixer/body_types.h"
#include "internet/mixer/identifier.h"
#include "ipm/show/fax.h"

#include <inttypes.h>

static void put_base64(struct draft *d, const struct ipm_source *data)
{
    mime_end_header(&d->text, TRANSFER_BASE64);
    draft_add_body(d, (struct draft_body){.source = *data, .encoding = TRANSFER_BASE64});
}

static const char *file_name(struct draft *d, struct slice name, size_t number,
                             const char *extension)
{
    const char *safe = mixer_file_name(name, number, extension, d->m->arena);

    draft_ok(d, safe ? X4_OK : X4_ENOMEM);
    return safe;
}

/* Ends the Content-Type in d->value. Old programs look for the name there. */
static void put_type(struct draft *d, const char *name)
{
    mime_add_parameter(&d->value, "name", slice_str(name));
    draft_built(d, "Content-Type");
}

static void add_disposition(struct draft *d, const char *name)
{
    buf_text(&d->value, "attachment");
    mime_add_parameter(&d->value, "filename", slice_str(name));
}

void draft_file(struct draft *d, const char *type, const char *name, const struct ipm_source *data)
{
    buf_text(&d->value, type);
    put_type(d, name);
    add_disposition(d, name);
    draft_built(d, "Content-Disposition");
    put_base64(d, data);
}

static const struct mixer_media *media_of(struct draft *d, const struct ipm_opened_part *part,
                                          struct slice name)
{
    const struct mixer_media *media = mixer_media_by_oid(part->about.application);
    uint8_t room[MIXER_MAGIC_MAX];

    if (media == &mixer_media_unknown)
        media = mixer_media_by_oid(slice_str(part->oid));
    if (d->m->settings->strict)
        return media;
    /* User agents give a .docx the application reference of the old Word format. So for a type
     * without a magic number, the file's name is trusted more than the reference. */
    if (!media->magic && mixer_media_by_name(name) != &mixer_media_unknown)
        return mixer_media_by_name(name);
    /* The first octets are used only if the name has no extension. Even one that we do not know
     * says more than they do: a .jar would be taken for a zip. */
    if (media != &mixer_media_unknown ||
        (slice_find(name, SLICE_LIT(".")) && name.p[name.len - 1] != '.'))
        return media;
    return mixer_media_by_magic(draft_read(d, &part->data, 0, room, sizeof(room)));
}

static bool is_private_reference(struct slice reference)
{
    return reference.len && scan_has_only(reference, SCAN_DIGITS ".") &&
           mixer_media_by_oid(reference) == &mixer_media_unknown &&
           !slice_eq(reference, SLICE_LIT(MIXER_APPLICATION_UNKNOWN)) &&
           !slice_eq(reference, SLICE_LIT(MIXER_APPLICATION_MIME));
}

static void add_date(struct draft *d, const char *name, struct slice generalized)
{
    struct mixer_time time;

    if (mixer_generalized_read(generalized, &time))
        mime_add_parameter(&d->value, name, slice_str(mixer_date(time).text));
}

static void put_disposition(struct draft *d, const struct ipm_opened_part *part, const char *name)
{
    add_disposition(d, name);
    buf_printf(&d->value, "; size=%" PRIu64, part->data.len);
    add_date(d, "creation-date", part->about.created);
    add_date(d, "modification-date", part->about.modified);
    add_date(d, "read-date", part->about.read);
    draft_built(d, "Content-Disposition");
}

static void put_labels(struct draft *d, const struct ipm_part *file, const struct carried *fields)
{
    const char *id;

    if (file->description.len && !carried_find(fields, "content-description").len)
        mime_put_text_field(&d->text, "Content-Description", file->description);
    if (file->content_id && !carried_find(fields, "content-id").len &&
        draft_ok(d, mixer_id_to_internet(d->m, file->content_id, &id)))
        draft_field(d, "Content-ID", id);
}

static void put_file(struct draft *d, const struct ipm_opened_part *part, size_t number)
{
    const struct ipm_part *file = &part->about;
    const struct slice given = file->name.len ? file->name : file->description;
    const struct mixer_media *media = media_of(d, part, given);
    const char *name = file_name(d, given, number, media->extension);
    struct carried fields = {0};

    if (d->m->settings->strict && is_private_reference(file->application))
        buf_printf(&d->value, MIXER_FTBP_TYPE "%.*s", SLICE_ARG(file->application));
    else
        buf_text(&d->value, media->type);
    put_type(d, name);
    put_disposition(d, part, name);
    carried_add_all(d, &fields, file->fields);
    put_labels(d, file, &fields);
    carried_put_part_fields(d, &fields);
    put_base64(d, &part->data);
}

/* ---- MIME that X.400 has only carried (3.1.1, 3.1.2) ----------------------------------------- */

static bool put_mime(struct draft *d, const struct ipm_opened_part *part, size_t number)
{
    const struct carried carried = draft_mime_fields(d, part), *fields = &carried;
    const struct slice value = carried_find(fields, "content-type");
    const char *type = draft_media_type(d, value), *name;

    if (!type)
        return false;
    if (mime_name_in(type, "multipart/*|message/*")) /* may not be encoded, RFC 2045 6.4 */
        return draft_entity(d, fields, (struct draft_body){.source = part->data});
    mime_put_field(&d->text, "Content-Type", value);
    /* A name of our own making must not turn the HTML of a letter into an attachment. */
    name = file_name(d, part->about.name, number, mixer_media_unknown.extension);
    if (name && !mime_name_in(name, MIXER_GENERATED_NAMES) &&
        !carried_find(fields, "content-disposition").len)
        put_disposition(d, part, name);
    put_labels(d, &part->about, fields);
    carried_put_part_fields(d, fields);
    put_base64(d, &part->data);
    return true;
}

static void add_parameter(struct buf *value, const struct ipm_mime_parameter *p)
{
    const struct slice text = p->value;

    if (!mime_is_token(p->name))
        return;
    buf_printf(value, "; %.*s=", SLICE_ARG(p->name));
    if (mime_is_token(text) || (text.len > 1 && text.p[0] == '"' && text.p[text.len - 1] == '"'))
        buf_slice(value, text);
    else
        mime_add_quoted(value, text);
}

static void read_parameters(struct draft *d, struct slice tlv, struct carried *fields)
{
    struct ipm_mime_parameters p;

    if (!draft_decoded(d, ber_decode(&ipm_type_mime_parameters, tlv, d->m->arena, &p, NULL, NULL)))
        return;
    buf_printf(&d->value, "Content-Type: %.*s", SLICE_ARG(p.content_type));
    for (size_t i = 0; i < p.parameters.count; i++)
        add_parameter(&d->value, BER_ITEM(p.parameters, struct ipm_mime_parameter, i));
    if (draft_ok(d, d->value.error))
        carried_add(d, fields, buf_view(&d->value));
    buf_reset(&d->value);
    for (size_t i = 0; i < p.fields.count; i++)
        carried_add(d, fields, *BER_ITEM(p.fields, struct slice, i));
}

struct carried draft_mime_fields(struct draft *d, const struct ipm_opened_part *part)
{
    struct carried fields = {0};

    /* The first field of a name wins, so this one overrides any carried encoding: the data has been
     * decoded. */
    carried_add(d, &fields, SLICE_LIT("Content-Transfer-Encoding: binary"));
    if (slice_eq(slice_str(part->oid), SLICE_LIT(MIXER_MIME_PART)))
        read_parameters(d, part->parameters, &fields);
    else if (slice_eq(part->about.application, SLICE_LIT(MIXER_APPLICATION_MIME)))
        carried_add_all(d, &fields, part->about.fields);
    return fields;
}

/* ---- the choice ------------------------------------------------------------------------------ */

static bool is_file(const struct draft *d, const struct ipm_opened_part *part)
{
    if (part->about.kind != IPM_PART_FILE)
        return part->about.kind == IPM_PART_BILATERAL;
    return part->type == IPM_EXT_FILE_TRANSFER ||
           mixer_media_by_oid(slice_str(part->oid)) != &mixer_media_unknown ||
           (part->about.name.len && !d->m->settings->strict);
}

static bool may_convert(const struct draft *d)
{
    return !d->m->settings->strict &&
           !(d->envelope && ber_bit(&d->envelope->indicators, MTS_IMPLICIT_CONVERSION_PROHIBITED));
}

static void put_whole(struct draft *d, const struct ipm_opened_part *part, size_t number)
{
    if (d->m->must_be_complete) {
        draft_refuse(d, MTS_CONVERSION_NOT_PERFORMED, MTS_NO_DIAGNOSTIC,
                     "a body part has no MIME form");
        return;
    }
    buf_text(&d->value, "application/x400-bp");
    if (part->oid)
        mime_add_parameter(&d->value, "bp-type", slice_str(part->oid));
    else
        buf_printf(&d->value, "; bp-type=%u", part->number);
    draft_built(d, "Content-Type");
    add_disposition(d, file_name(d, SLICE_NONE, number, "ber"));
    draft_built(d, "Content-Disposition");
    put_base64(d, &part->tlv);
}

void draft_attachment(struct draft *d, const struct ipm_opened_part *part, size_t number)
{
    struct ipm_source tiff;

    if (part->about.kind == IPM_PART_FILE && put_mime(d, part, number))
        return;
    if (is_file(d, part))
        put_file(d, part, number);
    else if (may_convert(d) && draft_decoded(d, ipm_fax_to_tiff(part, d->m->arena, &tiff)))
        draft_file(d, "image/tiff", file_name(d, SLICE_NONE, number, "tif"), &tiff);
    else
        put_whole(d, part, number);
}
