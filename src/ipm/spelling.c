/* SPDX-License-Identifier: Apache-2.0 */
/* A change here changes the octets of copies that are in doubt during an upgrade. */
#include "ipm/spelling.h"

#include "text/t61.h"

#include <uchar.h>

enum { REMEMBERED = 256 };

/* In characters that every set has. */
static const struct {
    const char16_t *characters;
    const char *text;
} substitutes[] = {
    {u"ß", "ss"},   {u"Æ", "AE"},     {u"æ", "ae"},    {u"Œ", "OE"},
    {u"œ", "oe"},   {u"Ĳ", "IJ"},     {u"ĳ", "ij"},    {u"Þ", "Th"},
    {u"þ", "th"},   {u"Ø", "O"},      {u"ø", "o"},     {u"Ł", "L"},
    {u"ł", "l"},    {u"ĐÐ", "D"},     {u"đð", "d"},    {u"ı", "i"},
    {u"€", "EUR"},  {u"£", "GBP"},    {u"©", "(C)"},   {u"®", "(R)"},
    {u"…", "..."},  {u"×", "x"},      {u"±", "+/-"},   {u"•·", "*"},
    {u"‘’‚´", "'"}, {u"“”„«»", "\""}, {u"‐‑–—−", "-"}, {u"\u00a0\u202f", " "},
    {u"{", "("},    {u"}", ")"},      {u"\\", "/"},
};

/* The lower half of T.61 lacks eight characters of ASCII; five are in the upper. NULL: another. */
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

static const char *substitute(uint32_t code)
{
    for (size_t i = 0; i < sizeof(substitutes) / sizeof(substitutes[0]); i++) {
        for (const char16_t *c = substitutes[i].characters; *c; c++) {
            if (*c == code)
                return substitutes[i].text;
        }
    }
    return "?";
}

static void spell(struct spelling *s, struct slice octets)
{
    memcpy(s->octets, octets.p, octets.len);
    s->len = (uint8_t)octets.len;
}

struct spelling spelling_of(uint32_t code, enum charset set)
{
    const char *moved = set == CHARSET_T61 ? moved_in_t61(code) : NULL;
    struct spelling s = {.code = code};
    uint8_t accented[2];

    if (moved)
        spell(&s, slice_str(moved));
    else
        s.len = (uint8_t)charset_encode(code, set, s.octets);
    s.exact = s.len > 0;
    if (!s.exact)
        spell(&s, t61_split(code, accented) ? slice_make(&accented[1], 1)
                                            : slice_str(substitute(code)));
    return s;
}

/* True for most characters whose octet is their code in every set. */
static bool is_common(uint32_t code)
{
    return code <= 'Z' ? code != '#' && code != '$' : code >= 'a' && code <= 'z';
}

/* Copies the characters that all sets have in the same place. False: the text is at its end. */
static bool copy_common(struct slice *text, struct buf *out)
{
    size_t n = 0;

    while (n < text->len && is_common(text->p[n]))
        n++;
    buf_append(out, text->p, n);
    *text = slice_from(*text, n);
    return text->len > 0;
}

void spelling_change(struct buf *text, enum charset set)
{
    struct spelling known[REMEMBERED] = {{.len = 0}}; /* finding one means searching tables */
    struct buf utf8 = *text;

    if (text->error)
        return;
    buf_init(text, utf8.max);
    for (struct slice rest = buf_view(&utf8); copy_common(&rest, text);) {
        const uint32_t code = utf8_next(&rest);
        struct spelling *s = &known[code % REMEMBERED];

        if (!s->len || s->code != code)
            *s = spelling_of(code, set);
        buf_append(text, s->octets, s->len);
    }
    buf_free(&utf8);
}

void spelling_count(struct spelling_census *census, struct slice utf8)
{
    while (utf8.len) {
        const uint32_t code = utf8_next(&utf8);

        census->count[code < SPELLING_COUNTED ? code : SPELLING_COUNTED]++;
    }
}

uint64_t spelling_missing(const struct spelling_census *census, enum charset set)
{
    uint64_t count = 0;

    for (uint32_t code = 0; code <= SPELLING_COUNTED; code++) {
        if (census->count[code] && !spelling_of(code, set).exact)
            count += census->count[code];
    }
    return count;
}
