/* SPDX-License-Identifier: Apache-2.0 */
/* Replaces the extended body parts of 1988 for a system of X.400 (1984), which does not know them.
 * A body part that has a basic form gets that form. Any other becomes an IA5 text with MIME
 * headers, as RFC 1496 describes, so that its recipient can still recover it. The Internet header
 * fields that a heading carried become a text part too. */
#include "ipm/convert/internal.h"

#include "base/ascii.h"
#include "base/limits.h"
#include "ipm/open/interchange.h"
#include "text/ascii_text.h"

#include <ctype.h>
#include <stdio.h>

enum {
    TEXT_MAX = 1024 * 1024, /* a longer text goes as it is, in base64 */
    /* A quoted-printable line is broken once it has this many characters, which leaves room for one
     * more escape of three. */
    QUOTED_MAX = 73,
};

/* How a basic body part is made of an extended one (X.420 annex B, RFC 1496 3.1). */
enum form {
    FORM_NONE,
    FORM_PAIR,     /* SEQUENCE of parameters and data */
    FORM_CONTENTS, /* the data under another tag */
    FORM_WHOLE,    /* the data inside another tag */
};

static const struct basic {
    enum ipm_extended type;
    uint32_t tag;
    enum form form;
    uint32_t data_tag; /* FORM_PAIR */
} basics[] = {
    {IPM_EXT_IA5_TEXT, BER_CONTEXT(0), FORM_PAIR, BER_T_IA5},
    {IPM_EXT_G3_FACSIMILE, BER_CONTEXT(3), FORM_PAIR, BER_T_SEQUENCE},
    {IPM_EXT_G4_CLASS1, BER_CONTEXT(4), FORM_CONTENTS, 0},
    {IPM_EXT_TELETEX, BER_CONTEXT(5), FORM_PAIR, BER_T_SEQUENCE},
    {IPM_EXT_VIDEOTEX, BER_CONTEXT(6), FORM_PAIR, 0},
    {IPM_EXT_NATIONALLY_DEFINED, BER_CONTEXT(7), FORM_WHOLE, 0},
    {IPM_EXT_ENCRYPTED, BER_CONTEXT(8), FORM_PAIR, BER_T_BIT_STRING},
    {IPM_EXT_MIXED_MODE, BER_CONTEXT(11), FORM_CONTENTS, 0},
    {IPM_EXT_BILATERALLY_DEFINED, BER_CONTEXT(14), FORM_CONTENTS, 0},
};

uint32_t ipm_basic_tag(enum ipm_extended type)
{
    for (size_t i = 0; i < sizeof(basics) / sizeof(basics[0]); i++) {
        if (basics[i].type == type)
            return basics[i].tag;
    }
    return BER_CONTEXT(15);
}

/* ---- texts in the manner of MIME (RFC 1496 3.2) ---------------------------------------------- */

static struct ipm_frame open_text(struct ipm_conversion *c)
{
    const struct ipm_text_form form = {IPM_AS_IA5, CHARSET_ASCII};
    struct ipm_frame frame = {.out = c->out};

    ipm_frame_text(&frame, form);
    ipm_types_add_text(&c->result->types, form);
    return frame;
}

static void put_text(struct ipm_conversion *c, struct slice text)
{
    struct ipm_frame frame = open_text(c);

    ipm_pieces_put(c->out, text);
    ipm_frame_close(&frame);
}

/* Writes a range of the content as an IA5 text in base64. type is its Content-type with the
 * parameters. */
static int put_base64(struct ipm_conversion *c, struct slice type, uint64_t from, uint64_t len)
{
    struct ipm_frame frame = open_text(c);

    ipm_pieces_put(c->out, SLICE_LIT("MIME-version: 1.0\r\nContent-type: "));
    ipm_pieces_put(c->out, type);
    ipm_pieces_put(c->out, SLICE_LIT("\r\nContent-transfer-encoding: base64\r\n\r\n"));
    ipm_pieces_base64(c->out, from, len);
    ipm_frame_close(&frame);
    c->result->converted = c->result->wrapped = c->result->lost = true;
    return c->out->error;
}

/* The last resort for any body part is its whole TLV in base64 (RFC 2157 3.2). */
static int put_any_part(struct ipm_conversion *c, const struct ipm_element *part, struct slice oid)
{
    char number[LIMIT_OID * 2];
    char type[sizeof(number) + 64];

    if (ber_oid_print(oid, number, sizeof(number)) < 0)
        return X4_EUNSUPP;
    snprintf(type, sizeof(type), "application/x400-bp; bp-type=%s", number);
    return put_base64(c, slice_str(type), part->at, part->end - part->at);
}

/* Tells whether octet i is the last of its line. A blank there has to be quoted, or it may get lost
 * in transport. */
