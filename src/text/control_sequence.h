/* SPDX-License-Identifier: Apache-2.0 */
/* The control sequences of ISO 6429 5.4, which teletex and terminals have: behind the introducer
 * (ESC [ or CSI) come parameters, intermediate octets and a final one. Private to text/. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum sequence_state {
    SEQUENCE_NONE,
    SEQUENCE_PARAMETERS, /* where a sequence begins */
    SEQUENCE_INTERMEDIATES,
    SEQUENCE_OF_LOOKS,  /* ended: emphasis, spacing or page format, without which the text holds */
    SEQUENCE_OF_EFFECT, /* ended: it moves or erases, so what it leaves is not known */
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
    /* With K, programs that colour their output clear the empty rest of a line. */
    return state == SEQUENCE_INTERMEDIATES || octet == 'm' || octet == 'K' ? SEQUENCE_OF_LOOKS
                                                                           : SEQUENCE_OF_EFFECT;
}
