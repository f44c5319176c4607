/* SPDX-License-Identifier: Apache-2.0 */
/* Finds what to write for a character that a smaller set lacks, such as EUR for the euro sign, from
 * a table and from Unicode's decompositions.
 *
 * A message that is sent again after an upgrade must have the same octets, or the peer would not
 * recognise the repetition. So a new substitute needs a new edition (version) of these rules, and
 * the MTA stores the edition with each queued message (mta/convert/rules.c). */
#include "text/substitutes.h"

#include "text/t61.h"

#include <uchar.h>
#include <unictype.h>
#include <uninorm.h>

enum { OMEGA = 0x3a9, OHM = 0x2126, DEPTH_MAX = 3 };

/* The substitutes are in ASCII. A character that is not listed gets one from Unicode's
 * decompositions. */
static const struct substitute {
    const char16_t *characters;
    const char *text;
    enum fit fit;
} substitutes[] = {
    {u"‘’‚´", "'", FIT_SAME_MEANING},
    {u"‛′ʼ‹›", "'", FIT_SAME_MEANING},
    {u"“”„«»", "\"", FIT_SAME_MEANING},
    {u"‟″", "\"", FIT_SAME_MEANING},
    {u"‐‑–—−", "-", FIT_SAME_MEANING},
    {u"‒―⁃", "-", FIT_SAME_MEANING},
    {u"\u00a0\u202f", " ", FIT_SAME_MEANING},
    {u"\u2028\u2029", "\r\n", FIT_SAME_MEANING},
    {u"\u00ad\u034f\u200b\u2060\ufe0e\ufe0f\ufeff", "", FIT_SAME_MEANING},
    {u"\u200c\u200d\u200e\u200f", "", FIT_LOSS},
    {u"…", "...", FIT_SAME_MEANING},
    {u"•", "*", FIT_SAME_MEANING},
    {u"‣◦▪●∗", "*", FIT_SAME_MEANING},
    {u"·", "*", FIT_LOSS},
    {u"€", "EUR", FIT_SAME_MEANING},
    {u"£", "GBP", FIT_LOSS},
    {u"©", "(C)", FIT_SAME_MEANING},
    {u"®", "(R)", FIT_SAME_MEANING},
    {u"™", "(TM)", FIT_SAME_MEANING},
    {u"×", "x", FIT_SAME_MEANING},
    {u"±", "+/-", FIT_SAME_MEANING},
    {u"÷⁄∕", "/", FIT_LOSS},
    {u"≤", "<=", FIT_SAME_MEANING},
    {u"≥", ">=", FIT_SAME_MEANING},
    {u"≠", "<>", FIT_LOSS},
    {u"←", "<-", FIT_LOSS},
    {u"→", "->", FIT_LOSS},
    {u"ß", "ss", FIT_LOSS},
    {u"ẞ", "SS", FIT_LOSS},
    {u"Æ", "AE", FIT_LOSS},
    {u"æ", "ae", FIT_LOSS},
    {u"Œ", "OE", FIT_SAME_MEANING},
    {u"œ", "oe", FIT_SAME_MEANING},
    {u"Ĳ", "IJ", FIT_SAME_MEANING},
    {u"ĳ", "ij", FIT_SAME_MEANING},
    {u"Þ", "Th", FIT_LOSS},
    {u"þ", "th", FIT_LOSS},
    {u"Ø", "O", FIT_LOSS},
    {u"ø", "o", FIT_LOSS},
    {u"Ł", "L", FIT_LOSS},
    {u"ł", "l", FIT_LOSS},
    {u"ĐÐ", "D", FIT_LOSS},
    {u"đð", "d", FIT_LOSS},
    {u"Ħ", "H", FIT_LOSS},
    {u"ħ", "h", FIT_LOSS},
    {u"ı", "i", FIT_LOSS},
    {u"{", "(", FIT_LOSS},
    {u"}", ")", FIT_LOSS},
    {u"\\", "/", FIT_LOSS},
};

static const struct substitute *listed(uint32_t code)
{
    for (size_t i = 0; i < sizeof(substitutes) / sizeof(substitutes[0]); i++) {
        for (const char16_t *c = substitutes[i].characters; *c; c++) {
            if (*c == code)
                return &substitutes[i];
        }
    }
    return NULL;
}

/* The lower half of T.61 lacks eight characters of ASCII. Returns the octets for the five that its
 * upper half has, "" for the other three, and NULL for any other character. */
static const char *moved_in_t61(uint32_t code)
{
    switch (code) {
    case '#': return "\xa6";
    case '$': return "\xa4";
    case '`': return "\xc1 ";
    case '^': return "\xc3 ";
    case '~': return "\xc4 ";
    case '\\':
    case '{':
    case '}': return "";
    default: return NULL;
    }
}

