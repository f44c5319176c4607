/* SPDX-License-Identifier: Apache-2.0 */
/* A text in another body part or character set. It is read three times, a block at a time: to find
 * the set that holds most of it, to learn its new length, and when it is sent. Only the decoder's
 * state at the start of each block is kept. */
#include "ipm/conversion.h"

#include "ipm/spelling.h"

enum {
    BLOCK = 16 * 1024,
    GROWTH = 4,       /* octets for one of the source, at most */
    COUNTED = 0x2200, /* only UTF-8 has characters from here on; they are counted as this one */
    REMEMBERED = 256,
};

struct block {
    struct ipm_source source; /* of its new octets */
    const struct ipm_recoding *text;
    uint64_t from;
    struct charset_state state;
};

struct ipm_recoding {
    struct ipm_pieces octets; /* of the old text */
    struct block first, next;
    struct ipm_text_form to; /* form 0: not chosen yet */
    struct ipm_nest nest;
};

/* ---- blocks ---------------------------------------------------------------------------------- */

/* Makes *utf8 of the block, which becomes the next one. */
static int decode(struct block *b, struct buf *utf8)
{
    uint8_t octets[BLOCK];
    size_t got;
    int error = ipm_pieces_read(&b->text->octets, b->from, octets, sizeof(octets), &got);

    buf_init(utf8, (size_t)BLOCK * GROWTH);
    if (error)
        return error;
    b->from +=
        charset_read(&b->state, slice_make(octets, got), b->from + got < b->text->octets.len, utf8);
    return utf8->error;
}

/* Copies the characters that all sets have in the same place. False: the text is at its end. */
static bool copy_common(struct slice *text, struct buf *out)
{
    size_t n = 0;

    while (n < text->len && spelling_is_common(text->p[n]))
        n++;
    buf_append(out, text->p, n);
    *text = slice_from(*text, n);
    return text->len > 0;
}

/* As decode(), in the new set. */
static int recode(struct block *b, struct buf *out)
{
    struct spelling known[REMEMBERED] = {{.len = 0}}; /* finding one means searching tables */
    struct buf utf8;
    int error = decode(b, &utf8);

    buf_init(out, (size_t)BLOCK * GROWTH);
    for (struct slice rest = buf_view(&utf8); !error && copy_common(&rest, out);) {
        const uint32_t code = utf8_next(&rest);
        struct spelling *s = &known[code % REMEMBERED];

        if (!s->len || s->code != code)
            *s = spelling_of(code, b->text->to.set);
        buf_append(out, s->octets, s->len);
    }
    buf_free(&utf8);
    return error ? error : out->error;
}

static int read_block(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct block b = *(const struct block *)ctx;
    struct buf octets;
    const int error = recode(&b, &octets);
    const struct slice part = slice_sub(buf_view(&octets), (size_t)offset, len);

    if (part.len)
        memcpy(to, part.p, part.len);
    *got = part.len;
    buf_free(&octets);
    return error;
}

static int count_block(struct ipm_conversion *c)
{
    struct buf utf8;
    const int error = decode(&c->text->next, &utf8);

    for (struct slice rest = buf_view(&utf8); rest.len;) {
        const uint32_t code = utf8_next(&rest);

        c->census[code < COUNTED ? code : COUNTED]++;
    }
    buf_free(&utf8);
    return !error && c->text->next.state.unknown_set ? ipm_cannot(c->result, IPM_UNKNOWN_SET)
                                                     : error;
}

static int put_block(struct ipm_conversion *c)
{
    struct block *b = arena_alloc(c->arena, sizeof(*b));
    struct buf octets;
    int error;

    if (!b)
        return X4_ENOMEM;
    *b = c->text->next;
    error = recode(&c->text->next, &octets);
    b->source = (struct ipm_source){.read = read_block, .ctx = b, .len = octets.len};
    ipm_pieces_other(c->out, &b->source);
    buf_free(&octets);
    return error;
}

/* ---- the new body part ----------------------------------------------------------------------- */

