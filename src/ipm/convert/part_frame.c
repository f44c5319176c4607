/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the tags and parameters that X.420 puts around the data of each kind of body part. Both
 * the writer of new messages and the conversion use it, so that their body parts look alike. */
#include "ipm/convert/part_frame.h"

#include "base/limits.h"

#include <assert.h>

void ipm_frame_open(struct ipm_frame *frame, uint32_t tag, bool constructed)
{
    assert(frame->count < sizeof(frame->tlv) / sizeof(frame->tlv[0]));
    frame->tlv[frame->count].opened = ipm_pieces_open(frame->out);
    frame->tlv[frame->count].tag = tag;
    frame->tlv[frame->count++].constructed = constructed;
}

int ipm_frame_close(struct ipm_frame *frame)
{
    while (frame->count) {
        const unsigned i = --frame->count;

        ipm_pieces_close(frame->out, frame->tlv[i].opened, frame->tlv[i].tag,
                         frame->tlv[i].constructed);
    }
    return frame->out->error;
}

void ipm_frame_value(struct ipm_frame *frame, const struct ber_type *type, const void *value)
{
    struct buf tlv;

    buf_init(&tlv, LIMIT_ENVELOPE);
    ipm_pieces_fail(frame->out, ber_encode(type, value, &tlv, NULL));
    ipm_pieces_put(frame->out, buf_view(&tlv));
    buf_free(&tlv);
}

/* Opens an EXTERNAL under this tag and writes its object identifier. The caller adds the
 * encoding. */
static void open_external(struct ipm_frame *frame, uint32_t tag, struct slice oid)
{
    ipm_frame_open(frame, tag, true);
    ipm_frame_value(frame, &ber_type_oid, &oid);
}

void ipm_frame_any(struct ipm_frame *frame, struct slice oid, struct slice parameters_oid,
                   struct slice parameters)
{
    struct ipm_frame first = {.out = frame->out};

    ipm_frame_open(frame, BER_CONTEXT(15), true);
    if (slice_present(parameters)) {
        open_external(&first, BER_CONTEXT(0), parameters_oid);
        ipm_frame_open(&first, BER_CONTEXT(0), true);
        ipm_pieces_put(frame->out, parameters);
        ipm_frame_close(&first);
    }
    open_external(frame, BER_T_EXTERNAL, oid);
    ipm_frame_open(frame, BER_CONTEXT(0), true);
}

void ipm_frame_extended(struct ipm_frame *frame, enum ipm_extended type, const void *parameters)
{
    struct buf tlv;

    buf_init(&tlv, LIMIT_ENVELOPE);
    ipm_pieces_fail(frame->out,
                    ber_encode(ipm_extended_parameters_type(type), parameters, &tlv, NULL));
    ipm_frame_any(frame, ipm_extended_oid(type, false), ipm_extended_oid(type, true),
                  buf_view(&tlv));
    buf_free(&tlv);
}

/* The text begins with escape sequences that name its sets, including ASCII for the lower half, as
 * RFC 1502 3.3 asks. */
static void open_general_text(struct ipm_frame *frame, enum charset set)
{
    int64_t sets[] = {CHARSET_IR_C0, CHARSET_IR_ASCII, charset_registration(set)};
    const struct ber_list list = {sets, set == CHARSET_ASCII ? 2 : 3};
    struct buf escapes;

    ipm_frame_extended(frame, IPM_EXT_GENERAL_TEXT, &list);
    ipm_frame_open(frame, BER_T_GENERAL, false);
    buf_init(&escapes, 16);
    buf_text(&escapes, "\x1b(B");
    charset_put_designation(set, &escapes);
    ipm_pieces_fail(frame->out, escapes.error);
    ipm_pieces_put(frame->out, buf_view(&escapes));
    buf_free(&escapes);
}

void ipm_frame_text(struct ipm_frame *frame, struct ipm_text_form form)
{
    const bool teletex = form.form == IPM_AS_TELETEX;

    if (form.form == IPM_AS_GENERAL_TEXT) {
        open_general_text(frame, form.set);
        return;
    }
    ipm_frame_open(frame, teletex ? BER_CONTEXT(5) : BER_CONTEXT(0), true);
    ipm_pieces_put(frame->out, SLICE_LIT("\x31\x00"));
    if (teletex) /* the whole text is one page */
        ipm_frame_open(frame, BER_T_SEQUENCE, true);
    ipm_frame_open(frame, teletex ? BER_T_TELETEX : BER_T_IA5, false);
}

void ipm_frame_file(struct ipm_frame *frame, struct ipm_file_parameters parameters)
{
    parameters.contents_type.which = 1;
    parameters.contents_type.document_type.name = ipm_oid_unstructured_binary;
    ipm_frame_extended(frame, IPM_EXT_FILE_TRANSFER, &parameters);
    ipm_frame_open(frame, BER_T_SEQUENCE, true);
    open_external(frame, BER_T_EXTERNAL, ipm_oid_binary_syntax);
    ipm_frame_open(frame, BER_CONTEXT(1), false);
}
