/* SPDX-License-Identifier: Apache-2.0 */
/* A state machine that finds the end of a control sequence (ISO 6429 5.4), as teletex and terminals
 * use them, and tells whether it only changes the look of the text. Behind the introducer (ESC [ or
 * CSI) come parameters, intermediate octets and a final octet. Private to text/. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum sequence_state {
    SEQUENCE_NONE,
    SEQUENCE_PARAMETERS, /* where a sequence begins */
    SEQUENCE_INTERMEDIATES,
    SEQUENCE_OF_LOOKS,  /* ended: it sets emphasis, spacing or page format; safe to drop */
    SEQUENCE_OF_EFFECT, /* ended: it moves or erases, so the resulting text is unknown */
    SEQUENCE_BROKEN,    /* the octet is no part of it */
};

static inline bool sequence_goes_on(enum sequence_state state)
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
    return state == SEQUENCE_INTERMEDIATES || octet == 'm' || octet == 'K' ? SEQUENCE_OF_LOOKS
                                                                           : SEQUENCE_OF_EFFECT;
}
