/* SPDX-License-Identifier: Apache-2.0 */
/* A leaf of the tree becomes a text, a file, or both (RFC 2157). */
#include "mime/flowed.h"
#include "mime/html.h"
#include "mime/write.h"
#include "mixer/identifier.h"
#include "mixer/to_x400/inbound.h"
#include "mts/amend.h"

/* A text is worth reading with one substitute in that many octets. */
enum { OCTETS_FOR_A_SUBSTITUTE = 10 };

static const char TEXTS[] =
    "text/plain|text/rfc822-headers|message/delivery-status|"
    "message/disposition-notification|message/feedback-report|message/global-*";

/* For files that come without a name. */
static const struct {
    const char *types, *name;
} NAMES[] = {
    {"text/calendar", "meeting.ics"},
    {"application/pkcs7-signature|application/x-pkcs7-signature", "smime.p7s"},
    {"application/pkcs7-mime|application/x-pkcs7-mime", "smime.p7m"},
    {"application/ms-tnef|application/vnd.ms-tnef", "winmail.dat"},
    {"message/rfc822|message/global", "message.eml"},
};

static void add(struct inbound *in, struct ipm_new_part part, const struct ipm_source *data,
                struct buf *parts)
{
    part.source = inbound_keep(in, data, sizeof(*data));
    buf_append(parts, &part, sizeof(part));
}

bool inbound_is_shown(const struct mime_entity *entity, const char *types)
{
    return entity->text.read && mime_is(entity, types) && !mime_file_name(entity) &&
           strcmp(entity->disposition.value, "attachment") != 0;
}

/* ---- files ----------------------------------------------------------------------------------- */

static const char *file_name(struct inbound *in, const struct mime_entity *leaf, size_t number)
{
    const char *name = mime_file_name(leaf);

    for (size_t i = 0; !name && i < sizeof(NAMES) / sizeof(*NAMES); i++) {
        if (mime_is(leaf, NAMES[i].types))
            name = NAMES[i].name;
    }
    if (inbound_is_shown(leaf, "text/html|text/plain"))
        name = mime_is(leaf, "text/html") ? "message.html" : "text.txt";
    name =
        mixer_file_name(slice_str(name ? name : ""), number,
                        mixer_media_by_type(slice_str(leaf->type.value))->extension, in->m->arena);
    inbound_ok(in, name ? X4_OK : X4_ENOMEM);
    return name;
}

/* NULL: no reference stands for this type. */
static const char *application(struct inbound *in, const struct mime_entity *leaf)
{
    const struct mixer_media *media = mixer_media_by_type(slice_str(leaf->type.value));
    struct slice oid;

    if (mime_is(leaf, MIXER_FTBP_TYPE "*")) {
        const char *dotted = leaf->type.value + strlen(MIXER_FTBP_TYPE);

        return ber_oid_parse(dotted, in->m->arena, &oid) == X4_OK ? dotted : NULL;
    }
    return media == &mixer_media_unknown ? NULL : media->application;
}

/* Would its type and disposition come back from an application reference and a name? */
static bool is_ordinary_file(const struct mime_entity *leaf)
{
    return mime_file_name(leaf) && strcmp(leaf->disposition.value, "attachment") == 0 &&
           leaf->type.parameter_count == (mime_label_parameter(&leaf->type, "name") ? 1 : 0);
}

/* 2.3, 3.1.1 */
static struct ipm_new_part file_transfer(struct inbound *in, const struct mime_entity *leaf,
                                         size_t number)
{
    const struct mime_label *about = &leaf->disposition;
    struct slice id = slice_str(mime_find_raw(leaf, "Content-ID"));
    struct ipm_new_part part = {
        .kind = IPM_PART_FILE,
        .name = file_name(in, leaf, number),
        .application = application(in, leaf),
        .description = mime_find_text(leaf, "Content-Description"),
        .created = inbound_generalized(in, mime_label_parameter(about, "creation-date")),
        .modified = inbound_generalized(in, mime_label_parameter(about, "modification-date")),
        .read = inbound_generalized(in, mime_label_parameter(about, "read-date")),
        .designate_latin1 = true,
    };

    id = mime_next_id(&id);
    if (id.len)
        inbound_ok(in, mixer_id_to_x400(in->m, id, &part.content_id));
    if (in->strict && mime_find(leaf, "Content-Type") &&
        !(part.application && is_ordinary_file(leaf))) {
        part.application = MIXER_APPLICATION_MIME;
        part.fields = inbound_content_fields(
            in, leaf, "Content-Transfer-Encoding|Content-Length|Content-ID|Content-Description");
    }
    if (!part.application)
        part.application = MIXER_APPLICATION_UNKNOWN;
    return part;
}

