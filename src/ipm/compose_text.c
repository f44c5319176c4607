/* SPDX-License-Identifier: Apache-2.0 */
/* Writing a text, a block at a time, in the character set that suits it. */
#include "ipm/compose.h"

#include "ipm/conversion.h"
#include "ipm/filter.h"
#include "ipm/spelling.h"

#include <stdlib.h>

struct text_writer {
    enum charset set;
    uint8_t before;
};

/* ESC, SO and SI. Outside of an ia5-text they would change what the octets behind them mean. */
static const uint8_t SWITCHES[] = {0x1b, 0x0e, 0x0f};

static size_t take_census(void *census, struct slice in, bool more, struct buf *out)
{
    (void)out;
    in = charset_utf8_block(in, more);
    spelling_count(census, in);
    return utf8_valid(in) ? in.len : 0;
}

int ipm_choose_set(const struct ipm_source *utf8, unsigned sets, enum charset *set,
                   uint64_t *missing)
{
    struct spelling_census *census = calloc(1, sizeof(*census));
    const struct ipm_filter filter = {take_census, census, 0};
    const int error = census ? ipm_filter_scan(&filter, utf8) : X4_ENOMEM;

    sets = sets ? sets : IPM_SETS_USUAL;
    *set = CHARSET_NONE;
    *missing = UINT64_MAX;
    for (enum charset each = CHARSET_ASCII; each < CHARSET_COUNT && *missing && !error; each++) {
        const uint64_t count = sets & 1u << each ? spelling_missing(census, each) : UINT64_MAX;

        if (count < *missing) {
            *missing = count;
            *set = each;
        }
    }
    for (size_t i = 0; *set > CHARSET_ASCII && i < sizeof(SWITCHES); i++)
        *missing += census->count[SWITCHES[i]];
    free(census);
    return !error && *set == CHARSET_NONE ? X4_EINVAL : error;
}

/* Lines end with CR LF in X.400. */
static size_t write_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct text_writer *w = state;
    size_t from = 0;

    in = charset_utf8_block(in, more);
    for (size_t i = 0; i < in.len; w->before = in.p[i++]) {
        if (in.p[i] == '\n' && w->before != '\r') {
            buf_slice(out, slice_sub(in, from, i - from));
            buf_u8(out, '\r');
            from = i;
        }
    }
    buf_slice(out, slice_from(in, from));
    for (size_t i = 0; w->set != CHARSET_ASCII && i < out->len; i++) {
        if (out->p[i] < ' ' && memchr(SWITCHES, out->p[i], sizeof(SWITCHES)))
            out->p[i] = '?';
    }
    spelling_change(out, w->set);
    return in.len;
}

void compose_text(struct composer *c, const struct ipm_new_part *part, struct ipm_source utf8)
{
    struct text_writer w = {.before = 0};
    const struct ipm_filter filter = {write_block, &w, sizeof(w)};
    struct ipm_nest nest = {.out = &c->out};
    struct ipm_text_form form;
    struct ipm_source text;
    uint64_t missing;
    int error = ipm_choose_set(&utf8, part->sets, &w.set, &missing);

    if (!error)
        error = ipm_filter_source(&filter, &utf8, c->out.arena, &text);
    composer_fail(c, error);
    if (error)
        return;
    form.set = w.set;
    form.form = w.set == CHARSET_ASCII ? IPM_AS_IA5
                : w.set == CHARSET_T61 ? IPM_AS_TELETEX
                                       : IPM_AS_GENERAL_TEXT;
    ipm_nest_text(&nest, form);
    if (part->locking_shift && form.form == IPM_AS_GENERAL_TEXT && w.set != CHARSET_UTF8)
        ipm_pieces_put(&c->out, SLICE_LIT("\x1b~"));
    ipm_pieces_other(&c->out, &text);
    ipm_nest_close(&nest);
    ipm_types_add_text(&c->written->types, form);
    c->written->replaced += missing;
    c->needs_p22 |= form.form == IPM_AS_GENERAL_TEXT;
}
