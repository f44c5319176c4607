/* SPDX-License-Identifier: Apache-2.0 */
/* Rewrites the extensions of an outgoing envelope for a peer that cannot read them as they are.
 * Depending on the connector, the type field of each extension gets an explicit tag or the
 * standard's implicit one, or the extensions that are not critical are left out. This is a second
 * pass, after all other edits. */
#include "p1/edit.h"

/* Writes the type of an extension in PP's form: the INTEGER of a standard extension and the OBJECT
 * IDENTIFIER of a private one both go inside an explicit [0]. */
static int put_explicit_type(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct buf inner;

    (void)ctx;
    if (tlv->constructed) {
        if (tlv->tag == BER_CONTEXT(0))
            buf_slice(out, tlv->raw);
        else
            ber_put_tlv(out, BER_CONTEXT(0), true, tlv->value);
        return out->error;
    }
    buf_init(&inner, tlv->value.len + 16);
    ber_put_tlv(&inner, tlv->tag == BER_CONTEXT(0) ? BER_T_INTEGER : BER_T_OID, false, tlv->value);
    ber_put_tlv(out, BER_CONTEXT(0), true, buf_view(&inner));
    buf_free(&inner);
    return out->error;
}

int p1_put_standard_type(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    (void)ctx;
    mts_put_standard_type(tlv, out);
    return out->error;
}

static bool is_critical(const struct ber_tlv *field, struct arena *arena)
{
    struct mts_extension ext;

    return ber_decode(&ber_type_extension_field, field->raw, arena, &ext, NULL, NULL) == X4_OK &&
           (ber_bit(&ext.criticality, MTS_FOR_TRANSFER) ||
            ber_bit(&ext.criticality, MTS_FOR_DELIVERY));
}

static int put_field(void *ctx, const struct ber_tlv *field, struct buf *out)
{
    struct p1_editor *e = ctx;
    static const struct ber_edit_rule standard[] = {
        {BER_CONTEXT(0), p1_put_standard_type},
        {BER_CONTEXT(3), p1_put_standard_type},
        {.tag = BER_TAG_NONE},
    };
    static const struct ber_edit_rule explicit[] = {
        {BER_CONTEXT(0), put_explicit_type},
        {BER_CONTEXT(3), put_explicit_type},
        {.tag = BER_TAG_NONE},
    };

    if (e->relay->extensions == P1_EXTENSIONS_EXPLICIT)
        return ber_edit_within(e, field, explicit, out);
    if (e->relay->extensions == P1_EXTENSIONS_STANDARD)
        return ber_edit_within(e, field, standard, out);
    return is_critical(field, &e->arena) ? ber_edit_within(e, field, standard, out) : out->error;
}

static int put_fields(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return ber_edit_each(ctx, tlv, put_field, BER_DROP_EMPTY, out);
}

static int put_recipient(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct p1_editor *e = ctx;
    static const struct ber_edit_rule subject[] = {{BER_CONTEXT(3), put_fields},
                                                   {.tag = BER_TAG_NONE}};
    static const struct ber_edit_rule reported[] = {{BER_CONTEXT(6), put_fields},
                                                    {.tag = BER_TAG_NONE}};

    return ber_edit_within(e, tlv, e->kind == MTS_REPORT ? reported : subject, out);
}

static int put_recipients(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return ber_edit_each(ctx, tlv, put_recipient, BER_KEEP_EMPTY, out);
}

int p1_fit_extensions(struct p1_editor *e, enum p1_set set, struct buf *members)
{
    static const struct ber_edit_rule rules[][3] = {
        [P1_SET_ENVELOPE] = {{BER_CONTEXT(2), put_recipients},
                             {BER_CONTEXT(3), put_fields},
                             {.tag = BER_TAG_NONE}},
        [P1_SET_REPORT_ENVELOPE] = {{BER_CONTEXT(1), put_fields}, {.tag = BER_TAG_NONE}},
        [P1_SET_REPORT_CONTENT] = {{BER_CONTEXT(0), put_recipients},
                                   {BER_CONTEXT(3), put_fields},
                                   {.tag = BER_TAG_NONE}},
    };
    struct buf fitting;
    int error;

    if (e->relay->extensions == P1_EXTENSIONS_ALL || e->relay->to_1984)
        return X4_OK;
    buf_init(&fitting, LIMIT_ENVELOPE);
    error = ber_edit_members(e, buf_view(members), rules[set], &fitting);
    if (error) {
        buf_free(&fitting);
        return error;
    }
    buf_free(members);
    *members = fitting;
    return X4_OK;
}
