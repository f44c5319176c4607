/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes one character in a smaller character set, using a substitute if the set lacks it, and
 * reports whether meaning is lost. Private to text/. */
#pragma once

#include "text/charset.h"

enum { SUBSTITUTE_MAX = 8 };

enum fit { FIT_EXACT, FIT_SAME_MEANING, FIT_LOSS, FIT_NONE };

struct spelling {
    uint8_t octets[SUBSTITUTE_MAX];
    uint8_t len; /* 0 for an invisible character, which is dropped */
    enum fit fit;
};

struct spelling_rules {
    enum charset set;
    bool keeps_ascii; /* keep ASCII codes, even those that T.61 lacks or encodes differently */
};

struct spelling spelling_of(uint32_t code, const struct spelling_rules *rules);

/* Returns '^' for a superscript and '_' for a subscript digit or sign, and sets *plain to the
 * ordinary character. Returns 0 for any other character. */
uint8_t script_of(uint32_t code, uint32_t *plain);
