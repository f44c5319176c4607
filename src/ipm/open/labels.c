/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the security labels in a content: in headings, in the envelopes of forwarded messages, and
 * among the signed attributes of CMS (RFC 2634). */
#include "ipm/open/internal.h"

#include "base/limits.h"
#include "ber/edit.h"

#define ESS_LABEL                  SLICE_LIT("\x06\x0b\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x02\x02")
#define FORWARDED_MILITARY_MESSAGE "1.3.26.0.4406.0.7.9"

/* X.420 lists the parts in their order, with [0] for one without a label. P772 has a SET of the
 * label and, optionally, the number of its part. */
static void add_part_labels(struct slice list, struct mts_marking *m, struct ipm_opened *message)
{
    struct ber_tlv item, member;

    for (int64_t place = 1; list.len && ber_next(&list, &item) == X4_OK; place++) {
        int64_t number = place;

        if (item.tag == BER_CONTEXT(0) && !item.value.len)
            continue;
        if (item.tag == BER_T_SET && ber_find(item.value, BER_CONTEXT(1), &member) == X4_OK)
            (void)ber_integer_value(member.value, &number);
        if (item.tag == BER_T_SET && ber_find(item.value, BER_CONTEXT(0), &member) == X4_OK)
            item = member;
        mts_marking_add(m, item.raw, MTS_LABEL_PLAIN);
        if (message && number > 0 && (uint64_t)number <= message->part_count)
            message->parts[number - 1].label = item.raw;
    }
    if (list.len)
        mts_marking_add(m, SLICE_NONE, MTS_LABEL_PLAIN);
}

void ipm_add_heading_labels(const struct ipm_extension *e, struct mts_marking *m,
                            struct ipm_opened *message)
{
    struct ber_tlv all, member;
    int error;

    if (!slice_eq(e->type, ipm_oid_security_label) && !slice_eq(e->type, ipm_oid_military_labels))
        return;
    error = ber_single(e->value, &all);
    while (!error && (error = ber_next(&all.value, &member)) == X4_OK) {
        if (member.tag == BER_CONTEXT(2))
            add_part_labels(member.value, m, message);
        else
            mts_marking_add(m, member.raw, MTS_LABEL_PLAIN);
        if (!all.value.len)
            return;
    }
    mts_marking_add(m, SLICE_NONE, MTS_LABEL_PLAIN);
}

/* Only the extensions are decoded, so that a fault elsewhere in the envelope hides no label. */
int ipm_add_forwarding_labels(struct slice parameters, struct mts_marking *m)
{
    struct ber_list extensions;
    struct arena arena;
    struct ber_tlv tlv;
    int error;

    if (ber_single(parameters, &tlv) || ber_find(tlv.value, BER_CONTEXT(1), &tlv) ||
        ber_find(tlv.value, BER_CONTEXT(9), &tlv))
        return X4_OK;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = ber_decode_member(&ber_type_extensions, &tlv, &arena, &extensions);
    if (!error)
        mts_marking_add_envelope(m, &extensions, true);
    else if (error == X4_ENOMEM)
        error = arena_error(&arena);
    arena_free(&arena);
    return error == X4_ENOMEM ? error : X4_OK;
}

/* ---- what is forwarded ----------------------------------------------------------------------- */

static bool forwards(const struct ipm_opened_part *part)
{
    return part->about.kind == IPM_PART_MESSAGE || part->about.kind == IPM_PART_NOTIFICATION ||
           (part->oid && strcmp(part->oid, FORWARDED_MILITARY_MESSAGE) == 0);
}

/* Follows every way from ContentInfo through SignedData and SignerInfo to a signed attribute. */
static int add_signed(struct ipm_elements *e, const struct ipm_element *parent, size_t depth,
                      struct mts_marking *m)
{
    static const uint32_t path[] = {BER_CONTEXT(0), BER_T_SEQUENCE, BER_T_SET,
                                    BER_T_SEQUENCE, BER_CONTEXT(0), BER_T_SEQUENCE};
    struct ipm_element child = {.end = 0};
    struct ber_tlv tlv;
    int error = X4_OK;

