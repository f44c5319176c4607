/* SPDX-License-Identifier: Apache-2.0 */
/* Writes UTF-8 text in a smaller character set, which we call spelling it (docs/internals/text.md).
 * The text is normalised (NFC), and each character that the set lacks gets a substitute. No
 * substitute changes what a number says. A census of a text's characters tells beforehand what each
 * set would lose. */
#pragma once

#include "text/charset.h"

/* Counts the characters of a text that a set lacks. */
struct spelling_cost {
    uint64_t substituted; /* the substitute says the same: quotes, dashes, blanks, ligatures */
    uint64_t lost;        /* the substitute says less: a letter without its accent, ^3, '?' */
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

/* Appends at most limit octets, without escape sequences; what does not fit counts as lost. ASCII
 * characters keep their codes even in T.61, as user agents expect in a heading. Only ESC, SO and
 * SI, which would change the meaning of what follows them, become '?'. */
struct spelling_cost spelling_write(struct slice utf8, enum charset set, size_t limit,
                                    struct buf *out);
/* Appends the text with only the characters of PrintableString. */
struct spelling_cost spelling_write_printable(struct slice utf8, struct buf *out);

/* ---- texts of any length --------------------------------------------------------------------- */

enum { SPELLING_HELD = 45, SPELLING_GROWTH = 5 };

/* The state of spelling a text in blocks. The caller sets the first three members and zeroes the
 * rest. It owns nothing, and may be copied. */
struct speller {
    enum charset set;
    /* Spell as release 0.2 did: without normalising, and with fewer substitutes, which all count as
     * lost. */
    bool first_edition;
    bool in_iso_2022; /* ESC, SO and SI would change what follows them, and become '?' */
    uint8_t held_len;
    /* The end of the last block is held back, because the next block may change its spelling. */
    uint8_t held[SPELLING_HELD];
};

/* Consumes all of utf8 and appends its spelling, at most SPELLING_GROWTH octets for each. Where a
 * text is cut into blocks makes no difference, except within a run of accents or superscripts that
 * is too long to be held back. */
void speller_feed(struct speller *s, struct slice utf8, bool more, struct buf *out);

/* Characters from this code on are not counted one by one, because of the sets that we write only
 * UTF-8 has them. */
enum { SPELLING_COUNTED = 0x2200 };

/* Counts how often each character occurs in a text, so that the best set can be chosen. Begin with
 * all members zero; only first_edition in its speller may be set. */
struct spelling_census {
    struct speller speller;
    struct spelling_cost beyond; /* of the characters that are not counted */
    bool normalized;             /* normalising has changed something */
    uint32_t end;                /* no character from this one on was counted */
    uint64_t count[SPELLING_COUNTED];
};

/* Counts the next block of a text. The only error is X4_ENOMEM. */
int spelling_count(struct spelling_census *census, struct slice utf8, bool more);
struct spelling_cost spelling_cost_in(const struct spelling_census *census, enum charset set);
/* Returns the number of ESC, SO and SI in the text. A speller with in_iso_2022 loses these in any
 * set. */
uint64_t spelling_switches(const struct spelling_census *census);
