/* SPDX-License-Identifier: Apache-2.0 */
/* Looks for words in unparsed records; see clues.h. Every byte of a store passes through here, so
 * the searching is left to memchr(), which tests many bytes at once. */
#include "management/search/clues.h"

#include "base/ascii.h"
#include "base/error.h"
#include "text/ascii_text.h"

struct word {
    struct word *next;
    struct slice text;
    size_t anchor; /* the position of its rarest character */
};

struct clue {
    struct clue *next;
    struct word *words;
};

/* ---- building -------------------------------------------------------------------------------- */

static bool is_word_character(uint8_t c)
{
    return ascii_is_alpha(c) || ascii_is_digit(c);
}

static size_t rarest_position(struct slice word)
{
    static const char commonest_first[] = "tneoircasd0mlg1p2u3456789bhfykwvxjqz";
    const char *rarest = commonest_first;
    size_t position = 0;

    for (size_t i = 0; i < word.len; i++) {
        const char *rank = strchr(commonest_first, ascii_lower(word.p[i]));

        if (rank > rarest) {
            rarest = rank;
            position = i;
        }
    }
    return position;
}

/* If memory runs out, the clue lacks the word and only rules out fewer records. */
static void add_word(struct arena *arena, struct clue *clue, struct slice text)
{
    struct word *word = arena_alloc(arena, sizeof(*word));

    if (!word)
        return;
    *word = (struct word){clue->words, text, rarest_position(text)};
    clue->words = word;
}

void clues_extend(struct arena *arena, struct clue *list, struct slice text)
{
    while (list && text.len) {
        size_t len = 0;

        while (len < text.len && is_word_character(text.p[len]))
            len++;
        if (len)
            add_word(arena, list, slice_sub(text, 0, len));
        text = slice_from(text, len + 1);
    }
}

int clues_put(struct arena *arena, struct clue **list, struct slice text)
{
    struct clue *clue = arena_alloc(arena, sizeof(*clue));

    if (!clue)
        return X4_ENOMEM;
    clue->next = *list;
    *list = clue;
    clues_extend(arena, clue, text);
    return X4_OK;
}

void clues_add(struct search *s, struct clue **list, struct slice text)
{
    search_check(s, clues_put(&s->task.arena, list, text));
}

struct clue *clues_of_text(struct search *s, const struct filter_term *term)
{
    struct clue **list = &s->text_clues[term->values->index];

    if (*list)
        return *list;
    for (const struct filter_value *v = term->values; v; v = v->next)
        clues_add(s, list, v->caseless);
    return *list;
}

/* ---- searching ------------------------------------------------------------------------------- */

static bool is_word_at(const uint8_t *at, struct slice word)
{
    for (size_t i = 0; i < word.len; i++) {
        if (ascii_lower(at[i]) != ascii_lower(word.p[i]))
            return false;
    }
    return true;
}

static bool has_word_with_anchor(struct slice text, const struct word *word, uint8_t anchor)
{
    const uint8_t *at = text.p + word->anchor;
    const uint8_t *end = at + (text.len - word->text.len) + 1;

    for (; (at = memchr(at, anchor, (size_t)(end - at))); at++) {
        if (is_word_at(at - word->anchor, word->text))
            return true;
    }
    return false;
}

static bool has_word(struct slice text, const struct word *word)
{
    const uint8_t anchor = ascii_lower(word->text.p[word->anchor]);

    if (text.len < word->text.len)
        return false;
    if (has_word_with_anchor(text, word, anchor))
        return true;
    return ascii_is_alpha(anchor) &&
           has_word_with_anchor(text, word, (uint8_t)(anchor - 'a' + 'A'));
}

/* A missing word moves to the front, because the next record probably lacks it too. */
static bool has_clue(struct slice text, struct clue *clue)
{
    for (struct word **place = &clue->words; *place; place = &(*place)->next) {
        struct word *word = *place;

        if (has_word(text, word))
            continue;
        *place = word->next;
        word->next = clue->words;
        clue->words = word;
        return false;
    }
    return true;
}

/* Returns true if the opening character occurs directly before one in the range first to last. */
static bool has_escape(struct slice text, uint8_t opening, uint8_t first, uint8_t last)
{
    const uint8_t *end;

    if (text.len < 2)
        return false;
    end = text.p + text.len - 1;
    for (const uint8_t *at = text.p; (at = memchr(at, opening, (size_t)(end - at))); at++) {
        if (at[1] >= first && at[1] <= last)
            return true;
    }
    return false;
}

/* Case folding turns some other letters into ASCII, as in "Strasse". JSON (\u0041), teletex ({251})
 * and RFC 2156 ((065)) can each write a letter as a number. */
static bool may_hide_words(struct slice text)
{
    return !text_is_ascii(text) || has_escape(text, '\\', 'u', 'u') ||
           has_escape(text, '{', '0', '9') || has_escape(text, '(', '0', '9');
}

bool clues_are_in(struct clue *list, struct slice text)
{
    for (struct clue *clue = list; clue; clue = clue->next) {
        if (has_clue(text, clue))
            return true;
    }
    return false;
}

bool clues_may_be_in(struct clue *list, struct slice text)
{
    return clues_are_in(list, text) || may_hide_words(text);
}
