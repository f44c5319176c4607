/* SPDX-License-Identifier: Apache-2.0 */
/* The text of a body part as UTF-8, a block at a time. */
#include "ipm/opening.h"

#include "ipm/filter.h"

enum { ESC = 0x1b };

struct survey {
    bool not_utf8, has_escape, has_nul;
};

struct text_reader {
    enum { AS_UTF8, AS_WINDOWS_1252, AS_ISO_2022 } how;
    struct charset_state state;
};

static size_t survey_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct survey *s = state;

    (void)out;
    in = charset_utf8_block(in, more);
    s->not_utf8 = s->not_utf8 || !utf8_valid(in);
    s->has_escape |= memchr(in.p, ESC, in.len) != NULL;
    s->has_nul |= memchr(in.p, 0, in.len) != NULL;
    return in.len;
}

static size_t decode_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct text_reader *r = state;
    size_t taken = in.len, kept = 0;

    switch (r->how) {
    case AS_UTF8: buf_slice(out, in); break;
    case AS_ISO_2022: taken = charset_read(&r->state, in, more, out); break;
    case AS_WINDOWS_1252:
        for (size_t i = 0; i < in.len; i++)
            utf8_put(charset_windows_1252(in.p[i]), out);
        break;
    }
    for (size_t i = 0; i < out->len; i++) {
        if (out->p[i])
            out->p[kept++] = out->p[i];
    }
    out->len = kept;
    return taken;
}

/* The upper half at the start. IA5: nothing says which it is; NONE: one that we do not know. */
static enum charset stated_set(struct ber_list sets)
{
    if (ipm_named_set(&sets) != CHARSET_ASCII)
        return ipm_named_set(&sets);
    for (size_t i = 0; i < sets.count; i++) {
        if (charset_by_registration(*BER_ITEM(sets, int64_t, i)) == CHARSET_NONE)
            return CHARSET_NONE;
    }
    return CHARSET_IA5;
}

static int decode_text(struct ipm_opened_part *part, enum charset set, struct arena *arena)
{
    const bool ia5 = part->type == IPM_EXT_IA5_TEXT;
    struct text_reader r = {AS_ISO_2022, charset_begin(set)};
    const struct ipm_filter decoder = {decode_block, &r, sizeof(r)};
    struct survey found = {.not_utf8 = false};
    int error = X4_OK;

    if (set == CHARSET_IA5) {
        error = ipm_filter_scan(&(struct ipm_filter){survey_block, &found, 0}, &part->undecoded);
        /* In IA5 an escape is a character like any other (RFC 2157 6.1). */
        if (!found.has_escape || (ia5 && !found.not_utf8))
            r.how = found.not_utf8 ? AS_WINDOWS_1252 : AS_UTF8;
    }
    part->data = part->undecoded;
    if (!error && (r.how != AS_UTF8 || found.has_nul))
        error = ipm_filter_source(&decoder, &part->undecoded, arena, &part->data);
    part->undefined = r.state.bad;
    if (!error && !ia5 && (r.state.unknown_set || (set == CHARSET_NONE && r.state.bad)))
        return X4_EUNSUPP;
    return error;
}

int ipm_open_text(struct ipm_opened_part *part, struct arena *arena)
{
    struct ber_list sets;
    int error;

    if (part->type != IPM_EXT_GENERAL_TEXT)
        return decode_text(part, part->type == IPM_EXT_TELETEX ? CHARSET_T61 : CHARSET_IA5, arena);
    error =
        ber_decode(&ipm_type_general_text_parameters, part->parameters, arena, &sets, NULL, NULL);
    if (error == X4_ENOMEM)
        return error;
    return decode_text(part, error ? CHARSET_IA5 : stated_set(sets), arena);
}