/* With its quotes; beyond ASCII as RFC 2231 has it. */
static struct ipm_mime_parameter mime_parameter(struct inbound *in,
                                                const struct mime_attribute *given)
{
    const struct slice text = slice_str(given->value);
    struct buf name = inbound_list(), value = inbound_list();
    struct ipm_mime_parameter out = {0};

    buf_text(&name, given->name);
    if (mime_is_token(text)) {
        buf_slice(&value, text);
    } else if (text_is_ascii(text)) {
        mime_add_quoted(&value, text);
    } else {
        buf_u8(&name, '*');
        buf_text(&value, "utf-8''");
        for (size_t i = 0; i < text.len; i++)
            buf_printf(&value, "%%%02X", text.p[i]);
    }
    out.name.p = inbound_items(in, &name, 1, &out.name.len);
    out.value.p = inbound_items(in, &value, 1, &out.value.len);
    return out;
}

/* 3.1.2 */
static struct ipm_new_part mime_body_part(struct inbound *in, const struct mime_entity *leaf)
{
    const struct ipm_strings others =
        inbound_content_fields(in, leaf, "Content-Transfer-Encoding|Content-Length|Content-Type");
    struct ipm_mime_parameters p = {.content_type = slice_str(leaf->type.value)};
    struct buf parameters = inbound_list(), fields = inbound_list();
    struct ipm_new_part part = {.kind = IPM_PART_OTHER,
                                .oid = MIXER_MIME_PART,
                                .parameters_oid = MIXER_MIME_PART_PARAMETERS};

    if (!text_is_ascii(p.content_type))
        p.content_type = slice_str(mixer_media_unknown.type);
    for (size_t i = 0; i < leaf->type.parameter_count; i++) {
        const struct ipm_mime_parameter item = mime_parameter(in, &leaf->type.parameters[i]);

        if (mime_is_token(slice_str(leaf->type.parameters[i].name)))
            buf_append(&parameters, &item, sizeof(item));
    }
    for (size_t i = 0; i < others.count; i++) {
        const struct slice line = slice_str(others.items[i]);

        buf_append(&fields, &line, sizeof(line));
    }
    p.parameters.items =
        inbound_items(in, &parameters, sizeof(struct ipm_mime_parameter), &p.parameters.count);
    p.fields.items = inbound_items(in, &fields, sizeof(struct slice), &p.fields.count);
    inbound_ok(in, mts_encode(&ipm_type_mime_parameters, &p, in->m->arena, &part.parameters));
    in->has_mime_part = true;
    return part;
}

static void add_file(struct inbound *in, const struct mime_entity *leaf, struct buf *parts)
{
    struct ipm_new_part part = {.kind = IPM_PART_BILATERAL};

    switch (in->m->settings->attachments) {
    case MIXER_ATTACH_FTBP: part = file_transfer(in, leaf, parts->len / sizeof(part) + 1); break;
    case MIXER_ATTACH_MIME: part = mime_body_part(in, leaf); break;
    case MIXER_ATTACH_BP14:
        in->lost |= mime_file_name(leaf) || !mime_is(leaf, mixer_media_unknown.type);
        break;
    }
    add(in, part, &leaf->body, parts);
}

/* Octets of our own making. */
static void add_made_file(struct inbound *in, const char *name, const struct ipm_source *data,
                          struct buf *parts)
{
    const struct mime_attribute parameters[] = {{"name", name}, {"charset", "utf-8"}};
    struct mime_entity file = {
        .type = {mixer_media_by_name(slice_str(name))->type, parameters, 1},
        .disposition = {"attachment"},
        .body = *data,
    };

    file.type.parameter_count += mime_is(&file, "text/*");
    add_file(in, &file, parts);
}

/* ---- texts ----------------------------------------------------------------------------------- */

/* As ia5-text, the next gateway would take it for fields (2.2). */
static bool looks_like_fields(struct inbound *in, const struct ipm_source *text)
{
    char start[sizeof("RFC-822-Headers:")] = "";

    inbound_ok(in, ipm_source_read(text, 0, start,
                                   text->len < sizeof(start) ? text->len : sizeof(start) - 1));
    return mime_name_in(start, "MIME-Version:*|RFC-822-Headers:");
}

enum fit { EXACT, WITH_SUBSTITUTES, NOT_ADDED };

/* A typographic apostrophe is in no set that all peers take, and must not hide a whole letter. */
static enum fit add_text(struct inbound *in, const struct ipm_source *text, struct buf *parts)
{
    unsigned sets = in->m->settings->utf8_text ? IPM_SETS_USUAL : IPM_SETS_8859;
    enum charset set;
    struct spelling_cost cost;

