/* SPDX-License-Identifier: Apache-2.0 */
/* An interchange for a peer that does not take its body part. It keeps its octets or does not go:
 * the usual substitute for a missing character, '?', is EDIFACT's release character. */
#include "ipm/conversion.h"

#include "ipm/filter.h"
#include "ipm/interchange.h"
#include "ipm/opening.h"

struct survey {
    bool beyond_ascii, has_switch;
};

static size_t survey_block(void *state, struct slice in, bool more, struct buf *out)
{
    enum { SHIFT_OUT = 0x0e, SHIFT_IN = 0x0f, ESC = 0x1b };
    struct survey *s = state;

    (void)more;
    (void)out;
    for (size_t i = 0; i < in.len; i++) {
        s->beyond_ascii |= in.p[i] >= 0x80;
        s->has_switch |= in.p[i] == ESC || in.p[i] == SHIFT_OUT || in.p[i] == SHIFT_IN;
    }
    return in.len;
}

/* A text that gives back these very octets. False: the peer takes none. */
static bool choose_text(const struct ipm_target *target, struct survey s, enum charset named,
                        struct ipm_text_form *out)
{
    struct ipm_text_form forms[IPM_TEXT_FORMS];
    const size_t count = ipm_text_forms(target, forms);

    for (size_t i = 0; i < count; i++) {
        *out = forms[i];
        if (out->form == IPM_AS_IA5 ? !s.beyond_ascii
                                    : !s.has_switch && (!s.beyond_ascii || out->set == named))
            return true;
    }
    return false;
}

static int open_attachment(struct ipm_conversion *c, uint64_t len, struct ipm_nest *nest)
{
    struct slice name = SLICE_LIT("interchange.edi");
    struct ipm_file_attributes attributes = {.pathname = {.which = 1, .names = {&name, 1}},
                                             .object_size = {.which = 2, .octets = (int64_t)len}};
    struct ipm_file_parameters p = {.contents_type = {.which = 1}, .file_attributes = &attributes};

    p.contents_type.document_type.name = ipm_oid_unstructured_binary;
    if (ipm_may_make(&c->target, IPM_AS_FILE)) {
        ipm_nest_file(nest, &p);
        c->result->types.file = c->result->extended = true;
    } else if (ipm_may_make(&c->target, IPM_AS_BILATERAL)) {
        ipm_nest_open(nest, BER_CONTEXT(14), false);
        ipm_types_add_basic(&c->result->types, BER_CONTEXT(14));
    } else {
        return ipm_cannot(c->result, IPM_NO_ATTACHMENT_TAKEN);
    }
    return X4_OK;
}

int ipm_convert_interchange(struct ipm_conversion *c, const struct ipm_located *x,
                            const struct ipm_source *text)
{
    struct ipm_nest nest = {.out = c->out};
    struct survey s = {false, false};
    struct ipm_interchange_head head;
    struct ipm_opened_part part;
    struct ipm_text_form form;
    struct ipm_verbatim data;
    int error = ipm_interchange_head(text, &head);

    if (!error)
        error = head.is_one ? ipm_open_part(&c->elements, &x->part, &part) : X4_ENOTFOUND;
    if (!error)
        error = ipm_interchange(&part, c->arena, &data);
    if (!error)
        error = ipm_filter_scan(&(struct ipm_filter){survey_block, &s, 0}, &data.octets);
    if (error)
        return error;
    if (choose_text(&c->target, s, ipm_interchange_set(head.level), &form)) {
        ipm_nest_text(&nest, form);
        ipm_types_add_text(&c->result->types, form);
        c->result->extended |= form.form == IPM_AS_GENERAL_TEXT;
    } else if ((error = open_attachment(c, data.octets.len, &nest)) != X4_OK) {
        return error;
    }
    ipm_pieces_other(c->out, &data.octets);
    return ipm_nest_close(&nest);
}