uint8_t script_of(uint32_t code, uint32_t *plain)
{
    ucs4_t parts[UC_DECOMPOSITION_MAX_LENGTH];
    int tag;

    if (code < 0xb2 || code > 0x209c || code == 0xba || /* º is no exponent */
        (code > 0xba && code < 0x2070) || uc_decomposition(code, &tag, parts) != 1)
        return 0;
    *plain = parts[0] == 0x2212 ? '-' : parts[0];
    return tag == UC_DECOMP_SUPER ? '^' : tag == UC_DECOMP_SUB ? '_' : 0;
}

/* ---- making one ------------------------------------------------------------------------------ */

/* Each of these functions appends to s, and returns false if it has no spelling or s has no
 * room. */

static bool add_octets(struct spelling *s, struct slice octets, enum fit fit)
{
    if (octets.len > sizeof(s->octets) - s->len)
        return false;
    memcpy(s->octets + s->len, octets.p, octets.len);
    s->len = (uint8_t)(s->len + octets.len);
    s->fit = fit > s->fit ? fit : s->fit;
    return true;
}

static bool add_exact(struct spelling *s, uint32_t code, const struct spelling_rules *rules)
{
    const bool t61 = rules->set == CHARSET_T61;
    const char *moved = t61 && !rules->keeps_ascii ? moved_in_t61(code) : NULL;
    uint8_t octets[UTF8_MAX];
    struct slice exact = slice_str(moved);

    /* T.61 has the ohm sign, which normalising has turned into an omega. */
    if (t61 && code == OMEGA)
        code = OHM;
    if (!moved)
        exact = slice_make(octets, charset_encode(code, rules->set, octets));
    return exact.len && add_octets(s, exact, FIT_EXACT);
}

static bool add(struct spelling *s, uint32_t code, const struct spelling_rules *rules, int depth);

/* Writes a raised or lowered digit or sign behind a '^' or '_'. A raised letter, such as ª, is only
 * an abbreviation and needs no such mark. */
static bool add_script(struct spelling *s, uint32_t code, const struct spelling_rules *rules)
{
    uint32_t plain = 0;
    const uint8_t mark = script_of(code, &plain);

    s->fit = FIT_LOSS;
    return mark && add_exact(s, mark, rules) && add_exact(s, plain, rules);
}

static bool add_decomposed(struct spelling *s, uint32_t code, const struct spelling_rules *rules,
                           int depth)
{
    ucs4_t parts[UC_DECOMPOSITION_MAX_LENGTH];
    int tag = UC_DECOMP_CANONICAL;
    const int count = depth < DEPTH_MAX ? uc_decomposition(code, &tag, parts) : -1;
    const bool circled = tag == UC_DECOMP_CIRCLE;
    const bool is_form = tag == UC_DECOMP_WIDE || tag == UC_DECOMP_NOBREAK ||
                         (tag == UC_DECOMP_COMPAT && !uc_is_general_category(code, UC_NUMBER));
    bool made = count > 0;

    if (made && tag == UC_DECOMP_CANONICAL) {
        /* A letter can do without its accent. A sign cannot: ≮ is < with a stroke. */
        s->fit = count > 1 ? FIT_LOSS : s->fit;
        return (count == 1 || uc_is_general_category(parts[0], UC_LETTER)) &&
               add(s, parts[0], rules, depth + 1);
    }
    if (made && (tag == UC_DECOMP_SUPER || tag == UC_DECOMP_SUB) &&
        !uc_is_general_category(parts[0], UC_LETTER))
        return add_script(s, code, rules);
    made =
        made && add_octets(s, slice_str(circled ? "(" : ""), is_form ? FIT_SAME_MEANING : FIT_LOSS);
    for (int i = 0; made && i < count; i++)
        made = add(s, parts[i], rules, depth + 1);
    return made && add_octets(s, slice_str(circled ? ")" : ""), FIT_EXACT);
}

static bool add(struct spelling *s, uint32_t code, const struct spelling_rules *rules, int depth)
{
    const struct substitute *substitute;
    uint8_t accented[2];
    int digit;

    if (add_exact(s, code, rules))
        return true;
    if (t61_split(code, accented))
        return add_octets(s, slice_make(&accented[1], 1), FIT_LOSS);
    substitute = listed(code);
    if (substitute)
        return add_octets(s, slice_str(substitute->text), substitute->fit);
    digit = code < 0xff10 ? uc_decimal_value(code) : -1;
    if (digit >= 0)
        return add_octets(s, slice_make(&"0123456789"[digit], 1), FIT_LOSS);
    return add_decomposed(s, code, rules, depth);
}

struct spelling spelling_of(uint32_t code, const struct spelling_rules *rules)
{
    struct spelling s = {.fit = FIT_EXACT};

    return add(&s, code, rules, 0) ? s : (struct spelling){{'?'}, 1, FIT_NONE};
}