static bool ends_line(struct slice in, size_t i)
{
    return i + 1 == in.len || in.p[i + 1] == '\r' || in.p[i + 1] == '\n';
}

/* With exact, a CR or LF that stands alone is data and not the end of a line. */
static void put_quoted_printable(struct slice in, bool exact, struct buf *out)
{
    size_t line = out->len;

    for (size_t i = 0; i < in.len; i++) {
        const uint8_t c = in.p[i];
        const bool blank = c == ' ' || c == '\t';
        const bool ends = c == '\n' && (!exact || (i > 0 && in.p[i - 1] == '\r'));

        if (c == '\r' && (!exact || (i + 1 < in.len && in.p[i + 1] == '\n')))
            continue;
        if (ends || out->len - line >= QUOTED_MAX) {
            buf_text(out, ends ? "\r\n" : "=\r\n");
            line = out->len;
        }
        if (ends)
            continue;
        if (blank ? ends_line(in, i) : c <= ' ' || c == '=' || c >= 0x7f)
            buf_printf(out, "=%02X", c);
        else
            buf_u8(out, c);
    }
}

/* Writes the octets as an IA5 text in quoted-printable. charset is the name of their set; "ISO
 * 8859-1" and "iso-8859-1" are both written as "ISO-8859-1". */
static int put_quoted(struct ipm_conversion *c, struct slice octets, const char *charset,
                      bool exact)
{
    struct buf text;

    buf_init(&text, octets.len * 4 + 256);
    buf_text(&text, "MIME-version: 1.0\r\nContent-type: text/plain; charset=");
    for (; *charset; charset++)
        buf_u8(&text, *charset == ' ' ? '-' : (uint8_t)toupper((unsigned char)*charset));
    buf_text(&text, "\r\nContent-transfer-encoding: quoted-printable\r\n\r\n");
    put_quoted_printable(octets, exact, &text);
    put_text(c, buf_view(&text));
    c->result->converted = c->result->wrapped = c->result->lost = true;
    if (text.error)
        c->out->error = X4_ENOMEM;
    buf_free(&text);
    return c->out->error;
}

static int put_quoted_text(struct ipm_conversion *c, struct slice utf8, enum charset set)
{
    struct buf encoded;
    int error;

    buf_init(&encoded, utf8.len + 1);
    charset_from_utf8(utf8, set, SIZE_MAX, &encoded);
    error = encoded.error ? X4_ENOMEM
                          : put_quoted(c, buf_view(&encoded),
                                       set == CHARSET_UTF8 ? "UTF-8" : charset_name(set), false);
    buf_free(&encoded);
    return error;
}

/* ---- extended body parts --------------------------------------------------------------------- */

static int put_basic(struct ipm_conversion *c, const struct ipm_located *x,
                     const struct basic *basic)
{
    const struct ipm_element *data = &x->data.value, *parameters = &x->parameters.value;
    const size_t part = ipm_pieces_open(c->out);

    switch (basic->form) {
    case FORM_PAIR:
        if (parameters->end && !x->parameters.bare)
            ipm_pieces_run(c->out, parameters->at, parameters->end - parameters->at);
        else
            ipm_pieces_put(c->out, SLICE_LIT("\x31\x00"));
        ipm_pieces_run(c->out, data->at, data->end - data->at);
        break;
    case FORM_WHOLE: ipm_pieces_run(c->out, data->at, data->end - data->at); break;
    default: ipm_pieces_run(c->out, data->value, data->value_end - data->value); break;
    }
    ipm_pieces_close(c->out, part, basic->tag,
                     basic->form != FORM_CONTENTS || (data->constructed && !x->data.bare));
    ipm_types_add_basic(&c->result->types, basic->tag);
    return c->out->error;
}

/* Returns NULL if the type has no basic form, or the data is not encoded as that form needs it. */
static const struct basic *find_basic(enum ipm_extended type, const struct ipm_external *data)
{
    for (size_t i = 0; i < sizeof(basics) / sizeof(basics[0]); i++) {
        if (basics[i].type != type || !data->value.end)
            continue;
        if (basics[i].form == FORM_CONTENTS)
            return &basics[i];
        return data->bare || (basics[i].data_tag && basics[i].data_tag != data->value.tag)
                   ? NULL
                   : &basics[i];
    }
    return NULL;
}

