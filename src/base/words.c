/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up what a person has typed in a list of allowed words. For error messages it also prints
 * such a list, and uses the edit distance to find the word that was probably meant. */
#include "base/words.h"

#include "base/ascii.h"

#include <string.h>

int words_find(const char *words, struct slice value)
{
    for (int i = 0;; i++) {
        const size_t n = strcspn(words, "|");

        if (slice_eq_nocase(slice_make(words, n), value))
            return i;
        if (!words[n])
            return -1;
        words += n + 1;
    }
}

void words_print(const char *words, struct buf *out)
{
    while (*words) {
        const size_t n = strcspn(words, "|");
        const char *next = words[n] ? words + n + 1 : NULL;

        buf_append(out, words, n);
        if (next)
            buf_text(out, strchr(next, '|') ? ", " : " or ");
        words = next ? next : "";
    }
}

static unsigned least(unsigned a, unsigned b, unsigned c)
{
    unsigned m = a < b ? a : b;

    return m < c ? m : c;
}

/* The most common mistakes do not count: '_' or ' ' for '-', and capital letters. */
static uint8_t fold(uint8_t c)
{
    return c == '_' || c == ' ' ? '-' : ascii_lower(c);
}

static bool same(struct slice a, size_t i, struct slice b, size_t j)
{
    return fold(a.p[i]) == fold(b.p[j]);
}

unsigned words_distance(struct slice a, struct slice b)
{
    unsigned rows[3][WORDS_FAR + 1]; /* the present row and the two before it */

    if (a.len > WORDS_FAR || b.len > WORDS_FAR)
        return WORDS_FAR;
    for (size_t j = 0; j <= b.len; j++)
        rows[0][j] = (unsigned)j;
    for (size_t i = 1; i <= a.len; i++) {
        unsigned *row = rows[i % 3];
        const unsigned *above = rows[(i + 2) % 3], *before = rows[(i + 1) % 3];

        row[0] = (unsigned)i;
        for (size_t j = 1; j <= b.len; j++) {
            unsigned cost = same(a, i - 1, b, j - 1) ? 0 : 1;

            row[j] = least(above[j] + 1, row[j - 1] + 1, above[j - 1] + cost);
            if (i > 1 && j > 1 && same(a, i - 1, b, j - 2) && same(a, i - 2, b, j - 1))
                row[j] = least(row[j], before[j - 2] + 1, WORDS_FAR);
        }
    }
    return rows[a.len % 3][b.len];
}

struct slice words_nearest(const char *words, struct slice typed)
{
    struct slice nearest = SLICE_NONE;
    size_t best = typed.len / 3 + 1;

    for (struct slice rest = slice_str(words); rest.len;) {
        const struct slice word = slice_take_until(&rest, '|');
        const unsigned distance = words_distance(typed, word);

        if (distance < best && distance < WORDS_FAR) {
            best = distance;
            nearest = word;
        }
    }
    return nearest;
}
