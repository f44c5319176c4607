/* SPDX-License-Identifier: Apache-2.0 */
/* A state machine that finds the end of a teletex or terminal control sequence (ISO 6429 5.4), and
 * determines whether the sequence only affects formatting. The introducer (ESC [ or CSI) is
 * followed by parameters, intermediate octets and a final octet. Private to text/. */
#pragma once

#include <stdint.h>

enum sequence_state {
    SEQUENCE_NONE,
    SEQUENCE_PARAMETERS, /* the initial state after the introducer */
    SEQUENCE_INTERMEDIATES,
    SEQUENCE_FORMATTING, /* complete; only sets emphasis, spacing or page format, so safe to drop */
    SEQUENCE_EDITING, /* complete; moves the cursor or erases, so the resulting text is unknown */
    SEQUENCE_BROKEN,  /* the octet is not valid in a control sequence */
};

static inline bool sequence_is_incomplete(enum sequence_state state)
{
    return state == SEQUENCE_PARAMETERS || state == SEQUENCE_INTERMEDIATES;
}

static inline enum sequence_state sequence_next(enum sequence_state state, uint8_t octet)
{
    if (octet < 0x20 || octet >= 0x7f)
        return SEQUENCE_BROKEN;
    if (octet < 0x30)
        return SEQUENCE_INTERMEDIATES;
    if (octet < 0x40)
        return state == SEQUENCE_PARAMETERS ? state : SEQUENCE_BROKEN;
    /* K (erase in line) counts as harmless, because programs that colour their output use it to
     * clear the empty rest of a line. */
    if (state == SEQUENCE_INTERMEDIATES || octet == 'm' || octet == 'K')
        return SEQUENCE_FORMATTING;
    return SEQUENCE_EDITING;
}
