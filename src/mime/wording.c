/* SPDX-License-Identifier: Apache-2.0 */
#include "mime/wording.h"

#include "base/ascii.h"
#include "base/error.h"
#include "ipm/filter.h"
#include "text/utf8.h"

#include <stdlib.h>

enum { WORDS_MAX = 128 * 1024, LINKS_MAX = 8 * 1024, AHEAD = 16 };

enum kind { BLANK, PUNCTUATION, UNSEEN, LETTER, DIGIT, SYMBOL, UNSPACED };

/* Beyond ASCII. The first row that fits counts, and all others are letters. */
static const struct {
    uint32_t first, last;
    enum kind kind;
} ranges[] = {
    {0x80, 0xa0, BLANK},           {0xab, 0xab, PUNCTUATION},  {0xad, 0xad, UNSEEN},
    {0xb7, 0xb7, PUNCTUATION},     {0xbb, 0xbb, PUNCTUATION},  {0xa1, 0xb1, SYMBOL},
    {0xe00, 0x109f, UNSPACED},     {0x1780, 0x17ff, UNSPACED}, {0x2000, 0x200a, BLANK},
    {0x200b, 0x200f, UNSEEN},      {0x202f, 0x202f, BLANK},    {0x2010, 0x2029, PUNCTUATION},
    {0x2060, 0x206f, UNSEEN},      {0x20a0, 0x2bff, SYMBOL},   {0x3000, 0x3000, BLANK},
    {0x3001, 0x3002, PUNCTUATION}, {0x2e80, 0xabff, UNSPACED}, {0xfe00, 0xfe0f, UNSEEN},
    {0xfeff, 0xfeff, UNSEEN},      {0xf900, 0xffef, UNSPACED}, {0x1f000, 0x1faff, SYMBOL},
    {0x20000, 0x3ffff, UNSPACED},
};

struct splitter {
    struct mime_wording *w;
    uint64_t word, link; /* so far; 0: none has begun */
    uint64_t link_end;   /* without the punctuation that may follow it */
    enum kind last;
    uint32_t unspaced; /* the last character, if it was of such a script */
};

static enum kind kind_of(uint32_t code)
{
    if (code <= ' ')
        return BLANK;
    if (code < 0x80 && ascii_is_alpha((uint8_t)code))
        return LETTER;
    if (code < 0x80 && ascii_is_digit((uint8_t)code))
        return DIGIT;
    if (code < 0x80)
        return code == '$' || code == '%' ? SYMBOL : PUNCTUATION;
    for (size_t i = 0; i < sizeof(ranges) / sizeof(*ranges); i++) {
        if (code >= ranges[i].first && code <= ranges[i].last)
            return ranges[i].kind;
    }
    return LETTER;
}

static void put(struct mime_wording *w, struct buf *list, uint64_t hash)
{
    if (list->len + sizeof(hash) > list->max)
        w->is_partial = true;
    else
        buf_append(list, &hash, sizeof(hash));
}

static void end_word(struct splitter *s)
{
    if (s->word)
        put(s->w, &s->w->words, s->word);
    if (s->link)
        put(s->w, &s->w->links, s->link_end);
    s->word = s->link = 0;
}

/* The scheme is passed over, since people leave it out or change "http" to "https". */
static bool begin_link(struct splitter *s, struct slice *text)
{
    static const char *const schemes[] = {"http://", "https://", "ftp://",    "sftp://", "mailto:",
                                          "tel:",    "sip:",     "webcal://", "file:"};

    if (text->len < 2 || !strchr("tfaeip", ascii_lower(text->p[1])))
        return false;
    for (size_t i = 0; i < sizeof(schemes) / sizeof(*schemes); i++) {
        const struct slice scheme = slice_str(schemes[i]);

        if (ascii_lower(text->p[0]) == scheme.p[0] &&
            slice_eq_nocase(slice_sub(*text, 0, scheme.len), scheme)) {
            *text = slice_from(*text, scheme.len);
            s->link = s->link_end = MIME_HASH_START;
            return true;
        }
    }
    return false;
}

