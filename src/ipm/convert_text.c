/* SPDX-License-Identifier: Apache-2.0 */
/* A text in another body part or character set. It is read three times, a block at a time: to find
 * the set that holds most of it, to learn its new length, and when it is sent. Only the decoder's
 * state at the start of each block is kept. */
#include "ipm/conversion.h"

#include "ipm/filter.h"
#include "ipm/spelling.h"

struct recoder {
    struct charset_state from;
    enum charset to;
};

struct ipm_recoding {
    struct ipm_source octets; /* of the old text */
    enum charset first;
    uint64_t at;
    struct recoder recoder;
    struct ipm_text_form to; /* form 0: not chosen yet */
    struct ipm_nest nest;
};

/* ---- blocks ---------------------------------------------------------------------------------- */

static size_t take_census(void *state, struct slice in, bool more, struct buf *out)
{
    struct ipm_conversion *c = state;
    const size_t taken = charset_read(&c->text->recoder.from, in, more, out);

    spelling_count(c->census, buf_view(out));
    return taken;
}

static size_t recode(void *state, struct slice in, bool more, struct buf *out)
{
    struct recoder *r = state;
    const size_t taken = charset_read(&r->from, in, more, out);

    spelling_change(out, r->to);
    return taken;
}

static int count_block(struct ipm_conversion *c, struct ipm_recoding *t)
{
    const int error =
        ipm_filter_step(&(struct ipm_filter){take_census, c, 0}, &t->octets, &t->at, NULL);

    return !error && t->recoder.from.unknown_set ? ipm_cannot(c->result, IPM_UNKNOWN_SET) : error;
}

static int put_block(struct ipm_conversion *c, struct ipm_recoding *t)
{
    const struct ipm_filter filter = {recode, &t->recoder, sizeof(t->recoder)};

    return ipm_filter_step(&filter, &t->octets, &t->at, c->out);
}

/* ---- the new body part ----------------------------------------------------------------------- */

static uint64_t missing_in(const struct ipm_conversion *c, enum charset set)
{
    return set == CHARSET_UTF8 ? c->text->recoder.from.bad : spelling_missing(c->census, set);
}

static int choose(struct ipm_conversion *c)
{
    struct ipm_text_form forms[IPM_TEXT_FORMS];
    const size_t count = ipm_text_forms(&c->target, forms);
    uint64_t least = UINT64_MAX;

    if (!count)
        return ipm_cannot(c->result, IPM_NO_TEXT_TAKEN);
    for (size_t i = 0; i < count && least; i++) {
        const uint64_t missing = missing_in(c, forms[i].set);

        if (missing < least) {
            least = missing;
            c->text->to = forms[i];
        }
    }
    c->result->replaced += least;
    c->result->lost |= least > 0;
    ipm_types_add_text(&c->result->types, c->text->to);
    return X4_OK;
}

int ipm_text_step(struct ipm_conversion *c)
{
    struct ipm_recoding *t = c->text;
    int error;

    if (t->at < t->octets.len)
        return t->to.form ? put_block(c, t) : count_block(c, t);
    if (t->to.form) {
        c->text = NULL;
        return ipm_nest_close(&t->nest);
    }
    error = choose(c);
    if (error)
        return error;
    t->at = 0;
    t->recoder = (struct recoder){charset_begin(t->first), t->to.set};
    c->result->extended |= t->to.form == IPM_AS_GENERAL_TEXT;
    ipm_nest_text(&t->nest, t->to);
    return X4_OK;
}

/* ---- the old body part ----------------------------------------------------------------------- */

/* The upper half until an escape sequence says otherwise; CHARSET_NONE: a set is not known. */
static enum charset first_set(enum ipm_extended type, const struct ber_list *sets)
{
    enum charset upper = CHARSET_ASCII;

    if (type != IPM_EXT_GENERAL_TEXT)
        return type == IPM_EXT_TELETEX ? CHARSET_T61 : CHARSET_IA5;
    for (size_t i = 0; i < sets->count && upper != CHARSET_NONE; i++) {
        const enum charset set = charset_by_registration(*BER_ITEM(*sets, int64_t, i));

        if (set != CHARSET_ASCII)
            upper = set;
    }
    return upper;
}

int ipm_text_begin(struct ipm_conversion *c, const struct ipm_located *x,
                   const struct ber_list *sets)
{
    const enum charset upper = first_set(x->type, sets);
    struct ipm_recoding *t = arena_alloc(c->arena, sizeof(*t));
    struct ipm_pieces octets;
    int error;

    if (upper == CHARSET_NONE)
        return ipm_cannot(c->result, IPM_UNKNOWN_SET);
    if (!c->census)
        c->census = arena_alloc(c->arena, sizeof(*c->census));
    if (!t || !c->census)
        return X4_ENOMEM;
    memset(c->census, 0, sizeof(*c->census));
    t->first = upper;
    t->recoder.from = charset_begin(upper);
    t->nest.out = c->out;
    c->text = t;
    ipm_pieces_init(&octets, &c->out->source, c->arena);
    error = ipm_gather_text(&c->elements, *x, &octets);
    return error ? error : ipm_pieces_source(&octets, &t->octets);
}
