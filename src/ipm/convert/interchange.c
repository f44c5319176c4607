/* SPDX-License-Identifier: Apache-2.0 */
/* Moves an EDI interchange (business data in EDIFACT or X12) that came as a text into a kind of
 * body part that the peer accepts. Other data that programs read, such as XML, takes the same path.
 *
 * Unlike a text for people, an interchange must keep its octets: the usual substitute for a missing
 * character, '?', is EDIFACT's release character and would change the data. So it goes as a text if
 * that preserves the octets, else as an attachment, else not at all. It is read a block at a time,
 * because the MTA's other work waits during each step. */
#include "ipm/convert/internal.h"

#include "ipm/open/declared_encoding.h"
#include "ipm/open/interchange.h"
#include "ipm/open/vda.h"
#include "ipm/source/filter.h"
#include "text/iso2022.h"

struct survey {
    bool beyond_ascii, has_switch;
};

/* The interchange is read up to three times: to learn its character set, to remove escape
 * sequences, and to see which kinds of text can hold the result. */
enum pass { READING, REWRITING, SURVEYING };

struct ipm_repacking {
    enum pass pass;
    struct ipm_filter filter; /* of the pass; its state is one of the members below */
    struct ipm_source octets; /* those of the body part; in the last pass, of the interchange */
    uint64_t at;
    struct ipm_interchange_head head;
    bool is_general;
    struct ipm_decoding decoding;
    struct ipm_unescaping unescaping;
    struct ipm_pieces rewritten;
    struct survey survey;
};

static size_t survey_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct survey *s = state;

    (void)more;
    (void)out;
    for (size_t i = 0; i < in.len; i++) {
        s->beyond_ascii |= in.p[i] >= 0x80;
        s->has_switch |= in.p[i] == ESC || in.p[i] == SHIFT_OUT || in.p[i] == SHIFT_IN;
    }
    return in.len;
}

/* Chooses a kind of text from which a reader gets exactly these octets. Returns false if the peer
 * accepts none. */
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

static int open_attachment(struct ipm_conversion *c, const struct ipm_repacking *r,
                           struct ipm_frame *frame)
{
    struct slice name = r->head.is_one ? SLICE_LIT("interchange.edi") : SLICE_LIT("data.txt");
    struct ipm_file_attributes attributes = {
        .pathname = {.which = 1, .names = {&name, 1}},
        .object_size = {.which = 2, .octets = (int64_t)r->octets.len}};

    if (ipm_may_make(&c->target, IPM_AS_FILE)) {
        ipm_frame_file(frame, (struct ipm_file_parameters){.file_attributes = &attributes});
        c->result->types.file = c->result->extended = true;
    } else if (ipm_may_make(&c->target, IPM_AS_BILATERAL)) {
        ipm_frame_open(frame, BER_CONTEXT(14), false);
        ipm_types_add_basic(&c->result->types, BER_CONTEXT(14));
    } else {
        return ipm_cannot_convert(c->result, c->target.keeps_octets ? IPM_NEEDS_RECODING
                                                                    : IPM_NO_ATTACHMENT_ACCEPTED);
    }
    return X4_OK;
}

static int put_part(struct ipm_conversion *c, const struct ipm_repacking *r)
{
    struct ipm_frame frame = {.out = c->out};
    struct ipm_text_form form;

    if (choose_text(&c->target, r->survey, ipm_interchange_set(r->head.level), &form)) {
        ipm_frame_text(&frame, form);
        ipm_types_add_text(&c->result->types, form);
        c->result->extended |= form.form == IPM_AS_GENERAL_TEXT;
    } else {
        const int error = open_attachment(c, r, &frame);

        if (error)
            return error;
    }
    ipm_pieces_other(c->out, &r->octets);
    return ipm_frame_close(&frame);
}

/* ---- the passes ------------------------------------------------------------------------------ */

static void begin_pass(struct ipm_repacking *r, enum pass pass, struct ipm_filter filter)
{
    r->pass = pass;
    r->filter = filter;
    r->at = 0;
}

