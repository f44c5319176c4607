/* SPDX-License-Identifier: Apache-2.0 */
/* Writes UTF-8 text in a smaller character set, using substitutes.c for the characters that the set
 * lacks. This file handles everything that depends on more than one character: it normalises the
 * text, separates substitutes from adjacent digits, and splits blocks where neither step is
 * affected. It also counts the characters of a text, so that a caller can choose the best set. */
#include "text/spelling.h"

#include "base/ascii.h"
#include "base/error.h"
#include "text/iso2022.h"
#include "text/substitutes.h"

#include <assert.h>
#include <stdlib.h>
#include <unictype.h>
#include <uninorm.h>

enum {
    REMEMBERED = 256,
    MIDDLE_DOT = 0xb7,
    FIRST_ACCENT = 0x300,
    FIRST_ACCENT_LEAD = 0xcc,
    NORMAL_GROWTH = 3
};

static const uint8_t SWITCHES[] = {ESC, SHIFT_OUT, SHIFT_IN};

/* ---- normal form ----------------------------------------------------------------------------- */

static size_t character_before(struct slice text, size_t at)
{
    const size_t from = at;

    while (at > 0 && (text.p[--at] & 0xc0) == 0x80 && from - at < UTF8_MAX)
        ;
    return at;
}

/* Tells whether normalising can join the character to the one before it. That holds for marks, and
 * for the vowels and finals of Hangul, which Unicode classes as letters. */
static bool joins(uint32_t code)
{
    return code >= FIRST_ACCENT &&
           ((code >= 0x1160 && code < 0x1200) || uc_is_general_category(code, UC_MARK));
}

static void put_normal(struct slice valid, struct buf *out)
{
    uint8_t room[256];
    size_t len = sizeof(room);
    uint8_t *normal = u8_normalize(UNINORM_NFC, valid.p, valid.len, room, &len);

    if (normal)
        buf_append(out, normal, len);
    else
        buf_fail(out, X4_ENOMEM);
    if (normal != room)
        free(normal);
}

/* Is the character in normal form unless an accent follows? That is true for most characters of
 * most texts. */
static bool is_plainly_normal(uint32_t code)
{
    static const uint32_t ranges[][2] = {
        {0, FIRST_ACCENT - 1}, {0x388, 0x482},   {0x5d0, 0x5ea},
        {0x621, 0x64a},        {0x2010, 0x20cf}, {0x3000, 0x3029},
        {0x3041, 0x3096},      {0x30a0, 0x9fff}, {0xac00, 0xd7a3},
    };

    for (size_t i = 0; i < sizeof(ranges) / sizeof(ranges[0]); i++) {
        if (code <= ranges[i][1])
            return code >= ranges[i][0];
    }
    return false;
}

/* Tells whether the text has a character from FIRST_ACCENT on; if not, normalising changes nothing.
 * Eight octets are tested at once: the addition to the low seven bits of each carries into its
 * eighth bit if they are large enough. */
static bool may_change(struct slice utf8)
{
    const uint64_t ones = UINT64_MAX / 0xff;
    uint64_t found = 0;

    for (size_t at = 0; at < utf8.len; at += sizeof(found)) {
        uint64_t word = 0;

        if (utf8.len - at >= sizeof(word))
            memcpy(&word, utf8.p + at, sizeof(word));
        else
            memcpy(&word, utf8.p + at, utf8.len - at);
        found |= word & ((word & ones * 0x7f) + ones * (0x100 - FIRST_ACCENT_LEAD));
    }
    return found & ones * 0x80;
}

/* libunistring is slow, so it gets only the runs of characters that are not plainly normal, each
 * with the character before it. */
void spelling_normalize(struct slice utf8, struct buf *out)
{
    size_t copied = 0;

    for (size_t at = 0; at < utf8.len;) {
        struct slice rest = slice_from(utf8, at), after;
        uint32_t code;
        size_t base;

        if (utf8.p[at] < FIRST_ACCENT_LEAD || !utf8_take(&rest, &code) || is_plainly_normal(code)) {
            at++;
            continue;
        }
        for (after = rest; utf8_take(&after, &code) && !is_plainly_normal(code);)
            rest = after;
        base = character_before(utf8, at);
        if (base < copied || !utf8_valid(slice_sub(utf8, base, at - base)))
            base = at;
        at = utf8.len - rest.len;
        buf_slice(out, slice_sub(utf8, copied, base - copied));
        put_normal(slice_sub(utf8, base, at - base), out);
        copied = at;
    }
    buf_slice(out, slice_from(utf8, copied));
}

/* ---- writing --------------------------------------------------------------------------------- */

/* What is known about a character. It is cached, because finding it out means searching tables. */
struct character {
    uint32_t code; /* 0: none yet */
    struct spelling spelling;
    uint8_t script; /* see script_of() */
    bool is_number; /* see put() */
};

struct writing {
    struct spelling_rules rules;
    struct buf *out;
    size_t room;
    struct spelling_cost cost;
    bool after_digit;  /* the last octet written is a digit */
    bool after_number; /* the last octet ends a number of its own, such as 1/2 or ^3 */
    struct character known[REMEMBERED];
};

