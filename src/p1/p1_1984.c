/* SPDX-License-Identifier: Apache-2.0 */
/* From 1988 to 1984 P1 (R9.2, R9.3). Messages and probes are refused where something would be lost
 * that matters, reports lose what 1984 does not know. */
#include "p1/edit.h"

#include "oraddr/to_1984.h"

/* ---- O/R names (R9.3) ------------------------------------------------------------------------ */

int p1_1984_name(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct p1_editor *e = ctx;
    struct or_name name;
    int error = or_name_decode(tlv, &e->arena, &name);

    if (!error)
        error = or_name_to_1984(&name, &e->arena);
    return error ? error : ber_encode_tagged(&ber_type_or_name, tlv->tag, &name, out, NULL);
}

/* All that is known of who has a directory name only is who reports on him: 1984 systems discard a
 * report in which an address is empty. */
static void put_own_domain(const struct mts_gdi *own, struct or_address *address)
{
    struct or_standard_attributes *s = &address->standard;

    *address = (struct or_address){.raw = SLICE_NONE};
    s->country_name = own->country;
    s->administration_domain_name = own->admd;
    s->private_domain_name = own->prmd;
    s->country_name.raw = s->administration_domain_name.raw = s->private_domain_name.raw =
        SLICE_NONE;
}

/* A report goes out whatever its names lose. */
int p1_1984_report_name(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct p1_editor *e = ctx;
    struct or_name name;
    int error = or_name_decode(tlv, &e->arena, &name);

    if (error == X4_ENOMEM)
        return error;
    if (error) /* malformed, as its originator wrote it */
        name = (struct or_name){.directory_name = SLICE_NONE};
    if (or_address_absent(&name.address))
        put_own_domain(&e->relay->passage->own->gdi, &name.address);
    error = or_name_to_1984(&name, &e->arena);
    if (error == X4_EUNSUPP) {
        name.address.extensions = (struct ber_list){.count = 0};
        name.directory_name = SLICE_NONE;
        name.raw = SLICE_NONE;
        error = X4_OK;
    }
    return error ? error : ber_encode_tagged(&ber_type_or_name, tlv->tag, &name, out, NULL);
}

/* ---- other members (R9.2) -------------------------------------------------------------------- */

enum { BUILT_IN_BITS = 32 };

/* The bit that says the same as an extended type: id-eit n is 2.6.3.4.n. -1: there is none. */
static int built_in_of(struct slice oid)
{
    const struct slice id_eit = SLICE_LIT("\x56\x03\x04");

    if (oid.len != id_eit.len + 1 || !slice_starts_with(oid, id_eit))
        return -1;
    return oid.p[id_eit.len] < BUILT_IN_BITS ? oid.p[id_eit.len] : -1;
}

/* An empty set of extended types goes too: 1984 has no such member. */
bool p1_1984_plain_eits(struct mts_eits *eits, struct arena *arena)
{
    uint32_t set = 0;

    for (unsigned n = 0; n < BUILT_IN_BITS; n++)
        set |= (uint32_t)ber_bit(&eits->built_in, n) << n;
    for (size_t i = 0; i < eits->extended.count; i++) {
        int n = built_in_of(*BER_ITEM(eits->extended, struct slice, i));

        set |= n >= 0 ? 1u << n : 0;
    }
    if (set == 0) /* nothing that 1984 has a word for */
        set = 1u << MTS_EIT_UNKNOWN;
    eits->extended = (struct ber_list){.count = 0};
    eits->raw = SLICE_NONE;
    return mts_eits_set_built_in(eits, set, arena) == X4_OK;
}

int p1_1984_eits(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct p1_editor *e = ctx;
    struct mts_eits eits;
    int error =
        ber_decode(&ber_type_encoded_information_types, tlv->raw, &e->arena, &eits, NULL, NULL);

    if (error)
        return error;
    if (eits.extended.items && !p1_1984_plain_eits(&eits, &e->arena))
        return X4_ENOMEM;
    return ber_encode(&ber_type_encoded_information_types, &eits, out, NULL);
}

/* per-message-indicators: bits 0 to 3 */
int p1_1984_indicators(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    uint8_t octets[] = {4, 0};
    struct slice value = tlv->value;

    (void)ctx;
    if (tlv->constructed || value.len < 2 || (value.len == 2 && (value.p[1] & 0x0f) == 0)) {
        buf_slice(out, tlv->raw);
        return out->error;
    }
    octets[1] = value.p[1] & 0xf0;
    ber_put_tlv(out, tlv->tag, false, slice_make(octets, sizeof(octets)));
    return out->error;
}

/* A content type that is an object identifier becomes external, and the content is the encoding of
 * an EXTERNAL that carries it (X.411 MTSAbstractService, Content). octet-aligned, because whatever
 * the octets are, they fit. */
