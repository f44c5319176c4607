/* SPDX-License-Identifier: Apache-2.0 */
/* Transliterates ("spells") UTF-8 text into a smaller character set (docs/internals/text.md). The
 * text is normalised (NFC), and each character that the set lacks is replaced by a substitute. A
 * substitute never changes the value of a number. Character statistics (the "census") predict how
 * much each set would lose. */
#pragma once

#include "text/charset.h"

/* Counts the characters of a text that are missing from a character set. */
struct spelling_cost {
    uint64_t substituted; /* replaced without loss of meaning: quotes, dashes, spaces, ligatures */
    uint64_t lost;        /* replaced with loss: a letter without its accent, ^3, '?' */
    uint64_t unwritten;   /* those among the lost that have no substitute, and become '?' */
};

static inline uint64_t spelling_missing(struct spelling_cost cost)
{
    return cost.substituted + cost.lost;
}

static inline bool spelling_is_cheaper(struct spelling_cost a, struct spelling_cost b)
{
    return a.lost != b.lost ? a.lost < b.lost : a.substituted < b.substituted;
}

/* Appends the text in Unicode NFC. Invalid UTF-8 is copied unchanged. */
void spelling_normalize(struct slice utf8, struct buf *out);

/* ---- strings: subjects and names ------------------------------------------------------------- */

/* Appends at most limit octets, without escape sequences; truncated text counts as lost. ASCII
 * characters keep their codes even in T.61, as user agents expect in a heading. Only ESC, SO and
 * SI, which would change the meaning of what follows them, become '?'. */
struct spelling_cost spelling_write(struct slice utf8, enum charset set, size_t limit,
                                    struct buf *out);
/* Appends the text with only the characters of PrintableString. */
struct spelling_cost spelling_write_printable(struct slice utf8, struct buf *out);

/* ---- texts of any length --------------------------------------------------------------------- */

enum { SPELLING_HELD = 45, SPELLING_GROWTH = 5 };

/* The state for transliterating a text block by block. The caller sets the first two members and
 * zeroes the rest. The struct owns no memory, and may be copied. */
struct speller {
    enum charset set;
    bool in_iso_2022; /* replace ESC, SO and SI with '?', as they would switch character sets */
    uint8_t held_len;
    /* The end of the previous block is buffered, because its transliteration may depend on the next
     * block. */
    uint8_t held[SPELLING_HELD];
};

/* Consumes the whole input and appends its transliteration, at most SPELLING_GROWTH octets per
 * input octet. The result does not depend on block boundaries, except within a run of accents or
 * superscripts that is too long to buffer. */
void speller_feed(struct speller *s, struct slice utf8, bool more, struct buf *out);

/* Code points from this value upwards are not counted individually, because UTF-8 is the only
 * output character set that has them. */
enum { SPELLING_COUNTED = 0x2200 };

/* Counts how often each character occurs in a text, so that the best character set can be chosen.
 * Initialise all members to zero. */
struct spelling_census {
    struct speller speller;
    struct spelling_cost beyond; /* cost of the characters from SPELLING_COUNTED upwards */
    bool normalized;             /* normalisation changed the text */
    uint32_t end;                /* all counted code points are below this value */
    uint64_t count[SPELLING_COUNTED];
};

/* Counts the next block of a text. The only error is X4_ENOMEM. */
int spelling_count(struct spelling_census *census, struct slice utf8, bool more);
struct spelling_cost spelling_cost_in(const struct spelling_census *census, enum charset set);
/* Returns the number of ESC, SO and SI characters in the text. If in_iso_2022 is set, they are lost
 * in every character set. */
uint64_t spelling_switches(const struct spelling_census *census);