static uint64_t missing_in(const struct ipm_conversion *c, enum charset set)
{
    uint64_t count = 0;

    if (set == CHARSET_UTF8)
        return c->text->next.state.bad;
    for (uint32_t code = 0; code <= COUNTED; code++) {
        if (c->census[code] && !spelling_of(code, set).exact)
            count += c->census[code];
    }
    return count;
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

/* RFC 1502 3.3: the lower half is designated too. */
static int open_general_text(struct ipm_conversion *c, struct ipm_recoding *t)
{
    int64_t sets[] = {CHARSET_IR_C0, CHARSET_IR_ASCII, charset_registration(t->to.set)};
    const struct ber_list list = {sets, t->to.set == CHARSET_ASCII ? 2 : 3};
    int error = ipm_nest_extended(c, &t->nest, IPM_EXT_GENERAL_TEXT, &list);
    struct buf escapes;

    ipm_nest_open(c, &t->nest, BER_T_GENERAL, false);
    buf_init(&escapes, 16);
    buf_text(&escapes, "\x1b(B");
    charset_put_designation(t->to.set, &escapes);
    ipm_pieces_put(c->out, buf_view(&escapes));
    if (!error)
        error = escapes.error;
    buf_free(&escapes);
    return error;
}

static int open_part(struct ipm_conversion *c, struct ipm_recoding *t)
{
    const bool teletex = t->to.form == IPM_AS_TELETEX;

    if (t->to.form == IPM_AS_GENERAL_TEXT)
        return open_general_text(c, t);
    ipm_nest_open(c, &t->nest, teletex ? BER_CONTEXT(5) : BER_CONTEXT(0), true);
    ipm_pieces_put(c->out, SLICE_LIT("\x31\x00"));
    if (teletex) /* of one page */
        ipm_nest_open(c, &t->nest, BER_T_SEQUENCE, true);
    ipm_nest_open(c, &t->nest, teletex ? BER_T_TELETEX : BER_T_IA5, false);
    return X4_OK;
}

int ipm_text_step(struct ipm_conversion *c)
{
    struct ipm_recoding *t = c->text;
    int error;

    if (t->next.from < t->octets.len)
        return t->to.form ? put_block(c) : count_block(c);
    if (t->to.form) {
        c->text = NULL;
        return ipm_nest_close(c, &t->nest);
    }
    error = choose(c);
    t->next = t->first;
    return error ? error : open_part(c, t);
}

/* ---- the old body part ----------------------------------------------------------------------- */

/* Teletex has pages (RFC 2157 6.7), ISO 6937 has lines. */
static int gather_strings(struct ipm_conversion *c, const struct ipm_element *strings, bool lines)
{
    struct ipm_element string = {.end = 0};
    int error = X4_OK;

    while (!error && (error = ipm_element_next(&c->elements, strings, &string)) == X4_OK) {
        error = ipm_gather(c, &string, &c->text->octets);
        if (lines || string.end < strings->value_end)
            ipm_pieces_put(&c->text->octets, slice_str(lines ? "\r\n" : "\f"));
    }
    return error == X4_ENOTFOUND ? c->text->octets.error : error;
}

static int gather_text(struct ipm_conversion *c, struct ipm_located x)
{
    const int error = x.part.tag == BER_CONTEXT(15)
                          ? X4_OK
                          : ipm_locate_pair(c, &x.part, &x.parameters.value, &x.data.value);

    if (error)
        return error;
    if (x.type == IPM_EXT_TELETEX)
        return gather_strings(c, &x.data.value, x.part.tag == BER_CONTEXT(13));
    return ipm_gather_external(c, &x.data, x.type == IPM_EXT_IA5_TEXT ? BER_T_IA5 : BER_T_GENERAL,
                               &c->text->octets);
}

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
    const size_t census_size = (COUNTED + 1) * sizeof(*c->census);
    struct ipm_recoding *t = arena_alloc(c->arena, sizeof(*t));

    if (upper == CHARSET_NONE)
        return ipm_cannot(c->result, IPM_UNKNOWN_SET);
    if (!c->census)
        c->census = arena_alloc(c->arena, census_size);
    if (!t || !c->census)
        return X4_ENOMEM;
    memset(c->census, 0, census_size);
    ipm_pieces_init(&t->octets, &c->out->source, c->arena);
    t->first = t->next = (struct block){.text = t, .state = charset_begin(upper)};
    c->text = t;
    return gather_text(c, *x);
}
