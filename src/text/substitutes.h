/* SPDX-License-Identifier: Apache-2.0 */
/* One character in a smaller set: its octets, or those of a substitute. Private to text/. */
#pragma once

#include "text/charset.h"

enum { SUBSTITUTE_MAX = 8 };

enum fit { FIT_EXACT, FIT_SAME_MEANING, FIT_LOSS };

struct spelling {
    uint8_t octets[SUBSTITUTE_MAX];
    uint8_t len; /* 0 for what is invisible anyway */
    enum fit fit;
};

struct spelling_rules {
    enum charset set;
    bool first_edition; /* see struct speller */
    bool keeps_ascii;   /* also the characters that T.61 has elsewhere, or not at all */
};

struct spelling spelling_of(uint32_t code, const struct spelling_rules *rules);

/* '^' for a raised digit or sign, '_' for a lowered one, and *plain is what it stands for; else 0.
 */
uint8_t script_of(uint32_t code, uint32_t *plain);