    while (!error && (error = ipm_element_next(e, parent, &child)) == X4_OK) {
        if (child.tag != path[depth])
            continue;
        if (depth + 1 < sizeof(path) / sizeof(path[0]))
            error = add_signed(e, &child, depth + 1, m);
        else if ((error = ipm_element_load(e, &child, LIMIT_ENVELOPE, e->arena, &tlv.raw)) ==
                     X4_OK &&
                 !ber_single(tlv.raw, &tlv) && slice_starts_with(tlv.value, ESS_LABEL))
            mts_marking_add(m, ber_find(tlv.value, BER_T_SET, &tlv) ? SLICE_NONE : tlv.value,
                            MTS_LABEL_SIGNED);
    }
    return error == X4_ENOTFOUND || error == X4_ESYNTAX ? X4_OK : error;
}

static int add_content(const struct ipm_source *content, struct mts_marking *m, unsigned depth)
{
    struct arena arena;
    struct ipm_elements e = {.source = content, .arena = &arena, .patient = true, .skims = true};
    struct ipm_element object;
    struct ipm_source inner;
    struct ipm_opened opened = {.heading = NULL};
    int error = depth > LIMIT_BER_DEPTH ? X4_ELIMIT : ipm_element_only(&e, &object);

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (!error && object.tag == BER_T_SEQUENCE) /* CMS, or else a forwarded military message */
        error = add_signed(&e, &object, 0, m);
    if (!error && object.tag == BER_T_SEQUENCE) {
        error = ipm_signed_content(content, &arena, &inner);
        if (!error)
            error = add_content(&inner, m, depth + 1);
        else if (error == X4_ENOTFOUND || (error != X4_ELIMIT && ipm_is_malformed(error)))
            error = X4_OK; /* It has no signed content. */
    }
    if (!error)
        error = ipm_open_object(&e, &object, &opened);
    if (!error && opened.returned.len)
        error = add_content(&opened.returned, m, depth + 1);
    for (size_t i = 0; !error && i < opened.extensions.other_count; i++)
        ipm_add_heading_labels(&opened.extensions.others[i], m, NULL);
    for (size_t i = 0; !error && opened.edi && i < opened.edi->forwarding_count; i++)
        error = ipm_add_forwarding_labels(opened.edi->forwardings[i], m);
    for (size_t i = 0; !error && i < opened.part_count; i++) {
        const struct ipm_opened_part *part = &opened.parts[i];

        if (forwards(part))
            error = ipm_add_forwarding_labels(part->parameters, m);
        if (!error && (forwards(part) || part->type == IPM_EXT_PKCS7))
            error = add_content(&part->data, m, depth + 1);
    }
    error = arena.full ? X4_ELIMIT : error;
    arena_free(&arena);
    if (error == X4_ELIMIT || (error && !ipm_is_malformed(error)))
        mts_marking_add(m, SLICE_NONE, MTS_LABEL_PLAIN);
    return ipm_is_malformed(error) ? X4_OK : error;
}

int ipm_add_all_labels(const struct ipm_source *content, struct mts_marking *m)
{
    return add_content(content, m, 0);
}

/* ---- for readers ----------------------------------------------------------------------------- */

struct mts_marking ipm_content_marking(const struct ipm_source *content)
{
    struct mts_marking m = {.rank = 0};

    (void)add_content(content, &m, 0); /* The marking shows a failure. */
    return m;
}

struct mts_marking ipm_part_marking(const struct ipm_opened_part *part)
{
    struct mts_marking m = {.rank = 0};

    /* These are not opened for the reader, so their labels are shown on the outside. */
    if (part->about.kind == IPM_PART_OTHER && (forwards(part) || part->type == IPM_EXT_PKCS7))
        m = ipm_content_marking(&part->data);
    if (slice_present(part->label))
        mts_marking_add(&m, part->label, MTS_LABEL_PLAIN);
    if (forwards(part) && ipm_add_forwarding_labels(part->parameters, &m))
        mts_marking_add(&m, SLICE_NONE, MTS_LABEL_PLAIN);
    return m;
}
