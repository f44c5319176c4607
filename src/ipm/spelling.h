/* SPDX-License-Identifier: Apache-2.0 */
/* A character of a converted text: its octets in the new set, or those of a substitute. */
#pragma once

#include "ipm/charset.h"

struct spelling {
    uint32_t code;
    uint8_t octets[UTF8_MAX];
    uint8_t len;
    bool exact;
};

struct spelling spelling_of(uint32_t code, enum charset set);

/* True for most characters whose octet is their code in every set. */
static inline bool spelling_is_common(uint32_t code)
{
    return code <= 'Z' ? code != '#' && code != '$' : code >= 'a' && code <= 'z';
}
