/* SPDX-License-Identifier: Apache-2.0 */
/* The text of a body part as UTF-8. */
#include "ipm/open/internal.h"

#include "ipm/source/filter.h"

static int choose_decoder(const struct ipm_opened_part *part, struct arena *arena,
                          struct text_decoder *out)
{
    struct ber_list sets;
    int error;

    if (part->type != IPM_EXT_GENERAL_TEXT) {
        *out =
            text_decoder_for_set(part->type == IPM_EXT_TELETEX ? CHARSET_T61 : CHARSET_IA5, NULL);
        return X4_OK;
    }
    error =
        ber_decode(&ipm_type_general_text_parameters, part->parameters, arena, &sets, NULL, NULL);
    if (error) /* its escape sequences may still tell */
        sets = (struct ber_list){NULL, 0};
    *out = text_decoder_for_registrations(sets.items, sets.count, NULL);
    return error == X4_ENOMEM ? error : X4_OK;
}

/* A third of it or more, where what could be read is counted in octets. */
static bool is_largely_lost(const struct ipm_opened_part *part)
{
    const uint64_t lost = part->reading.lost, replacements = lost * strlen("\ufffd");

    return lost && part->data.len <= replacements + 2 * lost;
}

int ipm_open_text(struct ipm_opened_part *part, struct arena *arena)
{
    struct text_decoder decoder;
    int error = choose_decoder(part, arena, &decoder);

    if (!error)
        error = ipm_filter_decode(&decoder, &part->undecoded, arena, &part->data);
    part->reading = decoder.report;
    if (!error && decoder.report.unknown_set && part->type != IPM_EXT_IA5_TEXT &&
        is_largely_lost(part))
        return X4_EUNSUPP;
    return error;
}
