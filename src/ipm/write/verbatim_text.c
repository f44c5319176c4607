/* SPDX-License-Identifier: Apache-2.0 */
/* Labels octets as a text without changing them. */
#include "ipm/write/verbatim_text.h"

#include "ipm/convert/part_frame.h"
#include "ipm/open/interchange.h"
#include "text/ascii_text.h"
#include "text/utf8.h"

struct survey {
    bool is_ascii, is_utf8;
};

static size_t survey_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct survey *s = state;

    (void)out;
    in = charset_utf8_block(in, more);
    s->is_ascii = s->is_ascii && text_is_ascii(in);
    s->is_utf8 = s->is_ascii || (s->is_utf8 && utf8_valid(in));
    return in.len;
}

int ipm_verbatim_set(const struct ipm_source *octets, enum charset *set)
{
    struct survey s = {true, true};
    struct ipm_interchange_head head;
    int error = ipm_interchange_head(octets, &head);

    if (!error)
        error = ipm_filter_scan(&(struct ipm_filter){survey_block, &s, 0}, octets);
    *set = s.is_ascii ? CHARSET_ASCII : ipm_interchange_set(head.level);
    if (!s.is_ascii && (*set == CHARSET_NONE || *set == CHARSET_ASCII))
        *set = s.is_utf8 ? CHARSET_UTF8 : CHARSET_8859_1;
    return error;
}

int ipm_verbatim_text(const struct ipm_source *octets, enum charset set, struct arena *arena,
                      struct ipm_source *tlv)
{
    struct ipm_pieces pieces;
    struct ipm_frame frame = {.out = &pieces};

    ipm_pieces_init(&pieces, octets, arena);
    ipm_frame_text(&frame, (struct ipm_text_form){
                               set == CHARSET_ASCII ? IPM_AS_IA5 : IPM_AS_GENERAL_TEXT, set});
    ipm_pieces_run(&pieces, 0, octets->len);
    ipm_frame_close(&frame);
    return ipm_pieces_source(&pieces, tlv);
}
