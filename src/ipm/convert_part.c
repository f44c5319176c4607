/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the members of a body part where it lies, and frames a new one. */
#include "ipm/conversion.h"

#include "base/limits.h"

#include <assert.h>

enum { OWN_PARAMETERS_MAX = 256 };

/* ---- reading --------------------------------------------------------------------------------- */

int ipm_locate_external(struct ipm_conversion *c, const struct ipm_element *element,
                        struct ipm_external *out)
{
    struct ipm_element child = {.end = 0};
    struct slice tlv;
    struct ber_tlv oid;
    int error;

    *out = (struct ipm_external){.oid = SLICE_NONE};
    while ((error = ipm_element_next(&c->elements, element, &child)) == X4_OK) {
        if (child.tag == BER_T_OID) {
            error = ipm_element_load(&c->elements, &child, LIMIT_OID + 16, c->arena, &tlv);
            if (!error)
                error = ber_single(tlv, &oid);
            if (error)
                return error;
            out->oid = oid.value;
        } else if (child.tag == BER_CONTEXT(0)) {
            error = ipm_element_at(&c->elements, child.value, child.value_end, &out->value);
            if (error)
                return error;
        } else if (child.tag == BER_CONTEXT(1)) {
            out->aligned = child;
            if (child.constructed)
                continue;
            out->bare = ipm_element_at(&c->elements, child.value, child.value_end, &out->value) ||
                        out->value.end != child.value_end;
            if (out->bare)
                out->value = child;
        }
    }
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int ipm_locate_pair(struct ipm_conversion *c, const struct ipm_element *parent,
                    struct ipm_element *first, struct ipm_element *second)
{
    int error;

    *first = (struct ipm_element){.end = 0};
    error = ipm_element_next(&c->elements, parent, first);
    *second = *first;
    if (!error)
        error = ipm_element_next(&c->elements, parent, second);
    return error == X4_ENOTFOUND ? X4_EMISSING : error;
}

static int locate_extended(struct ipm_conversion *c, struct ipm_located *x)
{
    struct ipm_element child = {.end = 0};
    int error;

    while ((error = ipm_element_next(&c->elements, &x->part, &child)) == X4_OK) {
        error =
            ipm_locate_external(c, &child, child.tag == BER_CONTEXT(0) ? &x->parameters : &x->data);
        if (error)
            return error;
    }
    if (error != X4_ENOTFOUND || !slice_present(x->data.oid))
        return error == X4_ENOTFOUND ? X4_EMISSING : error;
    x->type = ipm_extended_find(x->data.oid, false, NULL);
    return X4_OK;
}

int ipm_locate(struct ipm_conversion *c, const struct ipm_element *part, struct ipm_located *out)
{
    *out = (struct ipm_located){.part = *part, .type = IPM_EXT_UNKNOWN};
    switch (part->tag) {
    case BER_CONTEXT(0): out->type = IPM_EXT_IA5_TEXT; break;
    case BER_CONTEXT(5):
    case BER_CONTEXT(13): /* ISO 6937 has the code of teletex */ out->type = IPM_EXT_TELETEX; break;
    case BER_CONTEXT(9):
        out->type = IPM_EXT_MESSAGE;
        return ipm_locate_pair(c, part, &out->parameters.value, &out->data.value);
    case BER_CONTEXT(14):
        out->type = IPM_EXT_BILATERALLY_DEFINED;
        out->data.aligned = *part;
        break;
    case BER_CONTEXT(15): return locate_extended(c, out);
    default: break;
    }
    return X4_OK;
}

int ipm_located_parameters(struct ipm_conversion *c, const struct ipm_located *x,
                           const struct ber_type *type, void *value)
{
    struct slice tlv;
    int error;

    memset(value, 0, type->size);
    if (!x->parameters.value.end || x->parameters.bare)
        return X4_OK;
    error =
        ipm_element_load(&c->elements, &x->parameters.value, IPM_PARAMETERS_MAX, c->arena, &tlv);
    return error ? error : ber_decode(type, tlv, c->arena, value, NULL, NULL);
}

static int gather(struct ipm_conversion *c, const struct ipm_element *string, unsigned depth,
                  struct ipm_pieces *to)
{
    struct ipm_element segment = {.end = 0};
    int error = depth > LIMIT_BER_STREAM_DEPTH ? X4_ELIMIT : X4_OK;

    if (!string->constructed) {
        ipm_pieces_run(to, string->value, string->value_end - string->value);
        return to->error;
    }
    while (!error && (error = ipm_element_next(&c->elements, string, &segment)) == X4_OK)
        error = gather(c, &segment, depth + 1, to);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int ipm_gather(struct ipm_conversion *c, const struct ipm_element *string, struct ipm_pieces *to)
{
    return gather(c, string, 0, to);
}

int ipm_gather_external(struct ipm_conversion *c, const struct ipm_external *external, uint32_t tag,
                        struct ipm_pieces *to)
{
    if (external->value.end && external->value.tag == tag)
        return ipm_gather(c, &external->value, to);
    return external->aligned.end ? ipm_gather(c, &external->aligned, to) : X4_ESYNTAX;
}

/* ---- writing --------------------------------------------------------------------------------- */

void ipm_nest_open(struct ipm_conversion *c, struct ipm_nest *nest, uint32_t tag, bool constructed)
{
    assert(nest->count < sizeof(nest->tlv) / sizeof(nest->tlv[0]));
    nest->tlv[nest->count].opened = ipm_pieces_open(c->out);
    nest->tlv[nest->count].tag = tag;
    nest->tlv[nest->count++].constructed = constructed;
}

int ipm_nest_close(struct ipm_conversion *c, struct ipm_nest *nest)
{
    while (nest->count) {
        const unsigned i = --nest->count;

        ipm_pieces_close(c->out, nest->tlv[i].opened, nest->tlv[i].tag, nest->tlv[i].constructed);
    }
    return c->out->error;
}

void ipm_nest_external(struct ipm_conversion *c, struct ipm_nest *nest, uint32_t tag,
                       struct slice oid)
{
    size_t reference;

    ipm_nest_open(c, nest, tag, true);
    reference = ipm_pieces_open(c->out);
    ipm_pieces_put(c->out, oid);
    ipm_pieces_close(c->out, reference, BER_T_OID, false);
}

int ipm_nest_extended(struct ipm_conversion *c, struct ipm_nest *nest, enum ipm_extended type,
                      const void *parameters)
{
    struct ipm_nest first = {.count = 0};
    struct buf tlv;
    int error;

    buf_init(&tlv, OWN_PARAMETERS_MAX);
    error = ber_encode(ipm_extended_parameters_type(type), parameters, &tlv, NULL);
    ipm_nest_open(c, nest, BER_CONTEXT(15), true);
    ipm_nest_external(c, &first, BER_CONTEXT(0), ipm_extended_oid(type, true));
    ipm_nest_open(c, &first, BER_CONTEXT(0), true);
    ipm_pieces_put(c->out, buf_view(&tlv));
    ipm_nest_close(c, &first);
    ipm_nest_external(c, nest, BER_T_EXTERNAL, ipm_extended_oid(type, false));
    ipm_nest_open(c, nest, BER_CONTEXT(0), true);
    buf_free(&tlv);
    c->result->extended = true;
    return error;
}