static void add_cost(struct spelling_cost *cost, enum fit fit, uint64_t count)
{
    cost->substituted += fit == FIT_SAME_MEANING ? count : 0;
    cost->lost += fit >= FIT_LOSS ? count : 0;
    cost->unwritten += fit == FIT_NONE ? count : 0;
}

static const struct character *look_up(struct writing *w, uint32_t code)
{
    struct character *c = &w->known[code % REMEMBERED];
    uint32_t plain;

    if (code && c->code == code)
        return c;
    *c = (struct character){.code = code, .spelling = spelling_of(code, &w->rules)};
    if (code >= 0x80) {
        c->script = script_of(code, &plain);
        c->is_number = uc_decimal_value(code) < 0;
    }
    return c;
}

/* With is_number, a blank keeps the octets apart from digits beside them, so that 1½ does not
 * become 11/2. */
static void put(struct writing *w, struct slice octets, bool is_number)
{
    const bool apart = octets.len && ascii_is_digit(octets.p[0]) && w->after_digit &&
                       (is_number || w->after_number);

    if (!octets.len)
        return;
    if (octets.len + apart > w->room) {
        w->room = 0;
        w->cost.lost++;
        return;
    }
    if (apart)
        buf_u8(w->out, ' ');
    buf_slice(w->out, octets);
    w->room -= octets.len + apart;
    w->after_digit = ascii_is_digit(octets.p[octets.len - 1]);
    w->after_number = is_number;
}

static void put_character(struct writing *w, const struct character *c)
{
    add_cost(&w->cost, c->spelling.fit, 1);
    put(w, slice_make(c->spelling.octets, c->spelling.len), c->is_number);
}

/* Takes a run of raised or lowered characters off the text and spells it as a whole, so 10²⁴
 * becomes 10^24 even in a set that has the ². */
static void put_script(struct writing *w, uint8_t script, struct slice *text)
{
    struct slice run = *text;
    bool exact = true;

    while (text->len) {
        struct slice after = *text;
        const struct character *c = look_up(w, utf8_next(&after));

        if (c->script != script)
            break;
        exact &= c->spelling.fit == FIT_EXACT;
        *text = after;
    }
    run.len -= text->len;
    if (!exact)
        put_character(w, look_up(w, script));
    while (run.len) {
        uint32_t code = utf8_next(&run);

        if (!exact)
            (void)script_of(code, &code);
        put_character(w, look_up(w, code));
        w->cost.lost += !exact;
    }
    w->after_number = true;
}

/* True for most characters whose octet is their code in every set. */
static bool is_common(uint32_t code)
{
    return code <= 'Z' ? code != '#' && code != '$' : code >= 'a' && code <= 'z';
}

static void put_next(struct writing *w, struct slice *text)
{
    struct slice rest = *text;
    const struct character *c;
    size_t common = 0;

    while (common < rest.len && common + 1 < w->room && is_common(rest.p[common]))
        common++;
    if (common) {
        put(w, slice_sub(rest, 0, common), false);
        *text = slice_from(rest, common);
        return;
    }
    c = look_up(w, utf8_next(&rest));
    if (c->script) {
        put_script(w, c->script, text);
        return;
    }
    /* After a digit the middle dot may be a decimal point as well as a multiplication sign, so it
     * becomes '?' rather than '*'. */
    if (c->code == MIDDLE_DOT && w->after_digit && c->spelling.fit != FIT_EXACT)
        c = look_up(w, UTF8_REPLACEMENT);
    put_character(w, c);
    *text = rest;
}

static struct spelling_cost write_text(struct spelling_rules rules, struct slice utf8, size_t limit,
                                       struct buf *out)
{
    struct writing w = {.rules = rules, .out = out, .room = limit};
    struct buf normal;

    buf_init(&normal, utf8.len * NORMAL_GROWTH + 1);
    if (rules.set != CHARSET_UTF8 && may_change(utf8)) {
        spelling_normalize(utf8, &normal);
        utf8 = buf_view(&normal);
    }
    while (utf8.len)
        put_next(&w, &utf8);
    buf_fail(out, normal.error);
    buf_free(&normal);
    return w.cost;
}

struct spelling_cost spelling_write(struct slice utf8, enum charset set, size_t limit,
                                    struct buf *out)
{
    const size_t start = out->len;
    struct spelling_cost cost =
        write_text((struct spelling_rules){.set = set, .keeps_ascii = true}, utf8, limit, out);

    for (size_t i = start; i < out->len; i++) {
        if (memchr(SWITCHES, out->p[i], sizeof(SWITCHES))) {
            out->p[i] = '?';
            cost.lost++;
        }
    }
    return cost;
}

struct spelling_cost spelling_write_printable(struct slice utf8, struct buf *out)
{
    const size_t start = out->len;
    struct spelling_cost cost = spelling_write(utf8, CHARSET_ASCII, SIZE_MAX, out);

    for (size_t i = start; i < out->len; i++) {
        if (!ascii_is_printablestring(out->p[i])) {
            out->p[i] = '?';
            cost.lost++;
        }
    }
    return cost;
}

