/* SPDX-License-Identifier: Apache-2.0 */
/* Downgrades an O/R name for a system of X.400 (1984), which knows neither extension attributes nor
 * directory names. The name is refused if it would no longer identify its owner (RFC 1328). It also
 * decodes an O/R name that stands under another tag than its own. */
#include "oraddr/to_1984.h"

#include "ber/edit.h"
#include "oraddr/charset.h"

enum { DDA_MAX_1984 = 4 };

static const struct or_extension *find_attribute(const struct or_address *a, int64_t type)
{
    BER_FOR(const struct or_extension, ext, a->extensions) {
        if (ext->type == type)
            return ext;
    }
    return NULL;
}

/* Can the attribute be dropped or moved? That is so if 1984 has it in another form, or if it
 * repeats a standard attribute in another character set. Rules 2 and 3. */
static bool is_expressible(const struct or_address *a, const struct or_extension *ext)
{
    const struct or_standard_attributes *s = &a->standard;

    switch (ext->type) {
    case OR_EXT_COMMON_NAME:
    case OR_EXT_TELETEX_COMMON_NAME: return true;
    case OR_EXT_UNIVERSAL_COMMON_NAME:
        return find_attribute(a, OR_EXT_COMMON_NAME) ||
               find_attribute(a, OR_EXT_TELETEX_COMMON_NAME);
    case OR_EXT_TELETEX_ORGANIZATION_NAME:
    case OR_EXT_UNIVERSAL_ORGANIZATION_NAME: return slice_present(s->organization_name);
    case OR_EXT_TELETEX_PERSONAL_NAME:
    case OR_EXT_UNIVERSAL_PERSONAL_NAME: return s->personal_name != NULL;
    case OR_EXT_TELETEX_ORGANIZATIONAL_UNIT_NAMES:
    case OR_EXT_UNIVERSAL_ORGANIZATIONAL_UNIT_NAMES: return s->organizational_unit_names.count > 0;
    case OR_EXT_TELETEX_DOMAIN_DEFINED_ATTRIBUTES:
    case OR_EXT_UNIVERSAL_DOMAIN_DEFINED_ATTRIBUTES: return a->ddas.count > 0;
    default: return false;
    }
}

/* Gives the common name as a PrintableString. Returns X4_ENOTFOUND if the address has none, and
 * X4_EUNSUPP if it has other characters. */
static int common_name(const struct or_address *a, struct arena *arena, struct slice *out)
{
    const struct or_extension *ext = find_attribute(a, OR_EXT_COMMON_NAME);
    bool teletex = !ext;
    struct ber_tlv tlv;
    int error;

    if (!ext)
        ext = find_attribute(a, OR_EXT_TELETEX_COMMON_NAME);
    if (!ext)
        return X4_ENOTFOUND;
    error = ber_single(ext->value, &tlv);
    if (!error)
        error = ber_string_value(&tlv, arena, out);
    if (!error && teletex)
        error = or_text_from_t61(*out, arena, out);
    if (error)
        return error;
    return or_text_is_printable(*out) ? X4_OK : X4_EUNSUPP;
}

/* Appends the domain-defined attribute Common=name (RFC 1328 3.2). */
static int add_common_dda(struct or_address *a, struct slice name, struct arena *arena)
{
    struct or_dda *items =
        arena_grow(arena, a->ddas.items, a->ddas.count, a->ddas.count + 1, sizeof(*items));

    if (!items)
        return X4_ENOMEM;
    items[a->ddas.count] = (struct or_dda){.type = SLICE_LIT("Common"), .value = name};
    a->ddas = (struct ber_list){.items = items, .count = a->ddas.count + 1};
    return X4_OK;
}

int or_name_to_1984(struct or_name *name, struct arena *arena)
{
    struct or_address *a = &name->address;
    struct slice common;
    int error;

    if (or_address_absent(a))
        return X4_EUNSUPP; /* a directory name alone */
    if (slice_present(a->standard.numeric_user_identifier) && a->standard.private_domain_name.which)
        return X4_EUNSUPP; /* rule 5 */
    if (a->extensions.count == 0 && !slice_present(name->directory_name))
        return X4_OK;
    for (size_t i = 0; i < a->extensions.count; i++) {
        if (!is_expressible(a, BER_ITEM(a->extensions, struct or_extension, i)))
            return X4_EUNSUPP;
    }
    error = common_name(a, arena, &common);
    if (!error && common.len == 0) /* a DDA must have a value, so an empty name is dropped */
        error = X4_ENOTFOUND;
    if (!error && a->ddas.count >= DDA_MAX_1984)
        error = X4_EUNSUPP;
    if (!error)
        error = add_common_dda(a, common, arena);
    if (error && error != X4_ENOTFOUND)
        return error;
    a->extensions = (struct ber_list){.count = 0};
    name->directory_name = SLICE_NONE;
    name->raw = SLICE_NONE;
    return X4_OK;
}

int or_name_decode(const struct ber_tlv *tlv, struct arena *arena, struct or_name *name)
{
    if (tlv->tag == ber_type_or_name.tag)
        return ber_decode(&ber_type_or_name, tlv->raw, arena, name, NULL, NULL);
    return ber_decode_member(&ber_type_or_name, tlv, arena, name);
}
