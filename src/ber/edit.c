/* SPDX-License-Identifier: Apache-2.0 */
/* Walks over the members of an encoded value and applies the caller's edits to them. The edited
 * contents are collected first, because their length has to be written in front of them. */
#include "ber/edit.h"

#include "base/error.h"
#include "base/limits.h"

int ber_edit_members(void *ctx, struct slice members, const struct ber_edit_rule *rules,
                     struct buf *out)
{
    while (members.len) {
        const struct ber_edit_rule *rule = rules;
        struct ber_tlv tlv;
        int error = ber_next(&members, &tlv);

        if (error)
            return error;
        while (rule->tag != BER_TAG_NONE && rule->tag != tlv.tag)
            rule++;
        if (rule->tag == BER_TAG_NONE)
            buf_slice(out, tlv.raw);
        else if (rule->edit)
            error = rule->edit(ctx, &tlv, out);
        if (error)
            return error;
    }
    return out->error;
}

int ber_edit_within(void *ctx, const struct ber_tlv *tlv, const struct ber_edit_rule *rules,
                    struct buf *out)
{
    struct buf contents;
    int error;

    if (!tlv->constructed)
        return X4_ESYNTAX;
    buf_init(&contents, LIMIT_ENVELOPE);
    error = ber_edit_members(ctx, tlv->value, rules, &contents);
    if (!error)
        error = ber_put_edited(tlv, &contents, out);
    buf_free(&contents);
    return error;
}

int ber_edit_each(void *ctx, const struct ber_tlv *list, ber_edit edit, enum ber_empty_list empty,
                  struct buf *out)
{
    struct slice in = list->value;
    struct buf contents;
    int error = X4_OK;

    buf_init(&contents, LIMIT_ENVELOPE);
    while (in.len && !error) {
        struct ber_tlv item;

        error = ber_next(&in, &item);
        if (!error)
            error = edit(ctx, &item, &contents);
    }
    if (!error && (contents.len || empty == BER_KEEP_EMPTY))
        error = ber_put_edited(list, &contents, out);
    buf_free(&contents);
    return error;
}

int ber_decode_member(const struct ber_type *type, const struct ber_tlv *tlv, struct arena *arena,
                      void *value)
{
    struct buf retagged;
    struct slice octets;

    buf_init(&retagged, ber_tlv_size(type->tag, tlv->value.len));
    ber_put_tlv(&retagged, type->tag, tlv->constructed, tlv->value);
    octets = arena_keep(arena, &retagged);
    return slice_present(octets) ? ber_decode(type, octets, arena, value, NULL, NULL) : X4_ENOMEM;
}