void p1_1984_put_external(struct slice oid, uint64_t content_len, struct buf *out)
{
    size_t header = ber_header_size(BER_CONTEXT(1), (size_t)content_len);
    size_t reference = ber_tlv_size(BER_T_OID, oid.len);

    ber_put_header(out, BER_T_EXTERNAL, true, (size_t)(reference + header + content_len));
    ber_put_tlv(out, BER_T_OID, false, oid);
    ber_put_header(out, BER_CONTEXT(1), false, (size_t)content_len);
}

int p1_1984_content_type(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    (void)ctx;
    (void)tlv;
    ber_put_integer(out, BER_APPLICATION(6), MTS_CONTENT_EXTERNAL);
    return out->error;
}

/* Of a probe: the message would be longer by what is put around its content. The sum ends at
 * ub-content-length; a length that was beyond it tells nothing and stays as it came. */
int p1_1984_content_length(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct p1_editor *e = ctx;
    struct buf around;
    int64_t len;
    int error;

    if (!slice_present(e->external) || ber_integer_value(tlv->value, &len) != X4_OK || len < 0 ||
        len > MTS_UB_CONTENT_LENGTH) {
        buf_slice(out, tlv->raw);
        return out->error;
    }
    buf_init(&around, LIMIT_ENVELOPE);
    p1_1984_put_external(e->external, (uint64_t)len, &around);
    len += (int64_t)around.len;
    ber_put_integer(out, tlv->tag, len < MTS_UB_CONTENT_LENGTH ? len : MTS_UB_CONTENT_LENGTH);
    error = around.error ? around.error : out->error;
    buf_free(&around);
    return error;
}

static int keep_if_for_admd(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct ber_tlv admd;

    (void)ctx;
    if (ber_find(tlv->value, BER_APPLICATION(2), &admd) == X4_OK)
        buf_slice(out, tlv->raw);
    return out->error;
}

/* Entries for private domains have no 1984 form. */
int p1_1984_bilateral(struct p1_editor *e, const struct ber_tlv *tlv, struct buf *out)
{
    return ber_edit_each(e, tlv, keep_if_for_admd, BER_DROP_EMPTY, out);
}

/* last-trace-information */
static int edit_last_trace(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {
        {BER_APPLICATION(5), p1_1984_eits},
        {.tag = BER_TAG_NONE},
    };

    return ber_edit_within(ctx, tlv, rules, out);
}

static int edit_reported_recipient(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {
        {BER_CONTEXT(0), p1_1984_report_name},
        {BER_CONTEXT(3), edit_last_trace},
        {BER_CONTEXT(4), p1_1984_report_name},
        {BER_CONTEXT(6), NULL},
        {.tag = BER_TAG_NONE},
    };

    return ber_edit_within(ctx, tlv, rules, out);
}

int p1_1984_reported_recipients(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return ber_edit_each(ctx, tlv, edit_reported_recipient, BER_KEEP_EMPTY, out);
}

/* ---- can it be done? ------------------------------------------------------------------------- */

/* result: what it is if the name has none. */
static enum p1_downgrade check_name(const struct or_name *name, enum p1_downgrade result)
{
    struct arena arena;
    struct or_name copy = *name;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = or_name_to_1984(&copy, &arena);
    if (error == X4_ENOMEM)
        error = arena_error(&arena);
    arena_free(&arena);
    if (error == X4_ENOMEM)
        return P1_DOWN_NOMEM;
    return error ? result : P1_DOWN_OK;
}

static enum p1_downgrade refuse_1984(enum p1_downgrade result, const char *text, struct buf *why)
{
    if (why)
        buf_text(why, text);
    return result;
}

static enum p1_downgrade refuse_extension(enum p1_downgrade result, const struct mts_extension *ext,
                                          struct buf *why)
{
    if (why) {
        buf_text(why, "extension ");
        mts_extension_print_id(ext, why);
        buf_text(why, " is critical");
    }
    return result;
}

enum p1_downgrade p1_downgrade_check(const struct mts_envelope *env, size_t recipient,
                                     struct buf *why)
{
    const struct mts_extension *ext = mts_critical_for_1984(&env->extensions);
    const struct mts_recipient *r;
    enum p1_downgrade names = check_name(&env->originator, P1_DOWN_MESSAGE);

    if (ext)
        return refuse_extension(P1_DOWN_MESSAGE, ext, why);
    if (env->content_type.which == MTS_CONTENT_RELATIVE)
        return refuse_1984(P1_DOWN_MESSAGE, "the content type is a relative object identifier",
                           why);
    if (names != P1_DOWN_OK)
        return refuse_1984(names, "the originator's name cannot be downgraded to 1984 P1", why);
    if (recipient >= env->recipients.count)
        return refuse_1984(P1_DOWN_RECIPIENT, "there is no such recipient", why);
    r = BER_ITEM(env->recipients, struct mts_recipient, recipient);
    ext = mts_critical_for_1984(&r->extensions);
    if (ext)
        return refuse_extension(P1_DOWN_RECIPIENT, ext, why);
    names = check_name(&r->name, P1_DOWN_RECIPIENT);
    if (names != P1_DOWN_OK)
        return refuse_1984(names, "the recipient's name cannot be downgraded to 1984 P1", why);
    return P1_DOWN_OK;
}
