/* SPDX-License-Identifier: Apache-2.0 */
/* Reads general texts and file names exactly as release 0.2 did when it converted them for 1984.
 *
 * A message that was queued before an upgrade may have to be sent again, and the peer recognises
 * the repetition by its octets. So the old reading is kept for these messages, faults included
 * (docs/internals/conversion.md). */
#include "ipm/convert/internal.h"

enum { GROWTH = 3 /* octets of UTF-8 for one octet of any set */ };

static void read_literally(struct slice in, enum charset upper, struct buf *out)
{
    struct text_decoder decoder = text_decoder_for_set(upper, NULL);

    text_decoder_take_literally(&decoder);
    (void)text_decoder_run(decoder, in, out);
}

/* Moves the text into the arena, and frees utf8. */
static int keep_text(struct buf *utf8, struct arena *arena, struct slice *out)
{
    *out = arena_keep(arena, utf8);
    return slice_present(*out) ? X4_OK : X4_ENOMEM;
}

static int find_octets(const struct ber_external *data, struct arena *arena, struct slice *out)
{
    struct ber_tlv tlv;

    if (ber_single(ipm_external_octets(data), &tlv) == X4_OK && tlv.tag == BER_T_GENERAL)
        return ber_string_value(&tlv, arena, out);
    if (data->encoding.which == 1)
        return X4_ESYNTAX;
    *out = data->encoding.which == 2 ? data->encoding.octets : data->encoding.arbitrary.octets;
    return X4_OK;
}

/* Of the character sets that the parameters name, this finds the last one that we can write. */
static int find_upper_half(const struct ber_external *parameters, struct arena *arena,
                           enum charset *out)
{
    struct ber_list sets = {NULL, 0};
    const int error = parameters
                          ? ber_decode(&ipm_type_general_text_parameters,
                                       ipm_external_octets(parameters), arena, &sets, NULL, NULL)
                          : X4_OK;

    *out = CHARSET_ASCII;
    for (size_t i = 0; !error && i < sets.count; i++) {
        const enum charset set = charset_by_registration(*BER_ITEM(sets, int64_t, i));

        if (set > CHARSET_ASCII)
            *out = set;
    }
    return error == X4_ENOMEM ? error : X4_OK;
}

int ipm_first_edition_text(struct slice part, struct arena *arena, struct slice *out)
{
    struct ipm_body_part decoded;
    struct slice octets = SLICE_NONE;
    enum charset upper = CHARSET_ASCII;
    struct buf utf8;
    int error = ber_decode(&ipm_type_body_part, part, arena, &decoded, NULL, NULL);

    if (!error)
        error = find_octets(&decoded.extended.data, arena, &octets);
    if (!error)
        error = find_upper_half(decoded.extended.parameters, arena, &upper);
    if (error)
        return error;
    buf_init(&utf8, octets.len * GROWTH + 1);
    read_literally(octets, upper, &utf8);
    return keep_text(&utf8, arena, out);
}

int ipm_first_edition_path(const struct ber_list *names, struct arena *arena, struct slice *out)
{
    struct buf utf8;

    buf_init(&utf8, (size_t)IPM_PARAMETERS_MAX * GROWTH);
    for (size_t i = 0; i < names->count; i++) {
        if (i > 0)
            buf_u8(&utf8, '/');
        read_literally(*BER_ITEM(*names, struct slice, i), CHARSET_8859_1, &utf8);
    }
    return keep_text(&utf8, arena, out);
}
