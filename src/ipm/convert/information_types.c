/* SPDX-License-Identifier: Apache-2.0 */
/* Answers which body parts and character sets a peer accepts, and keeps account of the encoded
 * information types that a converted content has, for the envelope and its trace. It also predicts
 * a conversion from the types alone, because a probe has no content to look at. The types of an
 * envelope are read, encoded and printed here too. */
#include "ipm/convert/internal.h"

#include "mts/amend.h"

/* The object identifiers id-eit-file-transfer and id-cs-eit-authority. The registration number of a
 * character set is appended to the latter. */
#define FILE_TRANSFER SLICE_LIT("\x56\x01\x0c\x00")
#define CHARACTER_SET SLICE_LIT("\x28\xce\x25\x07\x01\x00")
/* Marks the conversion by a mail gateway (RFC 2156 5.1.5); no body part has this type. */
#define MIXER SLICE_LIT("\x2b\x06\x01\x07\x01\x03\x05")

enum { BUILT_IN_BITS = 16, REGISTRATION_MAX = 32767 };

/* ---- targets --------------------------------------------------------------------------------- */

bool ipm_may_make(const struct ipm_target *target, enum ipm_form form)
{
    const bool extended = form == IPM_AS_GENERAL_TEXT || form == IPM_AS_FILE;

    return !(target->refused_forms & form) &&
           !(extended && (target->basic_only || target->to_1984));
}

bool ipm_accepts_set(const struct ipm_target *target, int64_t registration)
{
    const enum charset set = charset_by_registration(registration);

    return set == CHARSET_ASCII ||
           !(target->refused_sets & (set == CHARSET_NONE ? IPM_OTHER_SETS : 1u << set));
}

bool ipm_converts_set(const struct ipm_target *target, int64_t registration)
{
    const bool takes_utf8 =
        ipm_may_make(target, IPM_AS_GENERAL_TEXT) && !(target->refused_sets & 1u << CHARSET_UTF8);

    return charset_by_registration(registration) != CHARSET_NONE ||
           (takes_utf8 && charset_registration_name(registration));
}

size_t ipm_text_forms(const struct ipm_target *target, struct ipm_text_form out[IPM_TEXT_FORMS])
{
    size_t count = 0;

    if (ipm_may_make(target, IPM_AS_IA5))
        out[count++] = (struct ipm_text_form){IPM_AS_IA5, CHARSET_ASCII};
    for (enum charset set = CHARSET_ASCII; set < CHARSET_COUNT; set++) {
        const enum ipm_form form = set == CHARSET_T61 ? IPM_AS_TELETEX : IPM_AS_GENERAL_TEXT;

        if (ipm_may_make(target, form) &&
            (form == IPM_AS_TELETEX || ipm_accepts_set(target, charset_registration(set))))
            out[count++] = (struct ipm_text_form){form, set};
    }
    return count;
}

/* ---- types ----------------------------------------------------------------------------------- */

void ipm_types_add_basic(struct ipm_types *types, uint32_t tag)
{
    static const uint8_t eit[] = {
        [0] = 2, [1] = 1, [2] = 7, [3] = 3, [4] = 4, [5] = 5, [6] = 6, [10] = 8, [11] = 9};
    const uint32_t n = tag & ~BER_CONTEXT(0);

    types->built_in |= 1u << (n < sizeof(eit) ? eit[n] : MTS_EIT_UNKNOWN);
}

void ipm_types_add_set(struct ipm_types *types, int64_t registration)
{
    for (unsigned i = 0; i < types->set_count; i++) {
        if (types->sets[i] == registration)
            return;
    }
    if (types->set_count < IPM_TYPES_SETS && registration > 0 && registration <= REGISTRATION_MAX)
        types->sets[types->set_count++] = (uint16_t)registration;
    else
        types->built_in |= 1u << MTS_EIT_UNKNOWN;
}

void ipm_types_add_text(struct ipm_types *types, struct ipm_text_form form)
{
    if (form.form != IPM_AS_GENERAL_TEXT) {
        types->built_in |= 1u << (form.form == IPM_AS_IA5 ? MTS_EIT_IA5_TEXT : MTS_EIT_TELETEX);
        return;
    }
    ipm_types_add_set(types, CHARSET_IR_C0);
    ipm_types_add_set(types, CHARSET_IR_ASCII);
    ipm_types_add_set(types, charset_registration(form.set));
}

struct slice ipm_types_encode(const struct ipm_types *types, bool of_1984, struct arena *arena)
{
    const bool hidden = of_1984 && (types->file || types->set_count);
    const uint32_t built_in = types->built_in | (hidden ? 1u << MTS_EIT_UNKNOWN : 0);
    uint8_t bits[BUILT_IN_BITS / 8] = {0};
    struct slice oids[IPM_TYPES_SETS + 1], out = SLICE_NONE;
    struct mts_eits eits = {.built_in = {.octets = slice_make(bits, sizeof(bits))}};
    size_t count = 0;

    for (unsigned n = 0; n < BUILT_IN_BITS; n++) {
        if (built_in & 1u << n)
            bits[n / 8] |= (uint8_t)(0x80 >> n % 8);
    }
    for (; count < types->set_count; count++) {
        const char *text = arena_printf(arena, "1.0.10021.7.1.0.%u", types->sets[count]);

        if (!text || ber_oid_parse(text, arena, &oids[count]))
            return out;
    }
    if (types->file)
        oids[count++] = FILE_TRANSFER;
    if (count && !hidden)
        eits.extended = (struct ber_list){oids, count};
    (void)mts_encode(&ber_type_encoded_information_types, &eits, arena,
                     &out); /* On failure out stays absent, which tells the caller. */
    return out;
}

static void put_name(const char *name, size_t start, struct buf *out)
{
    buf_printf(out, "%s%s", out->len > start ? ", " : "", name);
}

