/* SPDX-License-Identifier: Apache-2.0 */
/* Converts a text body part into a kind and a character set that the peer accepts. A text that
 * turns out to be EDI data is handed to interchange.c.
 *
 * A text may be larger than memory, so it is read three times, a block at a time: to find the set
 * that holds most of it, to learn its new length, and when it is sent. Only the state of the
 * decoder and of the speller (the encoder, which finds substitutes) at the start of each block is
 * kept. */
#include "ipm/convert/internal.h"

#include "ipm/source/filter.h"
#include "text/spelling.h"

struct recoder {
    struct text_decoder from;
    struct speller to;
};
static_assert(sizeof(struct recoder) <= IPM_FILTER_STATE_MAX, "a block keeps this state");

struct ipm_recoding {
    struct ipm_located part;
    struct ipm_source octets; /* of the old text */
    uint64_t at;
    struct recoder recoder;
    struct ipm_text_form to; /* form 0: not chosen yet */
    struct ipm_frame frame;
};

/* ---- blocks ---------------------------------------------------------------------------------- */

static size_t take_census(void *state, struct slice in, bool more, struct buf *out)
{
    struct ipm_conversion *c = state;

    text_decoder_feed(&c->text->recoder.from, in, more, out);
    if (!out->error)
        out->error = spelling_count(c->census, buf_view(out), more);
    return in.len;
}

static size_t recode(void *state, struct slice in, bool more, struct buf *out)
{
    struct recoder *r = state;
    struct buf utf8;

    buf_init(&utf8, out->max);
    text_decoder_feed(&r->from, in, more, &utf8);
    speller_feed(&r->to, buf_view(&utf8), more, out);
    buf_fail(out, utf8.error);
    buf_free(&utf8);
    return in.len;
}

static int count_block(struct ipm_conversion *c, struct ipm_recoding *t)
{
    const int error =
        ipm_filter_step(&(struct ipm_filter){take_census, c, 0}, &t->octets, &t->at, NULL);

    return !error && t->recoder.from.report.unknown_set
               ? ipm_cannot_convert(c->result, IPM_UNKNOWN_SET)
               : error;
}

static int put_block(struct ipm_conversion *c, struct ipm_recoding *t)
{
    const struct ipm_filter filter = {recode, &t->recoder, sizeof(t->recoder)};

    return ipm_filter_step(&filter, &t->octets, &t->at, c->out);
}

/* ---- the new body part ----------------------------------------------------------------------- */

static struct spelling_cost cost_in(const struct ipm_conversion *c, enum charset set)
{
    /* UTF-8 loses only what could not be decoded. For the other sets the census includes that loss,
     * because they lack U+FFFD. */
    if (set == CHARSET_UTF8)
        return (struct spelling_cost){.lost = c->text->recoder.from.report.lost};
    return spelling_cost_in(c->census, set);
}

/* An operator who restricts the body parts has accepted substitutes, but not question marks. No
 * wrapping brings back the characters that could not be decoded. */
static bool is_better_wrapped(const struct ipm_conversion *c, struct spelling_cost least)
{
    const uint64_t at_stake = c->target.keeps_unconvertible ? least.lost : least.unwritten;

    return c->target.preserves_text && ipm_may_make(&c->target, IPM_AS_IA5) &&
           at_stake > cost_in(c, CHARSET_UTF8).lost;
}

static int wrap(struct ipm_conversion *c)
{
    const int error = ipm_wrap_text(c, &c->text->part);

    c->text = NULL;
    return error == X4_EUNSUPP ? ipm_cannot_convert(c->result, IPM_UNKNOWN_SET) : error;
}

/* Clears c->text if the text has been wrapped instead. */
static int choose(struct ipm_conversion *c)
{
    struct ipm_text_form forms[IPM_TEXT_FORMS];
    const size_t count = ipm_text_forms(&c->target, forms);
    struct spelling_cost least = {.lost = UINT64_MAX};

    if (!count)
        return ipm_cannot_convert(c->result, IPM_NO_TEXT_ACCEPTED);
    for (size_t i = 0; i < count && spelling_missing(least); i++) {
        const struct spelling_cost cost = cost_in(c, forms[i].set);

        if (spelling_is_cheaper(cost, least)) {
            least = cost;
            c->text->to = forms[i];
        }
    }
    if (is_better_wrapped(c, least))
        return wrap(c);
    /* A text in a set such as a Japanese one is better not delivered at all than delivered as
     * question marks. */
    if (least.lost && c->text->recoder.from.report.other_set)
        return ipm_cannot_convert(c->result, IPM_UNKNOWN_SET);
    if (c->text->to.form != IPM_AS_IA5)
        least.lost += spelling_switches(c->census);
    c->result->replaced += spelling_missing(least);
    c->result->lost |=
        spelling_missing(least) > 0 || c->text->recoder.from.report.basis == TEXT_GUESSED;
    ipm_types_add_text(&c->result->types, c->text->to);
    return X4_OK;
}

static void begin_census(struct ipm_conversion *c)
{
    memset(c->census, 0, sizeof(*c->census));
    c->text->at = 0;
}

int ipm_text_step(struct ipm_conversion *c)
{
    struct ipm_recoding *t = c->text;
    int error;

    if (t->at < t->octets.len)
        return t->to.form ? put_block(c, t) : count_block(c, t);
    if (t->to.form) {
        c->text = NULL;
        return ipm_frame_close(&t->frame);
    }
    if (text_decoder_reconsider(&t->recoder.from)) {
        begin_census(c);
        return X4_OK;
    }
    error = choose(c);
    if (error || !c->text)
        return error;
    t->at = 0;
    text_decoder_rewind(&t->recoder.from);
    t->recoder.to = (struct speller){.set = t->to.set, .in_iso_2022 = t->to.form != IPM_AS_IA5};
    c->result->extended |= t->to.form == IPM_AS_GENERAL_TEXT;
    ipm_frame_text(&t->frame, t->to);
    return X4_OK;
}

/* ---- the old body part ----------------------------------------------------------------------- */

static bool converts_all(const struct ipm_target *target, const struct ber_list *sets)
{
    for (size_t i = 0; i < sets->count; i++) {
        if (!ipm_converts_set(target, *BER_ITEM(*sets, int64_t, i)))
            return false;
    }
    return true;
}

int ipm_text_begin(struct ipm_conversion *c, const struct ipm_located *x,
                   const struct ber_list *sets)
{
    struct ipm_recoding *t = arena_alloc(c->arena, sizeof(*t));
    int error;

    if (!c->census)
        c->census = arena_alloc(c->arena, sizeof(*c->census));
    if (!t || !c->census)
        return X4_ENOMEM;
    t->recoder.from = ipm_text_decoder(x->type, sets);
    error = ipm_text_octets(&c->elements, x, true, &t->octets);
    if (!error)
        error = ipm_interchange_begin(c, x, &t->octets, &t->recoder.from);
    if (error != X4_ENOTFOUND)
        return error;
    if (!converts_all(&c->target, sets))
        return ipm_cannot_convert(c->result, IPM_UNKNOWN_SET);
    t->part = *x;
    t->frame.out = c->out;
    c->text = t;
    begin_census(c);
    return X4_OK;
}