/* false: the link has ended before this character. */
static bool continue_link(struct splitter *s, uint32_t code)
{
    if (code <= ' ' || code > '~' || strchr("<>\"", (int)code)) {
        end_word(s);
        return false;
    }
    s->link = mime_hash_add(s->link, code);
    if (!strchr(".,;:!?)]'*/", (int)code))
        s->link_end = s->link;
    return true;
}

/* "-5", "1.5" and "10^3" are not "5", "1 5" and "10 3". */
static bool is_in_number(const struct splitter *s, uint32_t code, struct slice rest)
{
    if (!rest.len || !ascii_is_digit(rest.p[0]))
        return false;
    return s->last == DIGIT ? code != '<' && code != '[' : !s->word && code == '-';
}

static void take_character(struct splitter *s, struct slice *text)
{
    const uint32_t code = utf8_next(text);
    enum kind kind = kind_of(code);

    s->w->is_partial |= code == UTF8_REPLACEMENT;
    if (kind == UNSEEN || (s->link && continue_link(s, code)))
        return;
    if (kind == PUNCTUATION && is_in_number(s, code, *text))
        kind = LETTER;
    s->last = kind;
    if (kind == LETTER || kind == DIGIT) {
        s->word = mime_hash_add(s->word ? s->word : MIME_HASH_START,
                                code < 0x80 ? ascii_lower((uint8_t)code) : code);
        s->unspaced = 0;
        return;
    }
    end_word(s);
    if (kind == SYMBOL || kind == UNSPACED)
        put(s->w, &s->w->words, code);
    if (kind == UNSPACED && s->unspaced)
        put(s->w, &s->w->words, (uint64_t)s->unspaced << 32 | code);
    if (kind == UNSPACED)
        s->unspaced = code;
}

static size_t split_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct splitter *s = state;
    struct slice rest = in;

    (void)out;
    if (s->w->words.len == s->w->words.max) {
        s->w->is_partial = true;
        return in.len;
    }
    while (rest.len > (more ? AHEAD : 0)) {
        if (s->word || s->link || !begin_link(s, &rest))
            take_character(s, &rest);
    }
    return in.len - rest.len;
}

void mime_wording_init(struct mime_wording *w)
{
    w->is_partial = false;
    buf_init(&w->words, WORDS_MAX * sizeof(uint64_t));
    buf_init(&w->links, LINKS_MAX * sizeof(uint64_t));
}

void mime_wording_free(struct mime_wording *w)
{
    buf_free(&w->words);
    buf_free(&w->links);
}

int mime_wording_add(struct mime_wording *w, const struct ipm_source *text)
{
    struct splitter s = {.w = w};
    const int error = ipm_filter_scan(&(struct ipm_filter){split_block, &s, 0}, text);

    end_word(&s);
    return error ? error : w->words.error ? w->words.error : w->links.error;
}

/* ---- comparing ------------------------------------------------------------------------------- */

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(uint64_t));
}

/* In the same order, with anything between them. */
static bool is_within(const struct buf *list, const struct buf *known)
{
    size_t found = 0;

    for (size_t at = 0; at < known->len && found < list->len; at += sizeof(uint64_t))
        found += compare(known->p + at, list->p + found) == 0 ? sizeof(uint64_t) : 0;
    return found == list->len;
}

static int count_unknown(const struct buf *list, const struct buf *known, size_t *count)
{
    const size_t size = sizeof(uint64_t);
    uint8_t *sorted = malloc(known->len + 1);

    if (!sorted)
        return X4_ENOMEM;
    memcpy(sorted, buf_view(known).p, known->len);
    qsort(sorted, known->len / size, size, compare);
    for (size_t at = 0; at < list->len; at += size)
        *count += !bsearch(list->p + at, sorted, known->len / size, size, compare);
    free(sorted);
    return X4_OK;
}

int mime_wording_compare(const struct mime_wording *text, const struct mime_wording *known,
                         struct mime_news *out)
{
    const bool in_order = is_within(&text->words, &known->words);
    size_t links = 0;
    int error = X4_OK;

    *out = (struct mime_news){.of_words = text->words.len / sizeof(uint64_t)};
    if (!in_order)
        error = count_unknown(&text->words, &known->words, &out->words);
    if (!error && !is_within(&text->links, &known->links)) /* they may be listed at the end */
        error = count_unknown(&text->links, &known->links, &links);
    out->any = text->is_partial || !in_order || links;
    return error;
}
