/* SPDX-License-Identifier: Apache-2.0 */
/* Reading a content. */
#include "ipm/part.h"

#include "base/error.h"

enum { NAME_MAX_OCTETS = 255 /* of a file name, on most systems */ };

/* Any error but X4_ENOMEM: it is no extended-subject that can be read. */
static int read_extended_subject(const struct ipm_extension *e, struct arena *arena,
                                 const char **out)
{
    struct or_universal_string wide;
    struct buf text;
    int error;

    if (!slice_eq(e->type, ipm_oid_extended_subject) || !slice_present(e->value))
        return X4_ENOTFOUND;
    error = ber_decode(&ipm_type_extended_subject, e->value, arena, &wide, NULL, NULL);
    if (error)
        return error;
    buf_init(&text, wide.encoding.value.len * 2 + 8);
    charset_wide_to_utf8(wide.encoding.value, wide.encoding.which == 1 ? 2 : 4, &text);
    *out = text.error ? NULL : ipm_string(buf_view(&text), arena);
    buf_free(&text);
    return *out ? X4_OK : X4_ENOMEM;
}

int ipm_subject(const struct ipm_heading *heading, struct arena *arena, const char **out)
{
    struct slice text;

    for (size_t i = 0; i < heading->extensions.count; i++) {
        const int error = read_extended_subject(
            BER_ITEM(heading->extensions, struct ipm_extension, i), arena, out);

        if (!error || error == X4_ENOMEM)
            return error;
    }
    text = ipm_text(heading->subject, CHARSET_T61, arena);
    *out = slice_present(text) ? ipm_string(text, arena) : NULL;
    return *out || !slice_present(heading->subject) ? X4_OK : X4_ENOMEM;
}

static int read_parts(const struct ber_list *body, struct arena *arena, struct ipm_content *out)
{
    out->parts = arena_array(arena, body->count, sizeof(*out->parts));
    if (!out->parts)
        return X4_ENOMEM;
    for (size_t i = 0; i < body->count; i++) {
        int error = ipm_part_read(*BER_ITEM(*body, struct slice, i), arena, &out->parts[i]);

        if (error)
            return error;
        out->part_count++;
    }
    return X4_OK;
}

int ipm_parse(struct slice content, struct arena *arena, struct ipm_content *out)
{
    struct ipm_information_object *object = arena_alloc(arena, sizeof(*object));
    int error;

    *out = (struct ipm_content){.heading = NULL};
    if (!object)
        return X4_ENOMEM;
    error = ber_decode(&ipm_type_information_object, content, arena, object, NULL, NULL);
    if (error)
        return error;
    if (object->which == 2) {
        out->ipn = &object->ipn;
        return X4_OK;
    }
    out->heading = &object->ipm.heading;
    error = ipm_subject(out->heading, arena, &out->subject);
    return error ? error : read_parts(&object->ipm.body, arena, out);
}

/* ---- extraction ----------------------------------------------------------------------------- */

static const char *suffix_of(const struct ipm_part *part)
{
    switch (part->kind) {
    case IPM_PART_TEXT: return "txt";
    case IPM_PART_MESSAGE:
    case IPM_PART_NOTIFICATION: return "p22";
    case IPM_PART_FILE:
    case IPM_PART_BILATERAL: return "bin";
    default: return "ber";
    }
}

/* Controls, and invisible characters that change the direction of writing or break the line: with
 * those a name that ends in "fdp.exe" can be made to look like a PDF file. */
static bool is_deceptive(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || code == 0x61c || code == 0x200e ||
           code == 0x200f || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

/* The last component of the path, without what a file system or a terminal would take amiss. */
static const char *harmless_name(struct slice name, struct arena *arena)
{
    struct buf text;
    const char *out = NULL;
    size_t whole = 0;

    for (size_t i = 0; i < name.len;) {
        if (name.p[i] == '/' || name.p[i] == '\\')
            name = slice_from(name, i + 1), i = 0;
        else
            i++;
    }
    while (name.len > 0 && (name.p[0] == '.' || name.p[0] == ' '))
        name = slice_from(name, 1);
    buf_init(&text, NAME_MAX_OCTETS + 8);
    while (name.len > 0 && text.len <= NAME_MAX_OCTETS) {
        uint32_t code = utf8_next(&name);

        if (is_deceptive(code))
            code = '_';
        whole = text.len;
        utf8_put(code, &text);
    }
    if (text.len > NAME_MAX_OCTETS)
        text.len = whole;
    if (text.len > 0)
        out = arena_str(arena, buf_view(&text));
    buf_free(&text);
    return out;
}

const char *ipm_file_name(const struct ipm_part *part, size_t i, struct arena *arena)
{
    const char *name = harmless_name(part->name, arena);

    return name ? name : arena_printf(arena, "part-%zu.%s", i + 1, suffix_of(part));
}

int ipm_extract(struct slice content, size_t i, struct arena *arena, const char **name,
                struct slice *octets)
{
    struct ipm_content parsed;
    int error = ipm_parse(content, arena, &parsed);

    if (error)
        return error;
    if (i >= parsed.part_count)
        return X4_ENOTFOUND;
    *octets = parsed.parts[i].octets;
    *name = ipm_file_name(&parsed.parts[i], i, arena);
    return *name ? X4_OK : X4_ENOMEM;
}
