/* SPDX-License-Identifier: Apache-2.0 */
/* Prints single BER values, tags and type names as short ASCII text, for x400dump and the web
 * interface. Any input can be printed: what is malformed appears in hexadecimal. */
#include "ber/walk.h"

#include <inttypes.h>

enum {
    HEX_SHOWN = 48,   /* octets of an octet string */
    TEXT_SHOWN = 256, /* characters of a string */
    OID_TEXT = 512,
};

void ber_print_tag(uint32_t tag, struct buf *out)
{
    static const char *const classes[] = {"UNIVERSAL ", "APPLICATION ", "", "PRIVATE "};

    buf_printf(out, "[%s%u]", classes[tag >> 30], tag & 0x3fffffff);
}

void ber_print_text(struct slice s, struct buf *out)
{
    size_t shown = s.len < TEXT_SHOWN ? s.len : TEXT_SHOWN;

    buf_u8(out, '"');
    for (size_t i = 0; i < shown; i++) {
        if (s.p[i] >= 0x20 && s.p[i] < 0x7f && s.p[i] != '"' && s.p[i] != '\\')
            buf_u8(out, s.p[i]);
        else
            buf_printf(out, "\\x%02x", s.p[i]);
    }
    buf_text(out, "\"");
    if (shown < s.len)
        buf_printf(out, "... (%zu octets)", s.len);
}

void ber_print_hex(struct slice s, struct buf *out)
{
    buf_hex(out, slice_sub(s, 0, HEX_SHOWN));
    if (s.len > HEX_SHOWN)
        buf_printf(out, "... (%zu octets)", s.len);
}

static void put_integer(struct buf *out, const struct ber_type *type, struct slice value)
{
    const char *name;
    int64_t v;

    if (ber_integer_value(value, &v)) {
        ber_print_hex(value, out);
        return;
    }
    name = type->name_of ? type->name_of(v) : ber_name_of(type->names, v);
    if (name)
        buf_printf(out, "%s (%" PRId64 ")", name, v);
    else
        buf_printf(out, "%" PRId64, v);
}

static void put_bits(struct buf *out, const struct ber_type *type, const struct ber_tlv *tlv)
{
    struct ber_bits bits;
    unsigned count;

    if (tlv->constructed || tlv->value.len == 0 || tlv->value.p[0] > 7) {
        ber_print_hex(tlv->value, out);
        return;
    }
    bits = (struct ber_bits){slice_from(tlv->value, 1), tlv->value.p[0]};
    count = (unsigned)bits.octets.len * 8;
    count = count > bits.unused ? count - bits.unused : 0;
    if (count > 64) {
        ber_print_hex(bits.octets, out);
        return;
    }
    buf_u8(out, '{');
    for (unsigned i = 0, shown = 0; i < count; i++) {
        const char *name = ber_name_of(type->names, i);

        if (!ber_bit(&bits, i))
            continue;
        if (name)
            buf_printf(out, "%s%s", shown++ ? ", " : "", name);
        else
            buf_printf(out, "%s%u", shown++ ? ", " : "", i);
    }
    buf_printf(out, "} of %u bits", count);
}

static void put_oid(struct buf *out, struct slice value)
{
    char text[OID_TEXT];

    if (ber_oid_print(value, text, sizeof(text)) < 0)
        ber_print_hex(value, out);
    else
        buf_text(out, text);
}

static bool mostly_text(struct slice s)
{
    for (size_t i = 0; i < s.len; i++) {
        if ((s.p[i] < 0x20 && s.p[i] != '\r' && s.p[i] != '\n' && s.p[i] != '\t') || s.p[i] > 0x7e)
            return false;
    }
    return s.len > 0;
}

/* Prints a primitive value, or a constructed string, without a line break. */
static void put_scalar(const struct ber_type *type, const struct ber_tlv *tlv, struct buf *out)
{
    struct arena arena;
    struct slice s = SLICE_NONE;

    switch (type->kind) {
    case BER_BOOLEAN:
        buf_text(out, tlv->value.len == 1 && tlv->value.p[0] ? "TRUE" : "FALSE");
        return;
    case BER_INTEGER:
    case BER_ENUMERATED: put_integer(out, type, tlv->value); return;
    case BER_NULL: buf_text(out, "NULL"); return;
    case BER_BIT_STRING: put_bits(out, type, tlv); return;
    case BER_OID: put_oid(out, tlv->value); return;
    default: break;
    }
    arena_init(&arena, tlv->raw.len + 64);
    if (ber_string_value(tlv, &arena, &s))
        buf_text(out, "(malformed string)");
    else if (type->kind == BER_OCTET_STRING && !mostly_text(s))
        ber_print_hex(s, out);
    else
        ber_print_text(s, out);
    arena_free(&arena);
}

static const struct ber_type *universal_type(uint32_t tag)
{
    static const struct ber_type *const types[] = {
        &ber_type_boolean,
        &ber_type_integer,
        &ber_type_enumerated,
        &ber_type_null,
        &ber_type_bit_string,
        &ber_type_octet_string,
        &ber_type_oid,
        &ber_type_utctime,
        &ber_type_numeric_string,
        &ber_type_printable_string,
        &ber_type_teletex_string,
        &ber_type_ia5_string,
        &ber_type_visible_string,
        &ber_type_general_string,
        &ber_type_graphic_string,
    };

    for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
        if (types[i]->tag == tag)
            return types[i];
    }
    return NULL;
}

void ber_print_type(const struct ber_node *node, struct buf *out)
{
    const struct ber_type *type = node->type ? node->type : universal_type(node->tlv.tag);

    if (type)
        buf_text(out, type->name);
    else
        ber_print_tag(node->tlv.tag, out);
}

void ber_print_value(const struct ber_node *node, struct buf *out)
{
    const struct ber_tlv *tlv = &node->tlv;
    const struct ber_type *type =
        node->type || tlv->constructed ? node->type : universal_type(tlv->tag);

    if (type && !node->error)
        put_scalar(type, tlv, out);
    else if (mostly_text(tlv->value))
        ber_print_text(tlv->value, out);
    else
        ber_print_hex(tlv->value, out);
}

void ber_print_date(const struct ber_node *node, const struct ber_calendar *calendar,
                    struct buf *out)
{
    const bool is_time =
        node->type ? node->type->kind == BER_UTCTIME : node->tlv.tag == BER_T_UTCTIME;

    if (calendar && is_time && !node->error && !node->tlv.constructed)
        calendar->explain(node->tlv.value, calendar->now_ms, out);
}