void ipm_types_print(const struct ipm_types *types, struct buf *out)
{
    const size_t start = out->len;

    for (unsigned n = MTS_EIT_UNKNOWN + 1; n < BUILT_IN_BITS; n++) {
        if (types->built_in & 1u << n && mts_eit_name(n))
            put_name(mts_eit_name(n), start, out);
    }
    if (types->set_count)
        put_name("general-text", start, out);
    for (unsigned i = 0; i < types->set_count; i++) {
        const char *name = charset_registration_name(types->sets[i]);

        if (name && charset_by_registration(types->sets[i]) != CHARSET_ASCII)
            buf_printf(out, " (%s)", name);
    }
    if (types->file)
        put_name("file-transfer", start, out);
    if (types->built_in & 1u << MTS_EIT_UNKNOWN)
        put_name("octets of no stated type", start, out);
}

/* ---- without a content ----------------------------------------------------------------------- */

/* Returns the registration number of the character set that an extended type stands for, or 0 if it
 * stands for none. */
static int64_t registration_of(struct slice oid)
{
    const struct slice prefix = CHARACTER_SET;
    int64_t number = 0;

    if (oid.len > prefix.len + 3 || !slice_starts_with(oid, prefix))
        return 0;
    for (size_t i = prefix.len; i < oid.len; i++)
        number = number << 7 | (oid.p[i] & 0x7f);
    return number;
}

static int predict_attachment(const struct ipm_target *target, struct ipm_converted *out)
{
    out->converted = out->adapted = true;
    if (ipm_may_make(target, IPM_AS_FILE))
        out->types.file = out->extended = true;
    else if (ipm_may_make(target, IPM_AS_BILATERAL))
        ipm_types_add_basic(&out->types, BER_CONTEXT(14));
    else
        return ipm_cannot_convert(out, IPM_NO_ATTACHMENT_ACCEPTED);
    return X4_OK;
}

/* A text in ASCII is expected to get the plainest form that the peer accepts, and any other text
 * the richest. */
static int predict_text(const struct ipm_target *target, enum charset set,
                        struct ipm_converted *out)
{
    struct ipm_text_form forms[IPM_TEXT_FORMS], to;
    const size_t count = ipm_text_forms(target, forms);

    if (target->keeps_octets && set != CHARSET_ASCII)
        return predict_attachment(target, out) ? ipm_cannot_convert(out, IPM_NEEDS_RECODING)
                                               : X4_OK;
    if (set == CHARSET_NONE && target->keeps_unconvertible)
        set = CHARSET_UTF8; /* The text will be wrapped, so the peer gets some text part. */
    if (!count || set == CHARSET_NONE)
        return ipm_cannot_convert(out, count ? IPM_UNKNOWN_SET : IPM_NO_TEXT_ACCEPTED);
    to = forms[set == CHARSET_ASCII ? 0 : count - 1];
    ipm_types_add_text(&out->types, to);
    out->converted = out->adapted = true;
    out->extended |= to.form == IPM_AS_GENERAL_TEXT;
    out->lost |= set == CHARSET_ASCII ? to.set == CHARSET_T61 : to.set != CHARSET_UTF8;
    return X4_OK;
}

static int predict_file(const struct ipm_target *target, struct ipm_converted *out)
{
    if (!(target->refused_forms & IPM_AS_FILE)) {
        out->types.file = true;
        return X4_OK;
    }
    out->lost = true;
    return predict_attachment(target, out);
}

static int predict_extended(const struct ber_list *oids, const struct ipm_target *target,
                            struct ipm_converted *out)
{
    const bool refused = target->refused_forms & IPM_AS_GENERAL_TEXT;
    /* Whether general text in ASCII (lower), or in another set (upper), has to be converted. */
    bool lower = false, upper = false;
    int error = X4_OK;

    for (size_t i = 0; i < oids->count && !error; i++) {
        const struct slice oid = *BER_ITEM(*oids, struct slice, i);
        const int64_t registration = registration_of(oid);
        const enum charset set = charset_by_registration(registration);

        if (slice_eq(oid, MIXER))
            continue;
        if (slice_eq(oid, FILE_TRANSFER)) {
            error = predict_file(target, out);
        } else if (!registration || (!refused && ipm_accepts_set(target, registration))) {
            ipm_types_add_set(&out->types, registration);
        } else if (set == CHARSET_ASCII) {
            lower = true;
        } else {
            upper = true;
            error = predict_text(
                target, ipm_converts_set(target, registration) ? CHARSET_UTF8 : CHARSET_NONE, out);
        }
    }
    return !error && lower && !upper ? predict_text(target, CHARSET_ASCII, out) : error;
}

int ipm_convert_types(const struct mts_eits *eits, const struct ipm_target *target,
                      struct ipm_converted *out)
{
    int error = X4_OK;

    *out = (struct ipm_converted){.lost = false};
    for (unsigned n = 0; n < BUILT_IN_BITS && !error; n++) {
        if (!ber_bit(&eits->built_in, n))
            continue;
        if (n == MTS_EIT_IA5_TEXT && target->refused_forms & IPM_AS_IA5)
            error = predict_text(target, CHARSET_ASCII, out);
        else if (n == MTS_EIT_TELETEX && target->refused_forms & IPM_AS_TELETEX)
            error = predict_text(target, CHARSET_T61, out);
        else
            out->types.built_in |= 1u << n;
    }
    return error ? error : predict_extended(&eits->extended, target, out);
}

struct ipm_types ipm_types_of(const struct mts_eits *eits)
{
    static const struct ipm_target takes_all = {.refused_forms = 0};
    struct ipm_converted same;

    (void)ipm_convert_types(eits, &takes_all, &same);
    return same.types;
}
