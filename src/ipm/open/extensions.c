/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes the extensions of a heading or a file that we understand: languages, Internet header
 * fields, the extended subject and some flags. Unknown and malformed ones are passed on as they
 * are. */
#include "ipm/open/part.h"

#include "base/error.h"

static int decode(const struct ipm_extension *e, struct arena *arena, void *value)
{
    return ber_decode(ipm_extension_find(e->type)->type, e->value, arena, value, NULL, NULL);
}

static int read_list(const struct ipm_extension *e, struct arena *arena, struct ipm_strings *out)
{
    struct ber_list list;
    const char **items;
    const int error = out->items ? X4_EDUP : decode(e, arena, &list);

    if (error)
        return error;
    items = arena_array(arena, list.count, sizeof(*items));
    if (!items)
        return X4_ENOMEM;
    for (size_t i = 0; i < list.count; i++) {
        items[i] = ipm_string(*BER_ITEM(list, struct slice, i), arena);
        if (!items[i])
            return X4_ENOMEM;
    }
    *out = (struct ipm_strings){items, list.count};
    return X4_OK;
}

static int read_known(const struct ipm_extension *e, struct arena *arena,
                      struct ipm_extensions *out)
{
    int64_t value;

    if (slice_eq(e->type, ipm_oid_incomplete_copy)) {
        out->incomplete_copy = true;
        return X4_OK;
    }
    if (!slice_present(e->value))
        return X4_EMISSING;
    if (slice_eq(e->type, ipm_oid_extended_subject))
        return decode(e, arena, &(struct or_universal_string){.raw = SLICE_NONE});
    if (slice_eq(e->type, ipm_oid_languages))
        return read_list(e, arena, &out->languages);
    if (slice_eq(e->type, ipm_oid_field_list))
        return read_list(e, arena, &out->fields);
    if (!slice_eq(e->type, ipm_oid_auto_submitted) || decode(e, arena, &value) || value < 0 ||
        value > IPM_AUTO_REPLIED - IPM_AUTO_NO)
        return X4_EUNSUPP;
    out->auto_submitted = (enum ipm_auto_submitted)(IPM_AUTO_NO + value);
    return X4_OK;
}

int ipm_extensions_read(const struct ber_list *list, struct arena *arena,
                        struct ipm_extensions *out)
{
    struct ipm_extension *others = arena_array(arena, list->count, sizeof(*others));

    *out = (struct ipm_extensions){.others = others};
    for (size_t i = 0; others && i < list->count; i++) {
        const struct ipm_extension *e = BER_ITEM(*list, struct ipm_extension, i);
        const int error = read_known(e, arena, out);

        if (error == X4_ENOMEM)
            return error;
        if (error)
            others[out->other_count++] = *e;
    }
    return others ? X4_OK : X4_ENOMEM;
}

int ipm_extended_subject(struct slice value, struct arena *arena, struct slice *out)
{
    struct or_universal_string wide;
    struct buf text;
    const int error = ber_decode(&ipm_type_extended_subject, value, arena, &wide, NULL, NULL);

    if (error)
        return error;
    buf_init(&text, wide.encoding.value.len * 2 + 8);
    charset_wide_to_utf8(wide.encoding.value, wide.encoding.which == OR_TWO_OCTETS ? 2 : 4, &text);
    *out = arena_keep(arena, &text);
    return slice_present(*out) ? X4_OK : X4_ENOMEM;
}