/* ---- blocks ---------------------------------------------------------------------------------- */

/* Tells whether the character is spelt the same whatever stands beside it, and has no effect on how
 * its neighbours are spelt. */
static bool is_independent(uint32_t code)
{
    ucs4_t parts[UC_DECOMPOSITION_MAX_LENGTH];
    int tag = UC_DECOMP_CANONICAL;

    if (uc_is_general_category(code, UC_NUMBER) ||
        uc_is_property_default_ignorable_code_point(code))
        return false;
    return uc_decomposition(code, &tag, parts) < 0 || tag == UC_DECOMP_CANONICAL;
}

static uint32_t character_at(struct slice text, size_t at)
{
    text = slice_from(text, at);
    return utf8_next(&text);
}

/* The length of the front of a text that nothing which follows can change. */
static size_t settled_part(struct slice text)
{
    const size_t whole = charset_utf8_block(text, true).len;

    for (size_t at = character_before(text, whole); text.len - at <= SPELLING_HELD;) {
        const size_t before = character_before(text, at);
        uint32_t left, right;

        if (at == 0)
            return 0;
        left = character_at(text, before);
        right = character_at(text, at);
        if (!joins(right) && ((left | right) < 0x80 || is_independent(left)))
            return at;
        at = before;
    }
    return whole;
}

/* Joins the held octets and the new block in *joined, which the caller frees, and returns the part
 * that can be spelt now. The rest is held for the next call. */
static struct slice next_block(struct speller *s, struct slice utf8, bool more, struct buf *joined)
{
    struct slice text, rest;

    buf_init(joined, utf8.len + SPELLING_HELD + 1);
    buf_append(joined, s->held, s->held_len);
    buf_slice(joined, utf8);
    text = buf_view(joined);
    rest = slice_from(text, more ? settled_part(text) : text.len);
    assert(rest.len <= sizeof(s->held));
    s->held_len = (uint8_t)rest.len;
    memcpy(s->held, rest.p, rest.len);
    return slice_sub(text, 0, text.len - rest.len);
}

void speller_feed(struct speller *s, struct slice utf8, bool more, struct buf *out)
{
    const struct spelling_rules rules = {.set = s->set};
    const size_t start = out->len;

    if (s->set == CHARSET_UTF8) {
        buf_slice(out, utf8);
    } else {
        struct buf joined;

        (void)write_text(rules, next_block(s, utf8, more, &joined), SIZE_MAX, out);
        buf_fail(out, joined.error);
        buf_free(&joined);
    }
    for (size_t i = 0; s->in_iso_2022 && start < out->len && i < sizeof(SWITCHES); i++) {
        uint8_t *at = out->p + start, *end = out->p + out->len;

        while ((at = memchr(at, SWITCHES[i], (size_t)(end - at))))
            *at = '?';
    }
}

/* ---- census ---------------------------------------------------------------------------------- */

static void count(struct spelling_census *census, struct slice utf8)
{
    struct writing w = {.rules = {.set = CHARSET_ASCII}};

    census->end = census->end ? census->end : 0x80;
    while (utf8.len) {
        uint32_t code;
        size_t ascii = 0;

        while (ascii < utf8.len && utf8.p[ascii] < 0x80)
            census->count[utf8.p[ascii++]]++;
        utf8 = slice_from(utf8, ascii);
        if (!utf8.len)
            break;
        code = utf8_next(&utf8);
        if (code >= SPELLING_COUNTED) {
            add_cost(&census->beyond, look_up(&w, code)->spelling.fit, 1);
            continue;
        }
        census->count[code]++;
        census->end = code < census->end ? census->end : code + 1;
    }
}

int spelling_count(struct spelling_census *census, struct slice utf8, bool more)
{
    struct buf joined, normal;
    struct slice text = next_block(&census->speller, utf8, more, &joined);
    int error;

    buf_init(&normal, text.len * NORMAL_GROWTH + 1);
    if (may_change(text)) {
        spelling_normalize(text, &normal);
        census->normalized |= !slice_eq(text, buf_view(&normal));
        text = buf_view(&normal);
    }
    count(census, text);
    error = joined.error ? joined.error : normal.error;
    buf_free(&joined);
    buf_free(&normal);
    return error;
}

struct spelling_cost spelling_cost_in(const struct spelling_census *census, enum charset set)
{
    const struct spelling_rules rules = {.set = set};
    struct spelling_cost cost = census->beyond;

    if (set == CHARSET_UTF8)
        return (struct spelling_cost){0, 0};
    for (uint32_t code = 0; code < census->end; code++) {
        if (census->count[code])
            add_cost(&cost, spelling_of(code, &rules).fit, census->count[code]);
    }
    /* Callers take a cost of zero in ASCII to mean that the octets stay as they are. But
     * normalising may have changed them, as when the kelvin sign becomes K. */
    if (set == CHARSET_ASCII && census->normalized && !spelling_missing(cost))
        cost.substituted = 1;
    return cost;
}

uint64_t spelling_switches(const struct spelling_census *census)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < sizeof(SWITCHES); i++)
        sum += census->count[SWITCHES[i]];
    return sum;
}
