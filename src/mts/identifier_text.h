/* SPDX-License-Identifier: Apache-2.0 */
/* Shortens a printed MTS identifier for people. */
#pragma once

#include "base/slice.h"

/* Returns the local identifier within what mts_identifier_print() has written, which is enough to
 * track a message: "EX1.7" of "[/ADMD= /C=GB/;EX1.7]". Any other text is returned whole. */
static inline struct slice mts_identifier_local_text(struct slice printed)
{
    const uint8_t *separator = slice_find(printed, SLICE_LIT("/;"));
    const size_t from = separator ? (size_t)(separator - printed.p) + 2 : 0;

    if (!separator || printed.p[0] != '[' || printed.p[printed.len - 1] != ']')
        return printed;
    return slice_sub(printed, from, printed.len - from - 1);
}