static int begin_survey(struct ipm_conversion *c, struct ipm_repacking *r, bool as_sent)
{
    const struct ipm_source sent = r->octets;

    begin_pass(r, SURVEYING, (struct ipm_filter){survey_block, &r->survey, 0});
    if (as_sent)
        return ipm_source_run(&sent, r->head.lead, sent.len - r->head.lead, c->arena, &r->octets);
    return ipm_pieces_source(&r->rewritten, &r->octets);
}

static int end_reading(struct ipm_conversion *c, struct ipm_repacking *r)
{
    struct text_decoder *decoder = &r->decoding.decoder;
    enum ipm_verbatim_method way;

    if (text_decoder_reconsider(decoder)) {
        begin_pass(r, READING, r->filter);
        return X4_OK;
    }
    way = ipm_verbatim_method(r->head, r->is_general, &decoder->report);
    /* In UTF-16, the octets of ESC, SO and SI are halves of ordinary characters. */
    if (way == IPM_VERBATIM_AS_SENT || r->head.wide_charset)
        return begin_survey(c, r, true);
    text_decoder_rewind(decoder);
    ipm_pieces_init(&r->rewritten, &r->octets, c->arena);
    begin_pass(r, REWRITING,
               way == IPM_VERBATIM_DECODED ? r->filter : ipm_unescaping_filter(&r->unescaping));
    return X4_OK;
}

int ipm_interchange_step(struct ipm_conversion *c)
{
    struct ipm_repacking *r = c->interchange;

    if (r->at < r->octets.len)
        return ipm_filter_step(&r->filter, &r->octets, &r->at,
                               r->pass == REWRITING ? &r->rewritten : NULL);
    if (r->pass == READING)
        return end_reading(c, r);
    if (r->pass == REWRITING)
        return begin_survey(c, r, r->unescaping.changes_set);
    c->interchange = NULL;
    return put_part(c, r);
}

/* A page of teletex may end in the middle of an EDI segment, so the pages are joined without form
 * feeds. */
static int join_pages(struct ipm_conversion *c, const struct ipm_located *x,
                      struct ipm_repacking *r)
{
    const int error = ipm_text_octets(&c->elements, x, false, &r->octets);

    return error ? error : ipm_interchange_head(&r->octets, &r->head);
}

/* A parser obeys the declaration of XML, and finds the fields of a VDA record by their columns. */
static int find_xml_or_vda(struct ipm_conversion *c, const struct ipm_source *text, size_t lead,
                           bool *found)
{
    struct ipm_declared_encoding declared;
    struct ipm_source records;
    enum edi_verdict vda = EDI_OTHER;
    int error = ipm_declared_encoding(text, &declared);

    if (!error)
        error = ipm_source_run(text, lead, text->len - lead, c->arena, &records);
    if (!error)
        error = vda_check(&records, &vda);
    *found = declared.is_xml || vda != EDI_OTHER;
    return error;
}

/* Returns X4_ENOTFOUND if the text may be recoded. */
static int find_data(struct ipm_conversion *c, const struct ipm_source *text,
                     struct ipm_interchange_head *head)
{
    int error = ipm_interchange_head(text, head);
    bool is_data = head->is_one || c->target.keeps_octets;

    if (!error && !is_data && c->target.preserves_text) {
        error = find_xml_or_vda(c, text, head->lead, &is_data);
        is_data |= head->wide_charset != NULL;
    }
    return error || is_data ? error : X4_ENOTFOUND;
}

int ipm_interchange_begin(struct ipm_conversion *c, const struct ipm_located *x,
                          const struct ipm_source *text, const struct text_decoder *decoder)
{
    struct ipm_interchange_head head;
    struct ipm_repacking *r;
    const int error = find_data(c, text, &head);

    if (error)
        return error;
    r = arena_alloc(c->arena, sizeof(*r));
    if (!r)
        return X4_ENOMEM;
    *r = (struct ipm_repacking){.octets = *text,
                                .head = head,
                                .is_general = x->type == IPM_EXT_GENERAL_TEXT,
                                .decoding = {.decoder = *decoder}};
    begin_pass(r, READING, ipm_decoding_filter(&r->decoding));
    c->interchange = r;
    return x->type == IPM_EXT_TELETEX ? join_pages(c, x, r) : X4_OK;
}