int ipm_wrap_text(struct ipm_conversion *c, const struct ipm_located *x)
{
    struct ipm_opened_part part;
    struct ipm_verbatim data;
    struct slice tlv, text = SLICE_NONE;
    bool is_data;
    int error;

    if (x->part.end - x->part.at > TEXT_MAX)
        return put_any_part(c, &x->part, x->data.oid);
    error = ipm_element_load(&c->elements, &x->part, TEXT_MAX, c->arena, &tlv);
    if (!error)
        error = ipm_open_body_part(tlv, c->arena, &part);
    if (error)
        return error;
    if (part.about.kind != IPM_PART_TEXT)
        return put_any_part(c, &x->part, x->data.oid);
    error = ipm_interchange(&part, c->arena, &data);
    is_data = error != X4_ENOTFOUND;
    if (!error || !is_data)
        error = ipm_source_load(is_data ? &data.octets : &part.data, SIZE_MAX, c->arena, &text);
    if (error)
        return error;
    if (!text_is_ascii(text))
        return is_data ? put_quoted(c, text, data.charset, true)
                       : put_quoted_text(c, text, charset_choose(text));
    put_text(c, text);
    return c->out->error;
}

/* Appends the parameter name="...", or its form of RFC 2231 if the name has more than ASCII in
 * it. */
static void put_file_name(struct slice name, struct buf *out)
{
    const bool plain = charset_choose(name) == CHARSET_ASCII;

    buf_text(out, plain ? "; name=\"" : "; name*=UTF-8''");
    for (size_t i = 0; i < name.len; i++) {
        const uint8_t c = name.p[i];

        if (!plain && !(ascii_is_alnum(c) || c == '.' || c == '-' || c == '_'))
            buf_printf(out, "%%%02X", c);
        else
            buf_u8(out, c < ' ' || c == '"' || c == '\\' ? '_' : c);
    }
    if (plain)
        buf_text(out, "\"");
}

/* Content-type of a file, with its name if it has one. */
static int describe_file(struct ipm_conversion *c, const struct ipm_located *x, struct buf *type)
{
    struct ipm_file_parameters parameters;
    struct slice name = SLICE_NONE;
    int error = ipm_located_parameters(&c->elements, x, &ipm_type_file_parameters, &parameters);

    buf_text(type, "application/octet-stream");
    if (!error && parameters.compression)
        error = X4_EUNSUPP;
    if (error)
        return error;
    if (parameters.file_attributes)
        name = ipm_joined(&parameters.file_attributes->pathname.names, '/', c->arena);
    if (name.len)
        put_file_name(name, type);
    return error ? error : type->error;
}

/* Finds the range that a file's octets take in the content. Returns false unless they are
 * contiguous. */
static bool find_file(struct ipm_conversion *c, const struct ipm_located *x, uint64_t *from,
                      uint64_t *len)
{
    struct ipm_element piece = {.end = 0}, more;
    struct ipm_external external;

    if (!x->data.value.end || x->data.bare ||
        ipm_element_next(&c->elements, &x->data.value, &piece))
        return false;
    more = piece;
    if (ipm_element_next(&c->elements, &x->data.value, &more) != X4_ENOTFOUND ||
        ipm_locate_external(&c->elements, &piece, &external) || !external.value.end ||
        external.value.constructed || !(external.bare || external.value.tag == BER_T_OCTET_STRING))
        return false;
    *from = external.value.value;
    *len = external.value.value_end - external.value.value;
    return true;
}

static int put_file(struct ipm_conversion *c, const struct ipm_located *x)
{
    uint64_t from, len;
    struct buf type;
    int error;

    if (!find_file(c, x, &from, &len))
        return put_any_part(c, &x->part, x->data.oid);
    buf_init(&type, IPM_PARAMETERS_MAX * 4);
    error = describe_file(c, x, &type);
    if (!error)
        error = put_base64(c, buf_view(&type), from, len);
    else if (error != X4_ENOMEM)
        error = put_any_part(c, &x->part, x->data.oid);
    buf_free(&type);
    return error;
}

int ipm_extended_to_1984(struct ipm_conversion *c, const struct ipm_located *x)
{
    const struct basic *basic = find_basic(x->type, &x->data);

    if (basic)
        return put_basic(c, x, basic);
    if (x->type == IPM_EXT_GENERAL_TEXT)
        return ipm_wrap_text(c, x);
    if (x->type == IPM_EXT_FILE_TRANSFER)
        return put_file(c, x);
    return put_any_part(c, &x->part, x->data.oid);
}

/* The body part has the form of RFC 2156 appendix B. */
void ipm_fields_to_1984(struct ipm_conversion *c, struct slice fields)
{
    struct ipm_frame frame = open_text(c);

    ipm_pieces_put(c->out, SLICE_LIT("RFC-822-Headers:\r\n"));
    ipm_pieces_put(c->out, fields);
    ipm_frame_close(&frame);
}

void ipm_put_marking(struct ipm_conversion *c)
{
    char line[MTS_MARKING_MAX + sizeof("\r\n")];

    if (!c->unwritten.rank)
        return;
    snprintf(line, sizeof(line), "%s\r\n", c->unwritten.words);
    put_text(c, slice_str(line));
    c->unwritten = (struct mts_marking){.rank = 0};
    c->adapted++;
}
