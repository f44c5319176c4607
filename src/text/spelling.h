/* SPDX-License-Identifier: Apache-2.0 */
/* The one way from UTF-8 to a smaller set (docs/internals/text.md). A text is normalised (NFC), and
 * what the set lacks gets a substitute. No substitute changes what a number says. */
#pragma once

#include "text/charset.h"

/* Characters that a set does not have. */
struct spelling_cost {
    uint64_t substituted; /* the substitute says the same: quotes, dashes, blanks, ligatures */
    uint64_t lost;        /* it says less: a letter without its accent, ^3, '?' */
};

static inline uint64_t spelling_missing(struct spelling_cost cost)
{
    return cost.substituted + cost.lost;
}

static inline bool spelling_is_cheaper(struct spelling_cost a, struct spelling_cost b)
{
    return a.lost != b.lost ? a.lost < b.lost : a.substituted < b.substituted;
}

/* Appends the text in normal form C. What is not UTF-8 stays as it is. */
void spelling_normalize(struct slice utf8, struct buf *out);

/* ---- strings: subjects and names ------------------------------------------------------------- */

/* Appends at most limit octets, without escape sequences; what does not fit counts as lost. All of
 * ASCII stays, also in T.61, as user agents expect in a heading; but ESC, SO and SI, which would
 * change what follows them, become '?'. */
struct spelling_cost spelling_write(struct slice utf8, enum charset set, size_t limit,
                                    struct buf *out);
/* Appends it in the characters of PrintableString. */
struct spelling_cost spelling_write_printable(struct slice utf8, struct buf *out);

/* ---- texts of any length --------------------------------------------------------------------- */

enum { SPELLING_HELD = 45, SPELLING_GROWTH = 5 };

/* The state of spelling a text in blocks. The caller sets the first three members and zeroes the
 * rest. It owns nothing, and may be copied. */
struct speller {
    enum charset set;
    /* As release 0.2 has spelt: not normalised, with fewer substitutes, which all count as lost. */
    bool first_edition;
    bool in_iso_2022; /* ESC, SO and SI would change what follows them, and become '?' */
    uint8_t held_len;
    uint8_t held[SPELLING_HELD]; /* the end of a block, which the next may still change */
};

/* Takes all of utf8 and appends its spelling, at most SPELLING_GROWTH octets for each. Where a text
 * is cut into blocks makes no difference, but within a run of accents or superscripts that is too
 * long to be held. */
void speller_feed(struct speller *s, struct slice utf8, bool more, struct buf *out);

/* Only UTF-8 has characters from this one on. */
enum { SPELLING_COUNTED = 0x2200 };

/* How often each character occurs in a text, to choose a set by. It begins zeroed, but for
 * first_edition in its speller. */
struct spelling_census {
    struct speller speller;
    struct spelling_cost beyond; /* of the characters that are not counted */
    bool normalized;             /* normalising has changed something */
    uint32_t end;                /* no character from this one on was counted */
    uint64_t count[SPELLING_COUNTED];
};

/* X4_OK, X4_ENOMEM. */
int spelling_count(struct spelling_census *census, struct slice utf8, bool more);
struct spelling_cost spelling_cost_in(const struct spelling_census *census, enum charset set);
/* Returns the number of ESC, SO and SI in the text, which in_iso_2022 loses in any set. */
uint64_t spelling_switches(const struct spelling_census *census);
