/* SPDX-License-Identifier: Apache-2.0 */
/* Reads values for a comparison, and tells whether two are equal. */
#include "ms/matching.h"

#include "base/error.h"
#include "base/limits.h"
#include "ipm/types/names.h"
#include "ipm/types/types.h"
#include "mts/time.h"
#include "text/caseless.h"
#include "text/decoder.h"

enum { TELETEX = 1, BMP = 2, UNIVERSAL = 4 }; /* octets in a unit of the string */

/* Leaves no space at either end, and only one between words. */
static void squeeze_spaces(struct buf *text)
{
    size_t len = 0;

    for (size_t i = 0; i < text->len; i++) {
        if (text->p[i] != ' ' || (len && text->p[len - 1] != ' '))
            text->p[len++] = text->p[i];
    }
    text->len = len && text->p[len - 1] == ' ' ? len - 1 : len;
}

static int fold(struct slice string, unsigned width, struct arena *arena, struct slice *out)
{
    struct buf utf8;

    if (!slice_present(string))
        return X4_OK;
    buf_init(&utf8, LIMIT_ENVELOPE_ARENA);
    if (width == TELETEX)
        charset_to_utf8(string, CHARSET_T61, &utf8);
    else
        charset_wide_to_utf8(string, width, &utf8);
    squeeze_spaces(&utf8);
    *out = utf8.error ? SLICE_NONE : caseless_copy(buf_view(&utf8), arena);
    buf_free(&utf8);
    return slice_present(*out) ? X4_OK : X4_ENOMEM;
}

static int read_text(const struct ber_type *type, const void *value, struct arena *arena,
                     struct ms_comparable *out)
{
    const struct or_universal_string *wide = value;

    if (type != &ipm_type_extended_subject)
        return fold(*(const struct slice *)value, TELETEX, arena, &out->text);
    return fold(wide->encoding.value, wide->encoding.which == OR_TWO_OCTETS ? BMP : UNIVERSAL,
                arena, &out->text);
}

static int read_octets(struct slice octets, struct arena *arena, struct ms_comparable *out)
{
    struct ber_tlv tlv;
    const int error = ber_single(octets, &tlv);

    if (error)
        return error;
    out->number = tlv.tag;
    out->text = tlv.value;
    return tlv.tag == BER_T_SEQUENCE ? X4_OK : ber_string_value(&tlv, arena, &out->text);
}

static int64_t number_of_bits(const struct ber_bits *bits)
{
    int64_t number = 0;

    for (unsigned bit = 0; bit < MTS_UB_BIT_OPTIONS; bit++)
        number = number * 2 + ber_bit(bits, bit);
    return number;
}

static int read_descriptor(const struct ipm_or_descriptor *d, struct arena *arena,
                           struct ms_comparable *out)
{
    out->name = d->formal_name;
    out->telephone = d->telephone_number;
    return fold(d->free_form_name, TELETEX, arena, &out->text);
}

static int read_circulation_member(const struct ber_list *members, struct arena *arena,
                                   struct ms_comparable *out)
{
    struct ipm_recipient_specifier specifier;
    int error = X4_EMISSING;

    for (size_t i = 0; i < members->count && error && error != X4_ENOMEM; i++)
        error = ber_decode(&ipm_type_recipient_specifier, *BER_ITEM(*members, struct slice, i),
                           arena, &specifier, NULL, NULL);
    return error ? error : read_descriptor(&specifier.recipient, arena, out);
}

int ms_comparable_of(const struct ms_attribute_type *type, struct slice tlv, int64_t now_ms,
                     struct arena *arena, struct ms_comparable *out)
{
    const struct ber_type *syntax = type->values.element;
    void *value = arena_alloc(arena, syntax->size);
    const int error = value ? ber_decode(syntax, tlv, arena, value, NULL, NULL) : X4_ENOMEM;

    *out = (struct ms_comparable){.number = 0};
    if (error)
        return error;
    switch (type->rule) {
    case MS_RULE_NONE: break;
    case MS_RULE_BOOLEAN: out->number = *(bool *)value; break;
    case MS_RULE_CODE:
    case MS_RULE_NUMBER:
    case MS_RULE_SIZE: out->number = *(int64_t *)value; break;
    case MS_RULE_BITS: out->number = number_of_bits(value); break;
    case MS_RULE_NAME: out->name = value; break;
    case MS_RULE_MTS_IDENTIFIER: out->identifier = value; break;
    case MS_RULE_TIME: return mts_utctime_parse(*(struct slice *)value, now_ms, &out->number);
    case MS_RULE_OCTETS: return read_octets(tlv, arena, out);
    case MS_RULE_WORD:
    case MS_RULE_TEXT: return read_text(syntax, value, arena, out);
    case MS_RULE_IPM_IDENTIFIER:
        out->name = ((struct ipm_identifier *)value)->user;
        return fold(((struct ipm_identifier *)value)->user_relative_identifier, TELETEX, arena,
                    &out->text);
    case MS_RULE_DESCRIPTOR: return read_descriptor(value, arena, out);
    case MS_RULE_RECIPIENT:
        return read_descriptor(&((struct ipm_recipient_specifier *)value)->recipient, arena, out);
    case MS_RULE_CIRCULATION: return read_circulation_member(value, arena, out);
    }
    return X4_OK;
}

bool ms_rule_allows(enum ms_rule rule, enum ms_item_kind comparison)
{
    switch (comparison) {
    case MS_PRESENT: return true;
    case MS_EQUALITY:
    case MS_APPROXIMATE: return rule != MS_RULE_NONE && rule != MS_RULE_SIZE;
    case MS_SUBSTRINGS: return rule == MS_RULE_TEXT;
    case MS_GREATER_OR_EQUAL:
    case MS_LESS_OR_EQUAL:
        return rule == MS_RULE_NUMBER || rule == MS_RULE_SIZE || rule == MS_RULE_TIME;
    case MS_OTHER_MATCH: break;
    }
    return false;
}

static bool names_equal(const struct or_name *a, const struct or_name *b)
{
    if (!a || !b)
        return a == b;
    if (or_address_absent(&a->address) || or_address_absent(&b->address))
        return a->directory_name.len && slice_eq(a->directory_name, b->directory_name);
    return or_address_equal(&a->address, &b->address);
}

/* The most exact part that both have decides. */
static bool descriptors_equal(const struct ms_comparable *a, const struct ms_comparable *b)
{
    if (a->name && b->name)
        return names_equal(a->name, b->name);
    if (a->text.len && b->text.len)
        return slice_eq(a->text, b->text);
    return a->telephone.len && slice_eq(a->telephone, b->telephone);
}

bool ms_rule_equal(enum ms_rule rule, const struct ms_comparable *a, const struct ms_comparable *b)
{
    switch (rule) {
    case MS_RULE_MTS_IDENTIFIER: return mts_identifier_equal(a->identifier, b->identifier);
    case MS_RULE_DESCRIPTOR:
    case MS_RULE_RECIPIENT:
    case MS_RULE_CIRCULATION: return descriptors_equal(a, b);
    default:
        return a->number == b->number && slice_eq(a->text, b->text) &&
               names_equal(a->name, b->name);
    }
}
