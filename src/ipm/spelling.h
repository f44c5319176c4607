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

/* Replaces the UTF-8 in the buffer by its spelling in the set. */
void spelling_change(struct buf *text, enum charset set);

/* Only UTF-8 has characters from this one on; they are counted as this one. */
enum { SPELLING_COUNTED = 0x2200 };

/* How often each character occurs in a text. It begins zeroed. */
struct spelling_census {
    uint64_t count[SPELLING_COUNTED + 1];
};

void spelling_count(struct spelling_census *census, struct slice utf8);
/* How many of them have no exact spelling. */
uint64_t spelling_missing(const struct spelling_census *census, enum charset set);
