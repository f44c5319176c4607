/* SPDX-License-Identifier: Apache-2.0 */
#include "ipm/convert/part_frame.h"

#include "base/limits.h"

#include <assert.h>

void ipm_nest_open(struct ipm_nest *nest, uint32_t tag, bool constructed)
{
    assert(nest->count < sizeof(nest->tlv) / sizeof(nest->tlv[0]));
    nest->tlv[nest->count].opened = ipm_pieces_open(nest->out);
    nest->tlv[nest->count].tag = tag;
    nest->tlv[nest->count++].constructed = constructed;
}

int ipm_nest_close(struct ipm_nest *nest)
{
    while (nest->count) {
        const unsigned i = --nest->count;

        ipm_pieces_close(nest->out, nest->tlv[i].opened, nest->tlv[i].tag,
                         nest->tlv[i].constructed);
    }
    return nest->out->error;
}

void ipm_nest_value(struct ipm_nest *nest, const struct ber_type *type, const void *value)
{
    struct buf tlv;

    buf_init(&tlv, LIMIT_ENVELOPE);
    ipm_pieces_fail(nest->out, ber_encode(type, value, &tlv, NULL));
    ipm_pieces_put(nest->out, buf_view(&tlv));
    buf_free(&tlv);
}

/* An EXTERNAL under this tag, up to its encoding. */
static void open_external(struct ipm_nest *nest, uint32_t tag, struct slice oid)
{
    ipm_nest_open(nest, tag, true);
    ipm_nest_value(nest, &ber_type_oid, &oid);
}

void ipm_nest_any(struct ipm_nest *nest, struct slice oid, struct slice parameters_oid,
                  struct slice parameters)
{
    struct ipm_nest first = {.out = nest->out};

    ipm_nest_open(nest, BER_CONTEXT(15), true);
    if (slice_present(parameters)) {
        open_external(&first, BER_CONTEXT(0), parameters_oid);
        ipm_nest_open(&first, BER_CONTEXT(0), true);
        ipm_pieces_put(nest->out, parameters);
        ipm_nest_close(&first);
    }
    open_external(nest, BER_T_EXTERNAL, oid);
    ipm_nest_open(nest, BER_CONTEXT(0), true);
}

void ipm_nest_extended(struct ipm_nest *nest, enum ipm_extended type, const void *parameters)
{
    struct buf tlv;

    buf_init(&tlv, LIMIT_ENVELOPE);
    ipm_pieces_fail(nest->out,
                    ber_encode(ipm_extended_parameters_type(type), parameters, &tlv, NULL));
    ipm_nest_any(nest, ipm_extended_oid(type, false), ipm_extended_oid(type, true), buf_view(&tlv));
    buf_free(&tlv);
}

/* RFC 1502 3.3: the lower half is designated too. */
static void open_general_text(struct ipm_nest *nest, enum charset set)
{
    int64_t sets[] = {CHARSET_IR_C0, CHARSET_IR_ASCII, charset_registration(set)};
    const struct ber_list list = {sets, set == CHARSET_ASCII ? 2 : 3};
    struct buf escapes;

    ipm_nest_extended(nest, IPM_EXT_GENERAL_TEXT, &list);
    ipm_nest_open(nest, BER_T_GENERAL, false);
    buf_init(&escapes, 16);
    buf_text(&escapes, "\x1b(B");
    charset_put_designation(set, &escapes);
    ipm_pieces_fail(nest->out, escapes.error);
    ipm_pieces_put(nest->out, buf_view(&escapes));
    buf_free(&escapes);
}

void ipm_nest_text(struct ipm_nest *nest, struct ipm_text_form form)
{
    const bool teletex = form.form == IPM_AS_TELETEX;

    if (form.form == IPM_AS_GENERAL_TEXT) {
        open_general_text(nest, form.set);
        return;
    }
    ipm_nest_open(nest, teletex ? BER_CONTEXT(5) : BER_CONTEXT(0), true);
    ipm_pieces_put(nest->out, SLICE_LIT("\x31\x00"));
    if (teletex) /* of one page */
        ipm_nest_open(nest, BER_T_SEQUENCE, true);
    ipm_nest_open(nest, teletex ? BER_T_TELETEX : BER_T_IA5, false);
}

void ipm_nest_file(struct ipm_nest *nest, struct ipm_file_parameters parameters)
{
    parameters.contents_type.which = 1;
    parameters.contents_type.document_type.name = ipm_oid_unstructured_binary;
    ipm_nest_extended(nest, IPM_EXT_FILE_TRANSFER, &parameters);
    ipm_nest_open(nest, BER_T_SEQUENCE, true);
    open_external(nest, BER_T_EXTERNAL, ipm_oid_binary_syntax);
    ipm_nest_open(nest, BER_CONTEXT(1), false);
}