    if (looks_like_fields(in, text))
        sets &= ~(1u << CHARSET_ASCII);
    if (!inbound_ok(in, ipm_choose_set(text, sets, &set, &cost)) ||
        spelling_missing(cost) > (in->strict ? 0 : text->len / OCTETS_FOR_A_SUBSTITUTE))
        return NOT_ADDED;
    add(in,
        (struct ipm_new_part){
            .kind = IPM_PART_TEXT, .sets = 1u << set, .locking_shift = in->strict},
        text, parts);
    return spelling_missing(cost) ? WITH_SUBSTITUTES : EXACT;
}

static bool parameter_is(const struct mime_entity *leaf, const char *name, const char *value)
{
    return slice_eq_nocase(slice_str(mime_label_parameter(&leaf->type, name)), slice_str(value));
}

static void add_plain(struct inbound *in, const struct mime_entity *leaf, struct buf *parts)
{
    struct ipm_source text = leaf->text;

    if (parameter_is(leaf, "format", "flowed"))
        inbound_ok(
            in, mime_unflow(&leaf->text, parameter_is(leaf, "delsp", "yes"), in->m->arena, &text));
    if (in->error || add_text(in, &text, parts) == EXACT)
        return;
    if (in->strict)
        add_file(in, leaf, parts);
    else
        add_made_file(in, "text.txt", &text, parts);
}

static void add_html(struct inbound *in, const struct mime_entity *leaf, struct buf *parts)
{
    struct ipm_source source;
    struct slice text;

    if (inbound_ok(in, mime_html_to_text(&leaf->text, in->m->arena, &text)) &&
        inbound_ok(in, ipm_source_borrow(text, in->m->arena, &source)) &&
        add_text(in, &source, parts) == NOT_ADDED)
        add_made_file(in, "text.txt", &source, parts);
    add_file(in, leaf, parts);
}

/* 3.1.3. Octets that IA5 does not have make it a file, which a mail program can open. */
void inbound_add_harpoon(struct inbound *in, const struct mime_entity *entity, struct buf *parts)
{
    const struct ipm_strings fields = inbound_content_fields(in, entity, "Content-Length");
    const struct ipm_new_part ia5 = {.kind = IPM_PART_TEXT, .sets = 1u << CHARSET_ASCII};
    struct ipm_pieces pieces;
    struct ipm_source whole;
    enum charset set;
    struct spelling_cost cost;
    int error;

    ipm_pieces_init(&pieces, &entity->encoded, in->m->arena);
    ipm_pieces_put(&pieces, SLICE_LIT("MIME-Version: 1.0\r\n"));
    for (size_t i = 0; i < fields.count; i++) {
        ipm_pieces_put(&pieces, slice_str(fields.items[i]));
        ipm_pieces_put(&pieces, SLICE_LIT("\r\n"));
    }
    ipm_pieces_put(&pieces, SLICE_LIT("\r\n"));
    ipm_pieces_run(&pieces, 0, entity->encoded.len);
    if (!inbound_ok(in, ipm_pieces_source(&pieces, &whole)))
        return;
    error = ipm_choose_set(&whole, ia5.sets, &set, &cost);
    if (error == X4_EINVAL || (!error && spelling_missing(cost)))
        add_made_file(in, "message.eml", &whole, parts);
    else if (inbound_ok(in, error))
        add(in, ia5, &whole, parts);
}

/* ---- a leaf ---------------------------------------------------------------------------------- */

/* 3.2 */
static bool is_body_part(struct inbound *in, const struct mime_entity *leaf)
{
    const int error =
        mime_is(leaf, "application/x400-bp") ? ipm_check_part(&leaf->body) : X4_EINVAL;

    return error != X4_EINVAL && inbound_ok(in, error);
}

static void add_unpacked(struct inbound *in, const struct mime_entity *leaf, struct buf *parts)
{
    for (size_t i = 0; i < leaf->packed_count; i++)
        inbound_add_leaf(in, &leaf->packed[i], parts);
    if (!leaf->unpacked || !parts->len)
        add_file(in, leaf, parts);
}

void inbound_add_leaf(struct inbound *in, const struct mime_entity *leaf, struct buf *parts)
{
    if (leaf->packed_count && !in->strict)
        add_unpacked(in, leaf, parts);
    else if (inbound_is_shown(leaf, in->strict ? "text/plain" : TEXTS))
        add_plain(in, leaf, parts);
    else if (is_body_part(in, leaf))
        add(in, (struct ipm_new_part){.kind = IPM_PART_OTHER}, &leaf->body, parts);
    else if (in->strict)
        add_file(in, leaf, parts);
    else if (inbound_is_shown(leaf, "text/html"))
        add_html(in, leaf, parts);
    else
        add_unpacked(in, leaf, parts);
}
