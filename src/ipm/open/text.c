/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes a text body part (IA5, teletex or general text) into UTF-8, with the decoder that its
 * type and parameters call for. */
#include "ipm/open/internal.h"

#include "ipm/open/interchange.h"
#include "ipm/source/filter.h"

struct text_decoder ipm_text_decoder(enum ipm_extended type, const struct ber_list *sets)
{
    if (type == IPM_EXT_GENERAL_TEXT)
        return text_decoder_for_registrations(sets->items, sets->count, NULL);
    return text_decoder_for_set(type == IPM_EXT_TELETEX ? CHARSET_T61 : CHARSET_IA5, NULL);
}

/* Tells whether a third of the text or more is unreadable. The readable rest is measured in octets
 * of UTF-8, not in characters. */
static bool is_largely_lost(const struct ipm_opened_part *part)
{
    const uint64_t lost = part->reading.lost, replacements = lost * strlen("\ufffd");

    return lost && part->data.len <= replacements + 2 * lost;
}

static int open_wide_text(struct ipm_opened_part *part, struct arena *arena)
{
    struct text_decoder decoder;
    struct ipm_verbatim file;
    int error = ipm_verbatim(part, arena, &file);

    if (error)
        return error;
    decoder = text_decoder_for_label(file.charset, NULL);
    error = ipm_filter_decode(&decoder, &file.octets, arena, &part->data);
    part->reading = decoder.report;
    return error;
}

int ipm_open_text(struct ipm_opened_part *part, struct arena *arena)
{
    struct text_decoder decoder;
    struct ber_list sets = {NULL, 0};
    struct ipm_interchange_head head;
    int error = ipm_interchange_head(&part->undecoded, &head);

    if (error)
        return error;
    if (head.wide_charset)
        return open_wide_text(part, arena);
    if (part->type == IPM_EXT_GENERAL_TEXT)
        error = ber_decode(&ipm_type_general_text_parameters, part->parameters, arena, &sets, NULL,
                           NULL);
    if (error == X4_ENOMEM)
        return error;
    if (error) /* Without parameters, the escape sequences in the text may still tell its sets. */
        sets.count = 0;
    decoder = ipm_text_decoder(part->type, &sets);
    error = ipm_filter_decode(&decoder, &part->undecoded, arena, &part->data);
    part->reading = decoder.report;
    if (!error && decoder.report.unknown_set && part->type != IPM_EXT_IA5_TEXT &&
        is_largely_lost(part))
        return X4_EUNSUPP;
    return error;
}
