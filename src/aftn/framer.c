/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the start and end signals of AFTN messages in a stream; framer.h has the rules. */
#include "aftn/framer.h"

#define ZCZC    UINT64_C(0x5a435a43)
#define LF_NNNN UINT64_C(0x0a4e4e4e4e)
#define VT_ETX  UINT64_C(0x0b03)

static bool ends_with(uint64_t recent, uint64_t signal, unsigned len)
{
    return (recent & ((UINT64_C(1) << 8 * len) - 1)) == signal;
}

struct slice aftn_framer_end(struct aftn_framer *f)
{
    const bool has_begun = f->state != AFTN_OUTSIDE;

    f->state = AFTN_OUTSIDE;
    f->may_go_on = false;
    return has_begun ? slice_make(f->frame, f->len) : SLICE_NONE;
}

static void begin(struct aftn_framer *f, bool is_ia5)
{
    const struct slice passed = is_ia5 ? SLICE_LIT("") : SLICE_LIT("ZCZ");

    f->state = is_ia5 ? AFTN_IN_IA5 : AFTN_IN_ITA2;
    memcpy(f->frame, passed.p, passed.len);
    f->len = passed.len;
    f->recent = 0;
    f->has_text = false;
}

/* Takes an octet outside of frames, and says whether it is the true end of the last one. An STX
 * belongs to another message, which has lost its start. */
static bool extend(struct aftn_framer *f, uint8_t octet)
{
    if (f->len == sizeof(f->frame) || aftn_character(octet) == AFTN_STX)
        f->may_go_on = false;
    if (!f->may_go_on)
        return false;
    f->frame[f->len++] = octet;
    f->is_extended = ends_with(f->recent, VT_ETX, 2);
    f->may_go_on = !f->is_extended;
    return f->is_extended;
}

struct slice aftn_framer_take(struct aftn_framer *f, struct slice *input)
{
    const struct slice in = *input;

    f->is_extended = false;
    for (size_t i = 0; i < in.len; i++) {
        const uint8_t c = aftn_character(in.p[i]);
        const uint64_t recent = c ? f->recent << 8 | c : f->recent;
        const bool starts = c == AFTN_SOH || (c == 'C' && ends_with(recent, ZCZC, 4) &&
                                              (f->state != AFTN_IN_IA5 || f->format == AFTN_ITA2));

        if (starts && f->state != AFTN_OUTSIDE) { /* The next call finds this start again. */
            *input = slice_from(in, i);
            return aftn_framer_end(f);
        }
        f->recent = recent;
        if (starts)
            begin(f, c == AFTN_SOH);
        if (f->state == AFTN_OUTSIDE) {
            f->dropped += c > ' ' && c != 'Z' && c != 'C';
            if (!extend(f, in.p[i]))
                continue;
            *input = slice_from(in, i + 1);
            return slice_make(f->frame, f->len);
        }
        f->has_text |= c == AFTN_STX;
        f->frame[f->len++] = in.p[i];
        if (f->len == sizeof(f->frame) ||
            (f->state == AFTN_IN_IA5 ? c == AFTN_ETX : ends_with(recent, LF_NNNN, 5))) {
            *input = slice_from(in, i + 1);
            f->state = AFTN_OUTSIDE;
            f->may_go_on = f->has_text && c == AFTN_ETX && !ends_with(recent, VT_ETX, 2);
            return slice_make(f->frame, f->len);
        }
    }
    *input = slice_from(in, in.len);
    return SLICE_NONE;
}
